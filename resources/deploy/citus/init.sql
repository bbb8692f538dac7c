-- Prepares a new coordinator or worker: POSTGRES_PASSWORD=... DATABASE_PASSWORD=... psql -U postgres -f init.sql
-- The role `postgres` must already have POSTGRES_PASSWORD.
-- DATABASE_PASSWORD becomes the password of the role `vivim`. Both are the same on every server.
\set ON_ERROR_STOP on
\getenv admin POSTGRES_PASSWORD
\getenv password DATABASE_PASSWORD
CREATE ROLE vivim LOGIN PASSWORD :'password';
CREATE DATABASE vivim OWNER vivim;
\connect vivim
CREATE EXTENSION citus;
-- The servers sign in to each other with these. Node 0 stands for all.
INSERT INTO pg_dist_authinfo (nodeid, rolename, authinfo)
  SELECT 0, name, 'password=' || regexp_replace(secret, '\W', '\\\&', 'g')
  FROM (VALUES ('postgres', :'admin'), ('vivim', :'password')) given (name, secret);
