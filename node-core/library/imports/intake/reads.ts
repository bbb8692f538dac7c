/** Queries for existing conversations and import counts. */
import type { Source } from '../../../contract/content.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { IntakeCounts } from '../../../ports/intake.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import type { AccountRef, ExistingConversation } from '../../conversations/index.ts'
import {
  contributionAt,
  conversationHash,
  conversationIdFor,
  findRow,
  hasDamage,
  headOf,
  loadStamps,
  loadState,
  states,
  visibleContributions,
} from '../../conversations/index.ts'

/** Finds a conversation by its hashed id. Its message tree is loaded on demand. */
export async function findExisting(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  name: Uint8Array,
): Promise<ExistingConversation | undefined> {
  const row = await findRow(reader, account, name)
  if (!row) return undefined
  return {
    local: row.id,
    version: row.version,
    incarnation: row.incarnation,
    contributions: row.contributions,
    fingerprint: row.fingerprint,
    gone: !row.head ? 'ended' : row.state === states.shown ? false : 'hidden',
    deleted: row.state === states.deleted,
    isDamaged: await hasDamage(reader, account, name),
    async load() {
      const state = await loadState(reader, account, keys, row)
      // The conversation may have been deleted since its row was read.
      if (!state) throw new VivimError('conflict')
      return { state, stamps: await loadStamps(reader, account, row.id) }
    },
    shown: () => visibleContributions(reader, account, keys, row.id),
    contribution: (n) => contributionAt(reader, account, keys, row.id, n),
  }
}

/** Finds a visible conversation and returns the title it was imported with. */
export async function findImported(
  reader: Reader,
  account: AccountRef,
  keys: AccountKeys,
  source: Source,
  key: string,
): Promise<{ title: string | undefined } | undefined> {
  const row = await findRow(reader, account.id, conversationHash(keys, conversationIdFor(account.did, source, key)))
  return row?.state === states.shown ? { title: headOf(account.id, keys, row)?.registers.title?.[0] } : undefined
}

/** Whether the import was undone, which hides its content. */
export async function isImportUndone(reader: Reader, account: number, importId: Uint8Array): Promise<boolean> {
  const row = await reader.get('SELECT 1 FROM undone_import WHERE account = ? AND import = ?', [account, importId])
  return row !== undefined
}

/** Counts the items that an import has stored so far. */
export async function countItems(reader: Reader, account: number, importId: Uint8Array): Promise<IntakeCounts> {
  const rows = await reader.all<{ document: number; outcome: number; count: number; added: number }>(
    `SELECT c.document, i.outcome, count(*) AS count, sum(i.added) AS added FROM import_item i JOIN conversation c ON c.account = i.account AND c.id = i.conversation
     WHERE i.account = ? AND i.import = ? GROUP BY c.document, i.outcome`,
    [account, importId],
  )
  const conversations = { imported: 0, updated: 0, unchanged: 0 }
  let added = 0
  let documents = 0
  for (const row of rows) {
    if (row.document === 1) documents += row.count
    else {
      conversations[(['imported', 'updated', 'unchanged'] as const)[row.outcome] ?? 'unchanged'] += row.count
      added += row.added
    }
  }
  return { conversations, added, documents }
}
