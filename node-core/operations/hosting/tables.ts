import { defineMigration } from '../../util/define-migration.ts'

export const hostingMigration = defineMigration(
  `
-- hash is the SHA-256 of the code. A null quota means no limit.
CREATE TABLE invite_code (
  id TEXT NOT NULL PRIMARY KEY,
  hash BLOB NOT NULL UNIQUE,
  note TEXT,
  quota INTEGER,
  uses INTEGER NOT NULL,
  used INTEGER NOT NULL,
  created INTEGER NOT NULL,
  expires INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- Keyed by DID, because a row is written before its account is created and outlives the account's deletion.
-- An account without a row is active and was created by the operator.
CREATE TABLE hosted_account (
  did TEXT NOT NULL PRIMARY KEY,
  invited INTEGER NOT NULL DEFAULT 0,
  note TEXT,
  -- the invite's quota, until it is copied to the new account
  first_quota INTEGER,
  state TEXT NOT NULL DEFAULT 'active',
  -- 1 until the process that holds the account has ended its sessions or deleted it
  pending INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;
CREATE INDEX hosted_account_pending ON hosted_account (pending, invited);
`,
  { invite_code: 'kept', hosted_account: 'kept' },
)
