import { defineMigration } from '../../util/define-migration.ts'

export const outdatedTagsMigration = defineMigration(
  `
-- Accounts whose posts are still listed under the hashtags that an earlier release found in them.
CREATE TABLE tags_outdated (
  account INTEGER NOT NULL PRIMARY KEY
) STRICT;
INSERT INTO tags_outdated
SELECT account FROM record WHERE collection = 'feed.post' UNION SELECT account FROM cached WHERE collection = 'feed.post';
`,
  { tags_outdated: 'kept' },
)
