/**
 * Brings an older store's library up to date without taking it offline. Search documents are replaced a few conversations
 * at a time, newest first, and each step is one transaction, so every message stays searchable throughout.
 */

import type { Message } from '../../../contract/content.ts'
import type { Did } from '../../../contract/ids.ts'
import { documentRoles, type SearchDocument } from '../../../ports/documents.ts'
import type { Transaction } from '../../../ports/storage.ts'
import { defineMigration } from '../../../util/define-migration.ts'
import { importedFacets } from '../facets/facets.ts'
import { madeBits } from '../facets/made.ts'
import type { ConversationState } from '../rules.ts'
import { loadState, rowAt } from '../store/load.ts'
import { openNote, textIn } from '../store/notes.ts'
import { rowOf } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import { viewOf } from '../store/view.ts'
import { visibleContributions } from '../store/visibility.ts'
import type { LibraryDeps } from './apply-context.ts'
import { spilledMessage } from './apply-contribution.ts'
import { documentsOf, titleDocuments } from './documents.ts'

/** Released migrations hold this, so it never changes. */
export const releasedReplayMigration = defineMigration(
  `-- Replay the log only where it holds conversations that were skipped because their source was unknown.
UPDATE projection SET version = 0 WHERE name = 'library' AND EXISTS (
  SELECT 1 FROM event e JOIN chunk k ON k.id BETWEEN (e.account << 40) + (e.position << 10) AND (e.account << 40) + (e.position << 10) + 1023
  WHERE e.account = projection.account AND e.type = 'library.conversations-imported'
    AND NOT EXISTS (SELECT 1 FROM contribution c WHERE c.account = e.account AND c.chunk = k.id)
    AND NOT EXISTS (SELECT 1 FROM chunk_left l WHERE l.account = e.account AND l.chunk = k.id)
    AND k.sealed IS NOT NULL);
`,
  {},
)

/** A release that adds a source repeats this in its migration. Citus needs the account in the join. */
export const replayMigration = defineMigration(
  releasedReplayMigration.replace('ON k.id', 'ON k.account = e.account AND k.id'),
  {},
)

/** Merges again where a later copy of a ChatGPT conversation (source 1) may have moved its tool records to a branch. */
export const omittedRecordsMigration = defineMigration(
  `
UPDATE projection SET version = 0 WHERE name = 'library' AND EXISTS (
  SELECT 1 FROM conversation c
  WHERE c.account = projection.account AND c.source = 1 AND c.contributions > 1 AND c.branches > 0);
`,
  {},
)

/** A later change to tokenizing uses `reindexMigration`. */
export const libraryUpgradeMigration = defineMigration(
  `
-- Conversations whose search documents were written by an older version. 0 stands for standalone notes.
CREATE TABLE search_outdated (
  account INTEGER NOT NULL,
  conversation INTEGER NOT NULL,
  PRIMARY KEY (account, conversation)
) STRICT, WITHOUT ROWID;
INSERT INTO search_outdated SELECT account, id FROM conversation UNION SELECT account, conversation FROM note;

${releasedReplayMigration}`,
  { search_outdated: 'kept' },
)

/** Marks every conversation for reindexing, which also derives its date and what it made again. */
export const reindexMigration = defineMigration(
  `
DELETE FROM search_outdated;
INSERT INTO search_outdated SELECT account, id FROM conversation UNION SELECT account, conversation FROM note;
`,
  {},
)

/** Limits per transaction, so that other writes do not wait long. */
const STEP = { conversations: 50, characters: 512 * 1024 } as const

const setDate = 'UPDATE conversation SET updated = ? WHERE account = ? AND id = ?'

interface Owner {
  id: number
  did: Did
}

