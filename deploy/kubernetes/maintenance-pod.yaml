# A pod with the volume of balsa-0 and no member, for "balsa recover" and "balsa snapshot restore".
# It is not part of the kustomization: docs/deploy.md starts it with the image of the StatefulSet.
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
          cpu: 500m
          memory: 3200Mi
        limits:
          memory: 3200Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
      volumeMounts:
        - name: data
          mountPath: /var/lib/balsa
        - name: tmp
          mountPath: /tmp
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data-balsa-0
    - name: tmp
      emptyDir:
        sizeLimit: 64Mi
