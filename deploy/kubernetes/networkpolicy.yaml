# The client port is open to all. Members can use all ports of each other: the peer port,
# and with --event-bus clustered a random one. Applications on that event bus need the same
# access to members, and members to them.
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
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: balsa
