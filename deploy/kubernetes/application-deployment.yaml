# A Spring Boot application whose instances each embed a member, without persistent volumes.
# ALL DATA IS LOST if all pods go at once, and the cluster stops if a majority of the voters does.
# Replace "app" by its name, and set its image. It is not part of the kustomization:
#   kubectl create secret generic app-cluster --from-literal=secret="$(openssl rand -base64 32)"
#   kubectl create configmap app-founding --from-literal=found=$(date -u +%F)
#   kubectl apply -f application-deployment.yaml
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
  # At least min-instances, which is 3. So is the minimum of an autoscaler.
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
      # 5 s of preStop, and up to 30 s for Spring's drain, 30 s for cancelled work, 15 s for a last
      # backup and 10 s to stop. The member hands over during the drain.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
      topologySpreadConstraints:
        # Required: a node with two of three voters would take the data with it.
        - maxSkew: 1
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
          env:
            - name: BALSA_AUTOCONFIGURE
              value: member
            - name: BALSA_MEMBER_MEMBERSHIP
              value: managed
            - name: BALSA_MEMBER_SEEDS
              value: app-peers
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
            - name: BALSA_MEMBER_QUOTA_BACKEND_BYTES
              value: 512MiB
            # The member may use a quarter of the heap.
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxRAMPercentage=60
            - name: MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED
              value: "true"
          ports:
            - name: http
              containerPort: 8080
            - name: peer
              containerPort: 2380
          # Services keep routing to a terminating pod for a few seconds. The image needs "sleep".
          lifecycle:
            preStop:
              exec:
                command: ["sleep", "5"]
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 300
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
              cpu: 500m
              ephemeral-storage: 8Gi
              memory: 3200Mi
            limits:
              memory: 3200Mi
          volumeMounts:
            - name: data
              mountPath: /var/lib/balsa
      volumes:
        # No sizeLimit: all members grow alike, so all would be evicted together.
        - name: data
          emptyDir: {}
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
# Only the instances may reach the peer port.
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
