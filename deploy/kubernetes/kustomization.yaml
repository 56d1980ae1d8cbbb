# kubectl create secret generic balsa-cluster --from-literal=secret="$(openssl rand -base64 32)"
# kubectl apply -k deploy/kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - serviceaccount.yaml
  - services.yaml
  - statefulset.yaml
  - poddisruptionbudget.yaml
  - networkpolicy.yaml
images:
  - name: balsa
    newTag: 0.6.0
