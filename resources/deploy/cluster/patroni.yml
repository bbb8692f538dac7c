# Variables give each member its name, addresses and passwords. See compose.yaml.
scope: vivim

restapi:
  listen: 0.0.0.0:8008

watchdog:
  mode: "off"

bootstrap:
  dcs:
    ttl: 30
    loop_wait: 2
    retry_timeout: 10
    # A commit that is lost after a peer has seen it would fork the account's log. Without a replica, writes wait.
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 200
  initdb:
    - encoding: UTF8
    - locale: C
    - data-checksums
  post_bootstrap: sh create-database.sh

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /var/lib/postgresql/vivim
  bin_dir: /usr/lib/postgresql/15/bin
  pgpass: /var/lib/postgresql/pgpass
  basebackup:
    checkpoint: fast
  parameters:
    unix_socket_directories: ""
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
  pg_hba:
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
