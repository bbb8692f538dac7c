/** Lists the conversations that an earlier release's readers produced. `imports/repair.ts` works through them. */

import { snippet } from '../../../contract/library/snippet.ts'
import type { Transaction } from '../../../ports/storage.ts'
import { defineMigration } from '../../../util/define-migration.ts'
import type { ContributionValue } from '../store/content.ts'

/**
 * Raise it when the readers state authors, steps, origins or documents differently. Watched sessions are then read again, and
 * tokens are counted again. The release's migration must list the stored conversations.
 */
export const READERS_REVISION = 3

export const outdatedMigration = defineMigration(
  `
CREATE TABLE conversation_outdated (
  account INTEGER NOT NULL,
  conversation INTEGER NOT NULL,
  PRIMARY KEY (account, conversation)
) STRICT, WITHOUT ROWID;
INSERT INTO conversation_outdated SELECT account, id FROM conversation;
`,
  { conversation_outdated: 'kept' },
)

/** Lists them again: revision 2 states steps and folders, and 3 documents and files. SQLite needs the WHERE to parse ON CONFLICT. */
export const allOutdatedMigration = defineMigration(
  `
INSERT INTO conversation_outdated SELECT account, id FROM conversation WHERE true ON CONFLICT DO NOTHING;
`,
  {},
)

/** Lists Cline's tasks (source 26), whose resumed prompts may be stored as tools' results. */
export const clineOutdatedMigration = defineMigration(
  `
INSERT INTO conversation_outdated SELECT account, id FROM conversation WHERE source = 26 ON CONFLICT DO NOTHING;
`,
  {},
)

/** No reader makes a snippet. */
export const isOutdated = ({ source, revision = 0 }: ContributionValue): boolean =>
  revision < READERS_REVISION && source !== snippet.source

export async function markOutdated(tx: Transaction, account: number, conversation: number): Promise<void> {
  await tx.run('INSERT INTO conversation_outdated (account, conversation) VALUES (?, ?) ON CONFLICT DO NOTHING', [
    account,
    conversation,
  ])
}
