# A pod with the volume of the server balsa-0 and no member, for the offline commands: doctor, wal,
# recover and snapshot restore. For another volume, edit the claim. Stop all members, and start it
# with their image:
#   kubectl scale statefulset balsa --replicas=0
#   kubectl wait --for=delete pod -l app.kubernetes.io/name=balsa --timeout=10m
#   image=$(kubectl get statefulset balsa -o jsonpath='{.spec.template.spec.containers[0].image}')
#   kubectl set image --local -f deploy/kubernetes/maintenance-pod.yaml "balsa=$image" -o yaml | kubectl apply -f -
#   kubectl wait --for=condition=Ready pod/balsa-maintenance --timeout=10m
#   kubectl exec balsa-maintenance -- balsa doctor /var/lib/balsa/data
#   kubectl delete pod balsa-maintenance
#   kubectl scale statefulset balsa --replicas=3
# To use a backup from a bucket, download it, and copy it to /var/lib/balsa with "kubectl cp".
# After "balsa recover" or "balsa snapshot restore", the other pods need empty volumes.
# "Restoring over a cluster" in docs/runbook.md also uses this pod, for servers and applications.
apiVersion: v1
kind: Pod
metadata:
  name: balsa-maintenance
spec:
  restartPolicy: Never
  serviceAccountName: balsa
  automountServiceAccountToken: false
  enableServiceLinks: false
  # As PID 1, sleep ignores SIGTERM.
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: balsa
      image: balsa
      command: ["sleep", "infinity"]
      resources:
        requests:
          cpu: 250m
          memory: 1280Mi
        limits:
          memory: 1280Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
      volumeMounts:
        - name: data
          mountPath: /var/lib/balsa
        #shared-volume - name: backups
        #shared-volume   mountPath: /mnt/backups
        - name: tmp
          mountPath: /tmp
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data-balsa-0
    - name: tmp
      emptyDir:
        sizeLimit: 64Mi
    #shared-volume - name: backups
    #shared-volume   persistentVolumeClaim:
    #shared-volume     claimName: balsa-backups
