# Three nodes behind HAProxy, on three PostgreSQL servers that Patroni and etcd manage. docs/operating/cluster.md has the steps.
# On one machine this survives the loss of any container, but not of the machine.
name: vivim-cluster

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
  depends_on: [haproxy, redis]
x-node-environment: &node-environment
  VIVIM_PUBLIC_URL: https://${VIVIM_DOMAIN:?Set VIVIM_DOMAIN to the public host name}
  VIVIM_TRUSTED_PROXIES: 172.29.48.2
  VIVIM_DATABASE_URL: postgresql://vivim@haproxy:5432/vivim
  VIVIM_DATABASE_REPLICA_URL: postgresql://vivim@haproxy:5433/vivim
  PGPASSWORD: ${DATABASE_PASSWORD:?Set DATABASE_PASSWORD}
  VIVIM_REDIS_URL: redis://redis:6379
  VIVIM_MASTER_KEY_FILE: /run/secrets/master-key
  VIVIM_BLOBS_DIRECTORY: /blobs

x-postgres: &postgres
  build: { context: ., dockerfile: Containerfile }
  restart: unless-stopped
  init: true
  shm_size: 256m
  stop_grace_period: 1m
  depends_on: [etcd1, etcd2, etcd3]
x-postgres-environment: &postgres-environment
  PATRONI_ETCD3_HOSTS: etcd1:2379,etcd2:2379,etcd3:2379
  PATRONI_SUPERUSER_PASSWORD: ${ADMIN_PASSWORD:?Set ADMIN_PASSWORD}
  PATRONI_REPLICATION_PASSWORD: ${ADMIN_PASSWORD}
  PATRONI_RESTAPI_USERNAME: patroni
  PATRONI_RESTAPI_PASSWORD: ${ADMIN_PASSWORD}
  DATABASE_PASSWORD: ${DATABASE_PASSWORD}

x-etcd: &etcd
  image: quay.io/coreos/etcd:v3.5.17
  restart: unless-stopped
  # etcd has no password, so only Patroni shares its network.
  networks: [consensus]
x-etcd-environment: &etcd-environment
  ETCD_DATA_DIR: /data
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
  ETCD_AUTO_COMPACTION_RETENTION: 1h

services:
  haproxy:
    image: docker.io/library/haproxy:2.6
    restart: unless-stopped
    environment:
      HTTP_BIND: :8443
      TLS_CERTIFICATE: /run/secrets/certificate
      PRIMARY_BIND: :5432
      REPLICA_BIND: :5433
      STATS_BIND: 127.0.0.1:8404
      NODE_1: node1:4747
      NODE_2: node2:4747
      NODE_3: node3:4747
      POSTGRES_1: postgres1:5432
      POSTGRES_2: postgres2:5432
      POSTGRES_3: postgres3:5432
      PATRONI_PORT_1: "8008"
      PATRONI_PORT_2: "8008"
      PATRONI_PORT_3: "8008"
    ports: ["443:8443"]
    secrets: [certificate]
    volumes: ["../haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    networks:
      default: { ipv4_address: 172.29.48.2 }

  redis:
    image: docker.io/library/redis:7.0
    restart: unless-stopped
    command: [redis-server, --save, "", --maxmemory, 256mb, --maxmemory-policy, volatile-ttl]

  node1:
    <<: *node
    environment: { <<: *node-environment, VIVIM_CLUSTER_LISTEN: "node1:4749" }
    volumes: ["node1:/data", "blobs:/blobs"]

  node2:
    <<: *node
    environment: { <<: *node-environment, VIVIM_CLUSTER_LISTEN: "node2:4749" }
    volumes: ["node2:/data", "blobs:/blobs"]

  node3:
    <<: *node
    environment: { <<: *node-environment, VIVIM_CLUSTER_LISTEN: "node3:4749" }
    volumes: ["node3:/data", "blobs:/blobs"]

  postgres1:
    <<: *postgres
    environment:
      <<: *postgres-environment
      PATRONI_NAME: postgres1
      PATRONI_RESTAPI_CONNECT_ADDRESS: postgres1:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: postgres1:5432
    volumes: ["postgres1:/var/lib/postgresql"]
    networks: [default, consensus]

  postgres2:
    <<: *postgres
    environment:
      <<: *postgres-environment
      PATRONI_NAME: postgres2
      PATRONI_RESTAPI_CONNECT_ADDRESS: postgres2:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: postgres2:5432
    volumes: ["postgres2:/var/lib/postgresql"]
    networks: [default, consensus]

  postgres3:
    <<: *postgres
    environment:
      <<: *postgres-environment
      PATRONI_NAME: postgres3
      PATRONI_RESTAPI_CONNECT_ADDRESS: postgres3:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: postgres3:5432
    volumes: ["postgres3:/var/lib/postgresql"]
    networks: [default, consensus]

  etcd1:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd1:2380
    volumes: ["etcd1:/data"]

  etcd2:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd2:2380
    volumes: ["etcd2:/data"]

  etcd3:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd3
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd3:2380
    volumes: ["etcd3:/data"]

networks:
  default:
    ipam:
      config: [{ subnet: 172.29.48.0/24, ip_range: 172.29.48.128/25 }]
  consensus: { internal: true }

secrets:
  master-key: { file: ./secrets/master-key }
  certificate: { file: ./secrets/certificate.pem }

volumes:
  blobs:
  node1:
  node2:
  node3:
  postgres1:
  postgres2:
  postgres3:
  etcd1:
  etcd2:
  etcd3:
