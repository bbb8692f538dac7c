import { defineMigration } from '../../util/define-migration.ts'

export const smallBlobsMigration = defineMigration(
  `
-- Blobs that are kept here instead of in a file. name is the keyed hash that blob_ref uses.
CREATE TABLE small_blob (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  stored INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT;
`,
  { small_blob: 'kept' },
)
