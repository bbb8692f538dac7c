# Traefik's own settings. vivim.yaml has the route.
global:
  checkNewVersion: false
  sendAnonymousUsage: false
entryPoints:
  websecure:
    address: ":443"
    transport:
      # The default of one minute would cut off a large import.
      respondingTimeouts: { readTimeout: 1h }
providers:
  file: { filename: /etc/traefik/vivim.yaml }
