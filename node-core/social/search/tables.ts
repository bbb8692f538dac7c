/** Tables of the index of posts, messages and people. A row is deleted in the same transaction as the value that it indexes. */
export const socialSearchMigration = `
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
`
