import { defineMigration } from '../../util/define-migration.ts'

export const damageMigration = defineMigration(
  `
-- Stored data that was found damaged. A row stays until its data is repaired or deleted.
CREATE TABLE damage (
  account INTEGER NOT NULL,
  -- see DamageKind
  kind TEXT NOT NULL,
  -- a chunk's key or an event's position
  place INTEGER NOT NULL DEFAULT 0,
  -- a table's name, or a file's keyed hash in hex
  name TEXT NOT NULL DEFAULT '',
  -- a chunk's collection if that is known, else its event type
  content TEXT NOT NULL DEFAULT '',
  -- 1: it may have restricted access
  pauses INTEGER NOT NULL DEFAULT 1,
  -- 1: the library's tables still hold its effect
  applied INTEGER NOT NULL DEFAULT 0,
  -- 1: the user accepted the loss; 2: a new import replaced the content
  settled INTEGER NOT NULL DEFAULT 0,
  -- keyed hash of its conversation
  conversation BLOB,
  -- sealed; see Held
  held BLOB,
  -- a chunk's sealed bytes as they were found
  bytes BLOB,
  PRIMARY KEY (account, kind, place, name)
) STRICT;

-- When all of an account's data was last checked.
CREATE TABLE data_check (
  account INTEGER NOT NULL PRIMARY KEY,
  finished INTEGER NOT NULL
) STRICT;
`,
  { damage: 'kept', data_check: 'kept' },
)
