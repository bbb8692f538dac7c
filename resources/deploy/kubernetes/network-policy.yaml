# Only other nodes may reach the port on which requests are forwarded.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: vivim
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: vivim }
  ingress:
    - ports: [{ port: http }]
    - ports: [{ port: cluster }]
      from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: vivim }
