import { defineMigration } from '../../util/define-migration.ts'

export const messagesMigration = defineMigration(
  `
-- MLS ratchet secrets, one row per chat. Database copies, and so backups, leave these rows out.
CREATE TABLE mls_session (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT;
`,
  { mls_session: 'kept' },
)
