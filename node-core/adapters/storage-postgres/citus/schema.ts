/**
 * The parts of the schema that only Citus has. Leases stay on the coordinator, so that renewing and evicting need no worker.
 * A worker cannot read them, so the holder also writes its name to `account_fence`, beside the account's rows.
 */
import type { PostgresTransaction } from '../transaction.ts'

export const citusSchema = `
-- A claim is drawn while the lease is held, so that a former holder's late write cannot replace a newer one.
CREATE SEQUENCE fence_claim;
CREATE TABLE account_fence (id BIGINT PRIMARY KEY, holder TEXT, claim BIGINT NOT NULL);
SELECT create_distributed_table('account_fence', 'id', colocate_with => 'none');

-- The devices that an account had before, by which the keychain's fence finds it without asking every worker.
CREATE TABLE keychain_device (did TEXT COLLATE "C", account BIGINT, PRIMARY KEY (did, account));
CREATE INDEX keychain_device_by_account ON keychain_device (account);
CREATE FUNCTION track_device() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
  IF NEW.id IS NULL THEN DELETE FROM keychain_device WHERE account = OLD.id;
  ELSE INSERT INTO keychain_device VALUES (OLD.device, OLD.id) ON CONFLICT DO NOTHING;
  END IF;
  RETURN NULL;
END';

-- Citus overlooks writes to ordinary tables, and would commit one worker before them. It does notice a write to this empty one.
CREATE TABLE two_phase_commit (id BIGINT);
SELECT citus_add_local_table_to_metadata('two_phase_commit');
CREATE FUNCTION commit_in_two_phases() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM two_phase_commit; RETURN NULL; END'`

export const trackDevices = `
INSERT INTO keychain_device SELECT DISTINCT did, account FROM device ON CONFLICT DO NOTHING;
CREATE OR REPLACE TRIGGER track_device AFTER UPDATE OF device OR DELETE ON account FOR EACH ROW EXECUTE FUNCTION track_device()`

/** Makes a transaction that writes to this table of the coordinator and to a worker commit on both or neither. */
export const commitAtomically = (table: string): string =>
  `CREATE OR REPLACE TRIGGER two_phases AFTER INSERT OR UPDATE OR DELETE ON ${table} EXECUTE FUNCTION commit_in_two_phases()`

/** In order of creation, because a table must be distributed before those that refer to it. */
const selectUndistributed = `SELECT c.relname AS name, a.attgenerated <> '' AS derived FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
  WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind IN ('r', 'p') AND NOT c.relispartition AND a.attname = 'account'
    AND c.relname <> 'keychain_device' AND c.oid NOT IN (SELECT logicalrelid FROM pg_dist_partition) ORDER BY c.oid`

/** Distributes the tables that have an `account` column and are not yet distributed, so that an account's rows are on one worker. */
export async function distributeTables(tx: PostgresTransaction, except: readonly string[]): Promise<void> {
  for (const { name, derived } of await tx.all<{ name: string; derived: number }>(selectUndistributed)) {
    if (except.includes(name)) continue
    // Citus cannot distribute by a generated column.
    if (derived)
      await tx.script(`ALTER TABLE ${name} ALTER account DROP EXPRESSION;
        ALTER TABLE ${name} DROP CONSTRAINT ${name}_pkey, ADD PRIMARY KEY (account, id)`)
    await tx.script(`SELECT create_distributed_table('${name}', 'account', colocate_with => 'account_fence')`)
  }
}
