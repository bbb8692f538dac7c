import { defineMigration } from '../../util/define-migration.ts'

export const tokensMigration = defineMigration(
  `
-- hash is the SHA-256 of the token. sealed holds its name, scopes, limits and expiry.
CREATE TABLE api_token (
  account INTEGER NOT NULL,
  id TEXT NOT NULL,
  hash BLOB NOT NULL,
  used INTEGER,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, id)
) STRICT, WITHOUT ROWID;
CREATE INDEX api_token_by_hash ON api_token (hash);
`,
  { api_token: 'emptied' },
)
