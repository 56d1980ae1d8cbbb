# The seeds: the headless Service resolves to all pods, and gives each a DNS name.
# Members must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa-peers
  labels:
    app.kubernetes.io/name: balsa
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: balsa
  ports:
    - name: client
      port: 2379
      targetPort: client
    - name: peer
      port: 2380
      targetPort: peer
---
# For clients: any member that is ready.
apiVersion: v1
kind: Service
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: balsa
spec:
  selector:
    app.kubernetes.io/name: balsa
  ports:
    - name: client
      port: 2379
      targetPort: client
