# One node behind Caddy, with a relay and coturn. docs/operating/install.md has the steps.
name: vivim

x-confined: &confined
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-vivim: &vivim
  <<: *confined
  image: ${VIVIM_IMAGE:-vivim}
  # A release names its image here. In a checkout it is your own build, which must never be fetched from a registry.
  pull_policy: never
  stop_grace_period: 1m

services:
  # Run once, before the others: docker compose run --rm setup
  setup:
    <<: *vivim
    profiles: [setup]
    restart: "no"
    network_mode: none
    entrypoint: [vivim, relay, setup, "/dns/${VIVIM_DOMAIN}/tcp/4748", /relay, /turn]
    secrets: [vivim-passphrase]
    volumes: ["node:/data", "relay:/relay", "turn:/turn"]

  node:
    <<: *vivim
    environment:
      VIVIM_PUBLIC_URL: https://${VIVIM_DOMAIN:?Set VIVIM_DOMAIN to the public host name}
      VIVIM_TRUSTED_PROXIES: 172.29.47.2
      VIVIM_PORT_MAPPING: "false"
      VIVIM_STUN_SERVERS: ${VIVIM_DOMAIN}:3478
      VIVIM_TURN_SERVERS: turn:${VIVIM_DOMAIN}:3478,turn:${VIVIM_DOMAIN}:3478?transport=tcp
      VIVIM_TURN_SECRET_FILE: /turn/secret
    secrets: [vivim-passphrase]
    volumes: ["node:/data", "turn:/turn:ro"]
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
    # Without a list of members, the relay would serve anyone.
    entrypoint:
      - sh
      - -c
      - |
        grep -qs relayAllow /data/config.json && exec vivim "$$@"
        echo 'The relay has no members yet. Run "docker compose run --rm setup".'
        exit 1
      - sh
    command: [serve]
    environment:
      VIVIM_ROLES: relay
      VIVIM_HOST: 127.0.0.1
      VIVIM_P2P_ANNOUNCE: /dns/${VIVIM_DOMAIN}/tcp/4748
      VIVIM_STUN_PORT: "3478"
    volumes: ["relay:/data"]

  # Relays calls for the node's accounts. It shares the host's network, so it must refuse to send into private ranges.
  coturn:
    <<: *confined
    image: docker.io/coturn/coturn:4.6
    network_mode: host
    user: 10001:10001
    # The image's program has this file capability, and does not start without it.
    cap_add: [NET_BIND_SERVICE]
    volumes: ["turn:/turn:ro"]
    command: >-
      -c /turn/turnserver.conf --use-auth-secret --realm=${VIVIM_DOMAIN}
      --log-file=stdout --pidfile=/tmp/turnserver.pid --db=/tmp/turndb --no-cli --no-tls --no-dtls
      --min-port=49152 --max-port=49663 --total-quota=256 --user-quota=16 --max-bps=1000000
      --no-tcp-relay --no-multicast-peers
      --denied-peer-ip=0.0.0.0-0.255.255.255
      --denied-peer-ip=10.0.0.0-10.255.255.255
      --denied-peer-ip=100.64.0.0-100.127.255.255
      --denied-peer-ip=127.0.0.0-127.255.255.255
      --denied-peer-ip=169.254.0.0-169.254.255.255
      --denied-peer-ip=172.16.0.0-172.31.255.255
      --denied-peer-ip=192.0.0.0-192.0.0.255
      --denied-peer-ip=192.168.0.0-192.168.255.255
      --denied-peer-ip=198.18.0.0-198.19.255.255
      --denied-peer-ip=::1
      --denied-peer-ip=::ffff:0:0-::ffff:ffff:ffff
      --denied-peer-ip=64:ff9b::-64:ff9b:1:ffff:ffff:ffff:ffff:ffff
      --denied-peer-ip=fc00::-feff:ffff:ffff:ffff:ffff:ffff:ffff:ffff
      ${COTURN_OPTIONS:-}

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
  turn:
