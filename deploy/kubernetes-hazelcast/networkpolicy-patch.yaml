# Hazelcast's port has no encryption or authentication, so only members may reach it.
# This patch limits the rule for members to the ports that they use among themselves.
# Remove the patch if you set --event-bus=clustered, because that event bus listens on a random port.
- op: test
  path: /spec/ingress/1/from/0/podSelector/matchLabels
  value:
    app.kubernetes.io/name: balsa
- op: add
  path: /spec/ingress/1/ports
  value:
    - port: client
      protocol: TCP
    - port: peer
      protocol: TCP
    - port: hazelcast
      protocol: TCP
