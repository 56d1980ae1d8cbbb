# Evict one member at a time, even out of five, so that five still tolerate a failure meanwhile. A
# member that is not ready counts as disrupted, so a drain waits until all others are back.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: balsa
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: balsa
