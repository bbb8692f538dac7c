# One node behind Caddy, with a relay and coturn. docs/operating/install.md has the steps.
name: vivim

x-vivim: &vivim
  image: ${VIVIM_IMAGE:-vivim}
  # A release names its image here. In a checkout it is your own build, which must never be fetched from a registry.
  pull_policy: never
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 1m

services:
  node:
    <<: *vivim
    environment:
      VIVIM_PUBLIC_URL: https://${VIVIM_DOMAIN:?Set VIVIM_DOMAIN to the public host name}
      VIVIM_TRUSTED_PROXIES: 172.29.47.2
    secrets: [vivim-passphrase]
    volumes: ["node:/data"]
    networks: [private]

  caddy:
    image: docker.io/library/caddy:2.11
    restart: unless-stopped
    environment:
      VIVIM_DOMAIN: ${VIVIM_DOMAIN}
      VIVIM_UPSTREAM: node:4747
    ports: ["80:80", "443:443", "443:443/udp"]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "caddy:/data"]
    networks:
      private: { ipv4_address: 172.29.47.2 }

  # The relay and coturn tell peers their public addresses, so they must see them without NAT.
  relay:
    <<: *vivim
    network_mode: host
    environment:
      VIVIM_ROLES: relay
      VIVIM_HOST: 127.0.0.1
      VIVIM_P2P_ANNOUNCE: /dns/${VIVIM_DOMAIN}/tcp/4748
      VIVIM_STUN_PORT: "3478"
    volumes: ["relay:/data"]

  coturn:
    image: docker.io/coturn/coturn:4.6
    restart: unless-stopped
    network_mode: host
    command: [-n, --log-file=stdout, --stun-only, --no-cli, --no-tls, --no-dtls]

networks:
  private:
    ipam:
      config: [{ subnet: 172.29.47.0/24, ip_range: 172.29.47.128/25 }]

secrets:
  vivim-passphrase: { file: ./secrets/passphrase }

volumes:
  node:
  relay:
  caddy:
