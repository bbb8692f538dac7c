# Two nodes behind Caddy, on a Citus coordinator with two workers. docs/operating/citus.md has the steps.
# No database server has a replica here, so losing a volume loses data.
name: vivim-citus

x-node: &node
  image: ${VIVIM_IMAGE:-vivim}
  # A release names its image here. In a checkout it is your own build, which must never be fetched from a registry.
  pull_policy: never
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 1m
  secrets: [master-key]
  networks: [default, database]
  depends_on:
    redis: { condition: service_started }
    register: { condition: service_completed_successfully }
x-node-environment: &node-environment
  VIVIM_PUBLIC_URL: https://${VIVIM_DOMAIN:?Set VIVIM_DOMAIN to the public host name}
  VIVIM_TRUSTED_PROXIES: 172.29.49.2
  VIVIM_DATABASE_URL: postgresql://vivim@coordinator:5432/vivim
  PGPASSWORD: ${DATABASE_PASSWORD:?Set DATABASE_PASSWORD}
  VIVIM_REDIS_URL: redis://redis:6379
  VIVIM_MASTER_KEY_FILE: /run/secrets/master-key
  VIVIM_BLOBS_DIRECTORY: /blobs

x-citus: &citus
  image: &citus-image docker.io/citusdata/citus:14.2.0-pg17 # For x64 only.
  restart: unless-stopped
  shm_size: 256m
  stop_grace_period: 1m
  command: [postgres, -c, config_file=/etc/citus.conf, -c, "listen_addresses=*"]
  environment:
    POSTGRES_PASSWORD: ${ADMIN_PASSWORD:?Set ADMIN_PASSWORD}
    DATABASE_PASSWORD: ${DATABASE_PASSWORD}
  configs:
    - { source: settings, target: /etc/citus.conf }
    # It replaces the image's script, which would add Citus to another database.
    - { source: init, target: /docker-entrypoint-initdb.d/001-create-citus-extension.sql }
  # The image opens this port only once the database is prepared.
  healthcheck: { test: [CMD, pg_isready, --host, 127.0.0.1], interval: 5s, start_period: 2m }
  networks: [database]

services:
  caddy:
    image: docker.io/library/caddy:2.11
    restart: unless-stopped
    environment:
      VIVIM_DOMAIN: ${VIVIM_DOMAIN}
      VIVIM_UPSTREAM: node1:4747 node2:4747
    ports: ["80:80", "443:443", "443:443/udp"]
    volumes: ["../Caddyfile:/etc/caddy/Caddyfile:ro", "caddy:/data"]
    networks:
      default: { ipv4_address: 172.29.49.2 }

  redis:
    image: docker.io/library/redis:7.0
    restart: unless-stopped
    command: [redis-server, --save, "", --maxmemory, 256mb, --maxmemory-policy, volatile-ttl]
    networks: [database]

  node1:
    <<: *node
    environment: { <<: *node-environment, VIVIM_CLUSTER_LISTEN: "node1:4749" }
    volumes: ["node1:/data", "blobs:/blobs"]

  node2:
    <<: *node
    environment: { <<: *node-environment, VIVIM_CLUSTER_LISTEN: "node2:4749" }
    volumes: ["node2:/data", "blobs:/blobs"]

  coordinator:
    <<: *citus
    volumes: ["coordinator:/var/lib/postgresql/data"]

  worker1:
    <<: *citus
    volumes: ["worker1:/var/lib/postgresql/data"]

  worker2:
    <<: *citus
    volumes: ["worker2:/var/lib/postgresql/data"]

  # Tells the coordinator of its workers. It is safe to repeat.
  register:
    image: *citus-image
    environment: { PGHOST: coordinator, PGUSER: postgres, PGDATABASE: vivim, PGPASSWORD: "${ADMIN_PASSWORD}" }
    command:
      - psql
      - --set=ON_ERROR_STOP=1
      - --command=SELECT citus_set_coordinator_host('coordinator', 5432)
      - --command=SELECT citus_add_node('worker1', 5432)
      - --command=SELECT citus_add_node('worker2', 5432)
    healthcheck: { disable: true }
    networks: [database]
    depends_on:
      coordinator: { condition: service_healthy }
      worker1: { condition: service_healthy }
      worker2: { condition: service_healthy }

networks:
  default:
    ipam:
      config: [{ subnet: 172.29.49.0/24, ip_range: 172.29.49.128/25 }]
  database: { internal: true }

configs:
  settings: { file: ./citus.conf }
  init: { file: ./init.sql }

secrets:
  master-key: { file: ./secrets/master-key }

volumes:
  blobs:
  caddy:
  node1:
  node2:
  coordinator:
  worker1:
  worker2:
