# HTTPS in front of a VIVIM node. Replace the host name and the paths of the certificate.
# Start the node with: --public-url https://vivim.example.org --trusted-proxy 127.0.0.1
http:
  routers:
    vivim:
      rule: Host(`vivim.example.org`)
      entryPoints: [websecure]
      service: vivim
      tls: {}
  services:
    vivim:
      loadBalancer:
        servers:
          - url: http://127.0.0.1:4747
tls:
  certificates:
    - certFile: /etc/letsencrypt/live/vivim.example.org/fullchain.pem
      keyFile: /etc/letsencrypt/live/vivim.example.org/privkey.pem
