# A shared volume for the backups of the application, in place of a bucket.
# The claim has a file of its own, so that deleting the rest keeps it.
# Name a storage class that all nodes can mount, and that user 10001 can write to.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: app-backups
spec:
  # storageClassName: SHARED_CLASS
  accessModes:
    - ReadWriteMany
  resources:
    requests:
      # 32 times the quota, enough for a store that is 70% full. A full store may need 45 times.
      storage: 2Gi
