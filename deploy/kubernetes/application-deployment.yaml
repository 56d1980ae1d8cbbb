# A Spring Boot application whose instances each embed a member, without persistent volumes.
# Prefer application.yaml. Here a pod's data goes with the pod: if a majority of the voters goes at
# once, the cluster stops until an operator recovers it, and if all go, only the backups are left.
# Replace "app" by its name, and set its image. docs/kubernetes.md has the commands.
apiVersion: v1
kind: Service
metadata:
  name: app-peers
spec:
  clusterIP: None
  # Members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: app
  ports:
    - name: peer
      port: 2380
      targetPort: peer
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
spec:
  replicas: 3
  # A new pod has all the data before an old one stops. Never use Recreate.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  # A Deployment does not wait for terminating pods. This lets each hand over before the next stops.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: app
  template:
    metadata:
      labels:
        app.kubernetes.io/name: app
    spec:
      # Service links could add variables that begin with BALSA_, like the settings.
      enableServiceLinks: false
      # The preStop hook, and the worst case under "Shutdown" in docs/spring-reference.md.
      terminationGracePeriodSeconds: 130
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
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
              app.kubernetes.io/name: app
          matchLabelKeys:
            - pod-template-hash
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: app
          matchLabelKeys:
            - pod-template-hash
      containers:
        - name: app
          image: app:1
          envFrom:
            # The AWS SDK's variables for the bucket: region, credentials and endpoint.
            - secretRef:
                name: app-s3
                optional: true
          env:
            - name: BALSA_AUTOCONFIGURE
              value: member
            - name: BALSA_MEMBER_MEMBERSHIP
              value: managed
            - name: BALSA_MEMBER_SEEDS
              value: app-peers
            # The fewest pods that you run: at most replicas, and an autoscaler's minimum.
            - name: BALSA_MEMBER_MIN_INSTANCES
              value: "3"
            # Mutual TLS among the members.
            - name: BALSA_MEMBER_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: app-cluster
                  key: secret
            # Only the first deployment needs it, and it is harmless once the day has passed.
            - name: BALSA_MEMBER_FOUND
              valueFrom:
                configMapKeyRef:
                  name: app-founding
                  key: found
                  optional: true
            # Votes are spread over zones if the pods have this label. Without it, the value is empty.
            - name: BALSA_MEMBER_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            # Within the zones, votes are spread over nodes.
            - name: BALSA_MEMBER_NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Pods of another application may get the address of one that has gone.
            - name: BALSA_MEMBER_INITIAL_CLUSTER_TOKEN
              value: $(NAMESPACE)-app
            - name: BALSA_MEMBER_DATA_DIR
              value: /var/lib/balsa/data
            # s3://BUCKET/PREFIX, or /mnt/backups with a shared volume.
            - name: BALSA_MEMBER_BACKUP_DIR
              valueFrom:
                configMapKeyRef:
                  name: app-backups
                  key: location
            # Enough for locks and jobs. A larger store also needs more memory and disk.
            - name: BALSA_MEMBER_QUOTA_BACKEND_BYTES
              value: 64MiB
            - name: BALSA_MEMBER_HISTORY_BYTES
              value: 64MiB
            # The member serves its metrics before the application has started.
            - name: BALSA_MEMBER_LISTEN_METRICS_URLS
              value: http://0.0.0.0:2381
            # The member may use a quarter of the heap.
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError
            - name: MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED
              value: "true"
          ports:
            - name: http
              containerPort: 8080
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
          # Services keep routing to a terminating pod for a few seconds.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          # If Actuator has a port of its own, change the probes' paths as in docs/operate.md.
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            timeoutSeconds: 3
            # No limit: the start may wait for a good value or a quorum, and a restart brings neither.
            failureThreshold: 2147483647
          # Fails when the member has ended by a failure, and never for a lost quorum.
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            timeoutSeconds: 3
            failureThreshold: 6
          # Passes once the member has caught up, and has taken any vote that waits for it.
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests:
              cpu: 250m
              ephemeral-storage: 1Gi
              memory: 768Mi
            limits:
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /var/lib/balsa
            #shared-volume - name: backups
            #shared-volume   mountPath: /mnt/backups
      volumes:
        # No sizeLimit: all members grow alike, so all would be evicted together.
        - name: data
          emptyDir: {}
        #shared-volume - name: backups
        #shared-volume   persistentVolumeClaim:
        #shared-volume     claimName: app-backups
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: app
---
# Only the instances may reach the peer port, and only Prometheus the member's metrics.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: app
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: http
          protocol: TCP
    - ports:
        - port: metrics
          protocol: TCP
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: app
