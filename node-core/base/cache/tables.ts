/** Tables of the cache. */
import { defineMigration } from '../../util/define-migration.ts'

export const cacheMigration = defineMigration(
  `
-- name and grouped are keyed hashes. sort is a time: the lowest is evicted first.
CREATE TABLE cached (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  collection TEXT NOT NULL,
  sort INTEGER NOT NULL,
  size INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT;
CREATE INDEX cached_by_sort ON cached (account, collection, sort, name, size);

CREATE TABLE cached_group (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  grouped BLOB NOT NULL,
  sort INTEGER NOT NULL,
  PRIMARY KEY (account, name, grouped),
  FOREIGN KEY (account, name) REFERENCES cached (account, name) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;
CREATE INDEX cached_group_by_sort ON cached_group (account, grouped, sort, name);
`,
  { cached: 'kept', cached_group: 'kept' },
)
