/** Tables of the index of posts, messages and people. A row is deleted in the same transaction as the value that it indexes. */
import { defineMigration } from '../../util/define-migration.ts'

export const socialSearchMigration = defineMigration(
  `
-- terms holds the document's id, time and distinct words, and body its text. Both are null for a value without text.
-- partial: the rest of a long post had not arrived.
CREATE TABLE record_text (
  account INTEGER NOT NULL,
  chunk INTEGER NOT NULL,
  collection TEXT NOT NULL,
  sort INTEGER NOT NULL,
  partial INTEGER NOT NULL,
  terms BLOB,
  body BLOB,
  PRIMARY KEY (account, chunk),
  FOREIGN KEY (account, chunk) REFERENCES record (account, chunk) ON DELETE CASCADE
) STRICT;
CREATE INDEX record_text_by_sort ON record_text (account, collection, sort, chunk);
CREATE INDEX record_text_partial ON record_text (account, collection, sort) WHERE partial = 1;

CREATE TABLE cached_text (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  collection TEXT NOT NULL,
  sort INTEGER NOT NULL,
  partial INTEGER NOT NULL,
  terms BLOB,
  body BLOB,
  PRIMARY KEY (account, name),
  FOREIGN KEY (account, name) REFERENCES cached (account, name) ON DELETE CASCADE
) STRICT;
CREATE INDEX cached_text_by_sort ON cached_text (account, collection, sort, name);
`,
  { record_text: 'kept', cached_text: 'kept' },
)

/** The vectors of posts. Like those of conversations, they are encrypted, deleted with their post, and in no copy of the store. */
export const postVectorsMigration = defineMigration(
  `
CREATE TABLE record_vector (
  account INTEGER NOT NULL,
  chunk INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, chunk),
  FOREIGN KEY (account, chunk) REFERENCES record (account, chunk) ON DELETE CASCADE
) STRICT;

CREATE TABLE cached_vector (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name),
  FOREIGN KEY (account, name) REFERENCES cached (account, name) ON DELETE CASCADE
) STRICT;
`,
  { record_vector: 'kept', cached_vector: 'kept' },
)

/** Moves posts and replies to their own index. Their rows are written again in the background. */
export const postRowsMigration = defineMigration(
  `
DELETE FROM record_text WHERE collection IN ('feed.post', 'feed.response');
DELETE FROM cached_text;
-- A post or reply has its number in post_search_document, its facts in terms, and no body.
ALTER TABLE record_text ADD COLUMN number INTEGER;
ALTER TABLE cached_text ADD COLUMN number INTEGER;
CREATE INDEX record_text_by_number ON record_text (account, number) WHERE number IS NOT NULL;
CREATE INDEX cached_text_by_number ON cached_text (account, number) WHERE number IS NOT NULL;
`,
  {},
)

/**
 * After a change to tokenizing. A partial row is found by its earlier words until it is written again. Cached values cannot be
 * partial, so they are indexed again, the newest first.
 */
export const socialReindexMigration = defineMigration(
  `
UPDATE record_text SET partial = 1 WHERE terms IS NOT NULL;
DELETE FROM cached_text;
`,
  {},
)
