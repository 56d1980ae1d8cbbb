# A Spring Boot application whose three instances each embed a member. Replace "app" by its name,
# and set its image. It is not part of the kustomization: kubectl apply -f application.yaml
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
kind: StatefulSet
metadata:
  name: app
spec:
  serviceName: app-peers
  # As many as BALSA_MEMBER_INITIAL_CLUSTER has. Further instances are clients, in a Deployment.
  replicas: 3
  # No pod is ready without a quorum, so they must start together.
  podManagementPolicy: Parallel
  # Update with STATEFULSET=app rollout.sh, which never stops a pod while another is down.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: app
  template:
    metadata:
      labels:
        app.kubernetes.io/name: app
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: app
      containers:
        - name: app
          image: app:1
          env:
            - name: BALSA_AUTOCONFIGURE
              value: member
            - name: BALSA_MEMBER_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: BALSA_MEMBER_DATA_DIR
              value: /var/lib/balsa/data
            - name: BALSA_MEMBER_LISTEN_PEER_URLS
              value: http://0.0.0.0:2380
            - name: BALSA_MEMBER_INITIAL_ADVERTISE_PEER_URLS
              value: http://$(BALSA_MEMBER_NAME).app-peers:2380
            - name: BALSA_MEMBER_INITIAL_CLUSTER
              value: app-0=http://app-0.app-peers:2380,app-1=http://app-1.app-peers:2380,app-2=http://app-2.app-peers:2380
            - name: BALSA_MEMBER_QUOTA_BACKEND_BYTES
              value: 512MiB
            # Readiness needs a quorum. Liveness must not, for a restart does not bring one back.
            - name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE
              value: readinessState,balsa
          ports:
            - name: http
              containerPort: 8080
            - name: peer
              containerPort: 2380
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
          volumeMounts:
            - name: data
              mountPath: /var/lib/balsa
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 8Gi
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
# The peer port has no TLS here, so only the instances may reach it.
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
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: app
