import { defineMigration } from '../../util/define-migration.ts'

/** Operational tables of the ActivityPub bridge. They stay on this node. */
export const federationMigration = defineMigration(
  `
-- The RSA key that signs an account's HTTP requests.
CREATE TABLE actor_key (
  account INTEGER PRIMARY KEY,
  sealed BLOB NOT NULL
) STRICT;

-- Activities that a later Undo refers to. name is a keyed hash.
CREATE TABLE activity_ref (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  outgoing INTEGER NOT NULL,
  stored INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT, WITHOUT ROWID;
CREATE INDEX activity_ref_by_age ON activity_ref (account, outgoing, stored);
`,
  { actor_key: 'kept', activity_ref: 'kept' },
)

export const deletedActorsMigration = defineMigration(
  `
-- Deleted accounts, whose actors answer 410. name is a hash of the DID.
CREATE TABLE deleted_actor (name BLOB NOT NULL PRIMARY KEY) STRICT, WITHOUT ROWID;
`,
  { deleted_actor: 'kept' },
)
