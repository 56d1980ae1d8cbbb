apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: balsa
spec:
  serviceName: balsa-peers
  replicas: 3
  # No pod is ready without a quorum, so they must start together.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # Without it, a pod that is deleted during a stuck rollout returns with the old template.
    rollingUpdate:
      partition: 0
  # Lets clients reconnect before the next pod stops.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: balsa
  template:
    metadata:
      labels:
        app.kubernetes.io/name: balsa
    spec:
      serviceAccountName: balsa
      automountServiceAccountToken: false
      # Service links would add variables that begin with BALSA_, like the settings.
      enableServiceLinks: false
      # 5 s of preStop, and up to 10 s for the handover, 15 s for a shutdown backup and 10 s to stop.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        # One voter on each of three nodes, also after a drain. For a trial on one node, set minDomains to 1.
        - maxSkew: 1
          minDomains: 3
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: balsa
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: balsa
      containers:
        - name: balsa
          image: balsa:0.13.0
          args:
            - server
            - --membership=managed
            - --seeds=balsa-peers.$(NAMESPACE).svc
            - --min-instances=3
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).balsa-peers.$(NAMESPACE).svc:2379
            - --initial-cluster-token=$(NAMESPACE)-balsa
            - --quota-backend-bytes=512MiB
          envFrom:
            # The AWS SDK's variables for the bucket: region, credentials and endpoint.
            - secretRef:
                name: balsa-s3
                optional: true
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Mutual TLS among the members.
            - name: BALSA_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: balsa-cluster
                  key: secret
            # Only the first deployment needs it, and it is harmless once the day has passed.
            - name: BALSA_FOUND
              valueFrom:
                configMapKeyRef:
                  name: balsa-founding
                  key: found
                  optional: true
            # s3://BUCKET/PREFIX, or /mnt/backups with a shared volume.
            - name: BALSA_BACKUP_DIR
              valueFrom:
                configMapKeyRef:
                  name: balsa-backups
                  key: location
            # Votes are spread over zones if the pods have this label. Without it, the value is empty.
            - name: BALSA_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            # Within the zones, votes are spread over nodes.
            - name: BALSA_NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
          # The Service keeps routing to a terminating pod for a few seconds. After this delay the member
          # hands over leadership and its vote, and completes in-flight requests.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          # A member with a large log starts slowly. One that waits for its peers is live, but not ready.
          startupProbe:
            httpGet:
              path: /livez
              port: client
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /livez
              port: client
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: client
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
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
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        #shared-volume - name: backups
        #shared-volume   persistentVolumeClaim:
        #shared-volume     claimName: balsa-backups
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        # storageClassName: DATA_CLASS
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 8Gi
