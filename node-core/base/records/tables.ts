/** Tables of the records projection. Values stay in the log's chunks; these rows only index them. */
import { defineMigration } from '../../util/define-migration.ts'

export const recordsMigration = defineMigration(
  `
-- One row per live version of a record. name and grouped are keyed hashes of its key and group.
CREATE TABLE record (
  account INTEGER NOT NULL,
  chunk INTEGER NOT NULL,
  collection TEXT NOT NULL,
  name BLOB NOT NULL,
  grouped BLOB,
  sort INTEGER NOT NULL,
  -- event time followed by the chunk digest: the greatest is the last writer
  version BLOB NOT NULL,
  PRIMARY KEY (account, chunk)
) STRICT, WITHOUT ROWID;
CREATE INDEX record_by_name ON record (account, name, version);
CREATE INDEX record_by_sort ON record (account, collection, sort, name);
CREATE INDEX record_by_group ON record (account, grouped, sort, name) WHERE grouped IS NOT NULL;

-- Blobs that a chunk outside the library keeps alive.
CREATE TABLE blob_ref (
  account INTEGER NOT NULL,
  chunk INTEGER NOT NULL,
  name BLOB NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, chunk, name)
) STRICT, WITHOUT ROWID;
CREATE INDEX blob_ref_by_name ON blob_ref (account, name);

-- No rebuild is needed unless a newer device has already synced its events here.
INSERT INTO projection (account, name, version) SELECT a.id, 'records', 1 FROM account a WHERE NOT EXISTS (
  SELECT 1 FROM event e WHERE e.account = a.id AND e.type NOT LIKE 'account.%' AND e.type NOT LIKE 'device.%'
    AND e.type NOT LIKE 'library.%' AND e.type NOT LIKE 'imports.%');
`,
  { record: 'kept', blob_ref: 'kept' },
)

/** Earlier releases indexed the deletions that a newer computer sent as records of their own. */
export const deletionsMigration = defineMigration(
  `
UPDATE projection SET version = 0 WHERE name = 'records'
  AND EXISTS (SELECT 1 FROM record r WHERE r.account = projection.account AND r.collection = 'records.deleted');
`,
  {},
)
