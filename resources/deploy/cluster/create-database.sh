#!/bin/sh
# Patroni runs this once on the first primary, with a superuser connection string.
set -eu
psql --set ON_ERROR_STOP=1 "$1" <<'SQL'
\getenv password DATABASE_PASSWORD
SET synchronous_commit = local;
CREATE ROLE vivim LOGIN PASSWORD :'password';
CREATE DATABASE vivim OWNER vivim;
SQL
