/** Node-local import progress. The imported content is in the event log. */
import { defineMigration } from '../../util/define-migration.ts'

export const importsMigration = defineMigration(
  `
-- Invariant: one that is neither done, failed nor cancelled when the node starts was interrupted, and goes on.
CREATE TABLE import (
  account INTEGER NOT NULL,
  -- keyed hash of the import's id
  name BLOB NOT NULL,
  state INTEGER NOT NULL,
  started INTEGER NOT NULL,
  finished INTEGER NOT NULL,
  conversations INTEGER NOT NULL,
  messages INTEGER NOT NULL,
  -- staged file of an upload, random name; empty for paths of this machine
  staged TEXT NOT NULL,
  -- id, file name, paths, format, report
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT, WITHOUT ROWID;
CREATE INDEX import_started ON import (account, started DESC);
`,
  { import: 'kept' },
)

export const importedSessionsMigration = defineMigration(
  `
-- A cache of which local files a session was read from, and how far. A row goes with its conversation.
CREATE TABLE imported_session (
  account INTEGER NOT NULL,
  -- keyed hash of the main file's path
  name BLOB NOT NULL,
  conversation INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT;
CREATE INDEX imported_session_conversation ON imported_session (account, conversation);
`,
  { imported_session: 'kept' },
)
