import { defineMigration } from '../../../util/define-migration.ts'

/** A vector reveals its text. So it is encrypted, deleted with its conversation, and left out of every copy of the store. */
export const conversationVectorsMigration = defineMigration(
  `
-- version: the conversation's, when its opening was last read. sealed holds the vector, unless there was no text.
CREATE TABLE conversation_vector (
  account INTEGER NOT NULL,
  conversation INTEGER NOT NULL,
  version INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, conversation)
) STRICT;
CREATE INDEX conversation_vector_version ON conversation_vector (account, conversation, version);
`,
  { conversation_vector: 'kept' },
)
