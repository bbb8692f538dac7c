import { defineMigration } from '../../util/define-migration.ts'

export const pickupMigration = defineMigration(
  `
-- An account has something for a node that is not connected. node and name are keyed hashes; sealed is the recipient.
CREATE TABLE pickup_waiting (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  node BLOB NOT NULL,
  sealed BLOB NOT NULL,
  created INTEGER NOT NULL,
  PRIMARY KEY (account, name)
) STRICT, WITHOUT ROWID;
CREATE INDEX pickup_waiting_by_node ON pickup_waiting (node);
`,
  { pickup_waiting: 'kept' },
)
