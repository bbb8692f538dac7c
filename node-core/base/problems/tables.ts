import { defineMigration } from '../../util/define-migration.ts'

export const problemsMigration = defineMigration(
  `
-- What needs the user's attention. name: a keyed hash of the kind and subject. sealed: the subject and cause.
CREATE TABLE problem (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  kind TEXT NOT NULL,
  since INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT, WITHOUT ROWID;
`,
  { problem: 'of this computer' },
)
