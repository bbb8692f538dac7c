/** Translates the shared migrations, which are written for SQLite, into PostgreSQL's schema. */
import { VivimError } from '../../contract/errors.ts'
import { FENCED, FENCED_MESSAGE } from './connection.ts'
import { splitStatements } from './statements.ts'

/** More partitions make every statement slower, because a cached plan locks all of them. */
const PARTITIONS = 8

interface Ranges {
  /** Added to the table's primary key if it is not part of it. */
  readonly column: string
  /** In ascending order. The first and the last partition are open-ended. */
  readonly boundaries: readonly number[]
  /** The ranges only separate accounts, which Citus does itself. */
  readonly ofAccounts?: boolean
}
/** SQL that the shared migrations cannot express. */
export interface SchemaOptions {
  /** Tables that are partitioned by ranges of a column instead of by account. */
  readonly ranges?: Readonly<Record<string, Ranges>>
  /** Idempotent statements that run after the migrations. */
  readonly extras?: string
  /** Tables that Citus does not distribute, even if they have an `account` column. */
  readonly coordinatorTables?: readonly string[]
}

const columnTypes: Readonly<Record<string, string>> = {
  INTEGER: 'BIGINT',
  REAL: 'DOUBLE PRECISION',
  BLOB: 'BYTEA',
  // SQLite compares text by bytes.
  TEXT: 'TEXT COLLATE "C"',
  VIRTUAL: 'STORED',
}
const translateTypes = (sql: string): string =>
  sql.replaceAll(/'[^']*'|\b[A-Z]{4,7}\b/g, (word) => (Object.hasOwn(columnTypes, word) ? (columnTypes[word] ?? word) : word))

/** Error: `internal` for a table that is not STRICT. */
export function translateMigration(sql: string, { ranges = {} }: SchemaOptions, distributed: boolean): string[] {
  return splitStatements(sql).flatMap((statement) => {
    const [, name, columns, options = ''] = /^\s*CREATE TABLE (\w+) \(([\s\S]*)\)([^)]*)$/.exec(statement) ?? []
    if (!name || !columns) return /^\s*ALTER TABLE/.test(statement) ? translateTypes(statement) : statement
    if (!/\bSTRICT\b/.test(options)) throw new VivimError('internal', `A migration leaves a table that is not STRICT: ${name}.`)
    return createTable(name, translateTypes(columns), ranges[name], distributed)
  })
}

function createTable(name: string, columns: string, byRange: Ranges | undefined, distributed: boolean): string[] {
  const table = `CREATE TABLE ${name} (${columns})`
  if (distributed && (!byRange || byRange.ofAccounts)) return [table]
  const partition = (bounds: string, n: number): string => `CREATE TABLE ${name}_p${n} PARTITION OF ${name} FOR VALUES ${bounds}`
  if (byRange) {
    const { column, boundaries } = byRange
    const keyed = table.replace(
      /PRIMARY KEY \(([^)]*)\)/,
      (_, key: string) => `PRIMARY KEY (${[...new Set([...key.split(', '), column])]})`,
    )
    const ranges = ['MINVALUE', ...boundaries].map((from, n) => `FROM (${from}) TO (${boundaries[n] ?? 'MAXVALUE'})`)
    return [`${keyed} PARTITION BY RANGE (${column})`, ...ranges.map(partition)]
  }
  // A partitioned table's unique keys must include the partition key.
  const [first = '', ...rest] = columns.split(',')
  const otherKey = /\b(PRIMARY KEY|UNIQUE)\b(?! \(account\b)/.test(rest.join())
  if (!/^\s*account BIGINT/.test(first) || otherKey) return [table]
  const hashes = Array.from({ length: PARTITIONS }, (_, n) => `WITH (MODULUS ${PARTITIONS}, REMAINDER ${n})`)
  return [`${table} PARTITION BY HASH (account)`, ...hashes.map(partition)]
}

/** The adapter's own tables and functions. */
export const baseSchema = `
CREATE TABLE schema_version (version BIGINT NOT NULL);
INSERT INTO schema_version VALUES (0);

-- One row per running process. Its id is new at every start.
CREATE TABLE cluster_process (id TEXT PRIMARY KEY, address TEXT, expires TIMESTAMPTZ NOT NULL);
-- A null holder marks an account whose process went away without closing it.
CREATE TABLE account_lease (id BIGINT PRIMARY KEY, holder TEXT REFERENCES cluster_process ON DELETE SET NULL);
CREATE INDEX account_lease_by_holder ON account_lease (holder);
CREATE TABLE keychain_entry (name TEXT PRIMARY KEY, sealed BYTEA NOT NULL);

-- SQLite's function of this name, for lists of integers.
CREATE FUNCTION json_each(list TEXT) RETURNS TABLE (value BIGINT) LANGUAGE sql IMMUTABLE
  AS 'SELECT json_array_elements_text(list::json)::bigint';
`

