# Point your Ingress or Gateway here. It must pass WebSocket upgrades and must not buffer event streams.
apiVersion: v1
kind: Service
metadata:
  name: vivim
spec:
  ports:
    - { name: http, port: 80, targetPort: http }
