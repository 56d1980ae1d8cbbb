# Further instances of the application, as clients of the members in application.yaml. They store
# nothing, so an autoscaler may scale them freely. Replace "app" by its name, and set its image.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app-clients
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: app-clients
  template:
    metadata:
      labels:
        # Not the members' label: the seeds must name only members.
        app.kubernetes.io/name: app-clients
    spec:
      # Service links could add variables that begin with BALSA_, like the settings.
      enableServiceLinks: false
      # The preStop hook, and the worst case under "Shutdown" in docs/spring-reference.md.
      terminationGracePeriodSeconds: 115
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: app:1
          env:
            - name: BALSA_AUTOCONFIGURE
              value: client
            - name: BALSA_CLIENT_SEEDS
              value: app-peers
            - name: BALSA_CLIENT_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: app-cluster
                  key: secret
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError
            - name: MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED
              value: "true"
          ports:
            - name: http
              containerPort: 8080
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
          resources:
            requests:
              cpu: 100m
              memory: 768Mi
            limits:
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
---
# Adds to the members' policy: the clients may reach their peer port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app-clients
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: app
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: app-clients
      ports:
        - port: peer
          protocol: TCP