/** Reindexes some outdated conversations. Returns false if there were none. */
export async function reindexStep(library: LibraryDeps, tx: Transaction, account: Owner): Promise<boolean> {
  const outdated = await tx.all<{ conversation: number }>(
    'SELECT conversation FROM search_outdated WHERE account = ? ORDER BY conversation DESC LIMIT ?',
    [account.id, STEP.conversations],
  )
  const batches: SearchDocument[][] = []
  let characters = 0
  for (const { conversation } of outdated) {
    const state = await shownState(library, tx, account.id, conversation)
    if (state) await tx.run(setDate, [viewOf(state).updated ?? 0, account.id, conversation])
    const messages = state ? await messagesOf(library, tx, account, conversation, state) : new Map<string, Message>()
    if (state) await recordMade(library, tx, account.id, conversation, state, messages)
    const documents = [
      ...(state ? [...documentsOf(conversation, state.entries, messages), ...titleDocuments(state, conversation)] : []),
      ...(await noteDocuments(library, tx, account.id, conversation)),
    ]
    await library.documents.remove(tx, account.id, conversation, 'all')
    await tx.run('DELETE FROM search_outdated WHERE account = ? AND conversation = ?', [account.id, conversation])
    batches.push(documents)
    for (const { text } of documents) characters += text.length
    if (characters >= STEP.characters) break
  }
  await library.documents.put(tx, account.id, batches.flat())
  return outdated.length > 0
}

/** A hidden conversation has none: it is indexed when it becomes visible again. */
async function shownState(
  { keysOf }: LibraryDeps,
  tx: Transaction,
  account: number,
  local: number,
): Promise<ConversationState | undefined> {
  const row = await rowAt(tx, account, local)
  return row?.state === states.shown ? await loadState(tx, account, keysOf(account), row) : undefined
}

/** Releases up to 0.7.0 did not store what a conversation made. */
async function recordMade(
  { keysOf }: LibraryDeps,
  tx: Transaction,
  account: number,
  local: number,
  state: ConversationState,
  messages: ReadonlyMap<string, Message>,
): Promise<void> {
  for (const entry of state.entries) {
    const message = messages.get(entry.id)
    if (message) entry.made = madeBits(message)
  }
  const view = viewOf(state)
  if (view.made.length === 0) return
  const { head, tree } = rowOf(state, account, keysOf(account), view)
  const facets = importedFacets(account, local, keysOf(account), view)
  await tx.run('UPDATE conversation SET head = ? WHERE account = ? AND id = ?', [head, account, local])
  await tx.run('UPDATE conversation_tree SET tree = ? WHERE account = ? AND conversation = ?', [tree, account, local])
  await tx.run('UPDATE facet SET imported = ? WHERE account = ? AND conversation = ?', [facets, account, local])
}

async function messagesOf(
  library: LibraryDeps,
  tx: Transaction,
  { id, did }: Owner,
  local: number,
  state: ConversationState,
): Promise<Map<string, Message>> {
  const keys = library.keysOf(id)
  const entries = Map.groupBy(state.entries, (entry) => entry.contribution)
  const messages = new Map<string, Message>()
  for (const { n, value } of await visibleContributions(tx, id, keys, local)) {
    const stored = entries.has(n) ? value()?.messages : undefined
    for (const entry of entries.get(n) ?? []) {
      const one = stored?.[entry.index]
      const message = one && 'spilled' in one ? await spilledMessage(library, did, one.spilled) : one
      if (message) messages.set(entry.id, message)
    }
  }
  return messages
}

async function noteDocuments(
  { keysOf }: LibraryDeps,
  tx: Transaction,
  account: number,
  conversation: number,
): Promise<SearchDocument[]> {
  const rows = await tx.all<{ name: Uint8Array; sealed: Uint8Array; ordinal: number; updated: number }>(
    'SELECT name, sealed, ordinal, updated FROM note WHERE account = ? AND conversation = ? AND deleted = 0',
    [account, conversation],
  )
  return rows.map(({ name, sealed, ordinal, updated }) => ({
    conversation,
    ordinal,
    time: Math.floor(updated / 1000),
    role: documentRoles.note,
    text: textIn(openNote(account, keysOf(account), name, sealed).update),
  }))
}