/** Locks the account's lease until the transaction ends, so the lease cannot change hands between the check and the commit. */
export const fenceFunction = (name: string, leases: string): string => `
CREATE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
  owner BIGINT := CASE TG_OP WHEN 'DELETE' THEN OLD.account ELSE NEW.account END;
BEGIN
  PERFORM FROM ${leases} WHERE id = owner AND holder = current_setting('vivim.holder', true) FOR SHARE;
  IF NOT FOUND THEN
    RAISE '${FENCED_MESSAGE} of account %', owner USING ERRCODE = '${FENCED}';
  END IF;
  PERFORM set_config('vivim.checked', left(concat('(', owner, ')', current_setting('vivim.checked', true)), 1000), true);
  RETURN NEW;
END $$;`

/** Tables that belong to accounts and have no fence yet: `account` is their first column, or starts their key, or is derived from it. */
export const selectUnfenced = `SELECT c.relname AS name, a.attgenerated <> '' AS derived FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
  WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind IN ('r', 'p') AND NOT c.relispartition
    AND a.attname = 'account' AND a.atttypid = 'bigint'::regtype AND (a.attnum = 1 OR a.attgenerated <> ''
      OR EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary AND i.indkey[0] = a.attnum))
    AND NOT EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = c.oid AND t.tgname = 'fence_write')`

/**
 * The condition skips rows of the accounts that this transaction checked last, which are listed as `(7)(12)`. Writes are
 * checked first, so that a former holder meets the fence and not a duplicate key. A `derived` column has no value that early.
 */
export function createFence(table: string, derived: boolean, fence: string): string {
  const trigger = (name: string, events: string, row: string): string =>
    `CREATE TRIGGER ${name} ${events} ON ${table} FOR EACH ROW
      WHEN ((strpos(current_setting('vivim.checked', true), '(' || ${row}.account::text || ')') > 0) IS NOT TRUE)
      EXECUTE FUNCTION ${fence}();`
  return (
    trigger('fence_write', `${derived ? 'AFTER' : 'BEFORE'} INSERT OR UPDATE`, 'NEW') +
    trigger('fence_delete', 'AFTER DELETE', 'OLD')
  )
}

/** Lists the fenced columns of `account`. The operator sets the quota from any process. */
export const selectAccountColumns = `SELECT attname AS name FROM pg_attribute
  WHERE attrelid = to_regclass('account') AND attnum > 0 AND NOT attisdropped AND attname <> 'quota'`

/**
 * Fences an account's own row, and the keychain entries named `KIND:DEVICE` for its current and former devices. Neither table
 * has an `account` column. An entry is not fenced before its new device is recorded or after its account is removed, because
 * no other process uses it then. Any process may create a missing node key while it starts, but may not replace one.
 */
export const createAccountFence = (columns: readonly string[], devices: string): string => `
CREATE FUNCTION fence_account() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
  owners BIGINT[];
  entry_device TEXT COLLATE "C";
BEGIN
  IF TG_TABLE_NAME = 'account' THEN
    owners := ARRAY[OLD.id];
  ELSIF TG_OP <> 'INSERT' OR NEW.name NOT LIKE 'node:%' THEN
    entry_device := substring(coalesce(NEW.name, OLD.name) FROM '^[^:]+:(.+)');
    owners := coalesce(
      (SELECT array_agg(id) FROM account WHERE account.device = entry_device),
      (SELECT array_agg(account) FROM ${devices} WHERE did = entry_device));
  END IF;
  PERFORM FROM account_lease WHERE id = ANY (owners) AND holder = current_setting('vivim.holder') FOR SHARE;
  IF owners IS NOT NULL AND NOT FOUND THEN
    RAISE '${FENCED_MESSAGE} of account %', owners[1] USING ERRCODE = '${FENCED}';
  END IF;
  RETURN NULL;
END $$;
CREATE INDEX IF NOT EXISTS account_by_device ON account (device);
CREATE TRIGGER fence_account AFTER UPDATE OF ${columns.map((name) => `"${name}"`)} OR DELETE ON account
  FOR EACH ROW EXECUTE FUNCTION fence_account();
CREATE TRIGGER fence_account AFTER INSERT OR UPDATE OR DELETE ON keychain_entry FOR EACH ROW EXECUTE FUNCTION fence_account();`
