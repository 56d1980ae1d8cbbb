# The client port has no login until you enable authentication, so every pod that this policy
# admits can read and change all data.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: balsa
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: balsa
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: client
          protocol: TCP
      from:
        # Clients in this namespace. For another namespace, add an entry like that of Prometheus.
        - podSelector:
            matchLabels:
              balsa-client: "true"
        # Prometheus, which scrapes /metrics.
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
    # Members can use all ports of each other: the client port for "balsa status", the peer port,
    # and with --event-bus clustered a random one. Applications on that event bus need the same
    # access to members, and members to them.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: balsa
