/** Builds follow-up tombstones for parts that another device wrote concurrently with a deletion. */
import { eventTypes, type PartOf } from '../../../contract/events.ts'
import { toBase32 } from '../../../contract/ids.ts'
import type { Change } from '../../../log/append.ts'
import { decodeChunk, openChunk } from '../../../log/encoding/chunk.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { contributionOf } from '../store/content.ts'
import { findRow } from '../store/load.ts'
import { conversationHash } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import { digestParts } from './deletion.ts'
import { keepUnseenNotes } from './unseen-notes.ts'

interface LeftoverRow {
  type: string
  digest: Uint8Array
  sealed: Uint8Array
}
/** Maximum chunks per run. Later runs handle the rest. */
const BATCH_SIZE = 5000
const selectLeft = `SELECT e.type, k.digest, k.sealed FROM chunk_left l JOIN chunk k ON k.account = l.account AND k.id = l.chunk
  JOIN event e ON e.account = k.account AND e.position = k.position WHERE l.account = ? AND k.sealed IS NOT NULL
  ORDER BY l.chunk LIMIT ${BATCH_SIZE}`

/**
 * Returns tombstones for leftover chunks, preceded by standalone copies of the notes among them. Append them in one call.
 * Errors: `seal-broken`, `event-chunks`, `event-schema`.
 */
export async function leftoverTombstones(reader: Reader, account: number, keys: AccountKeys): Promise<Change[]> {
  // This runs after every note, and there is rarely anything to join.
  if (!(await reader.get('SELECT 1 FROM chunk_left WHERE account = ? LIMIT 1', [account]))) return []
  const ended = new Map<string, { conversation: Uint8Array; incarnation: number; chunks: { digest: Uint8Array }[] }>()
  const notes: PartOf<'library.note-written'>[] = []
  for (const { type, digest, sealed } of await reader.all<LeftoverRow>(selectLeft, [account])) {
    const value = decodeChunk(openChunk(account, digest, sealed, keys.sealer))
    const about = subjectOf(type, value)
    if (!about) continue
    const { conversation, incarnation } = about
    if (!(await isEnded(reader, account, keys, conversation, incarnation))) continue
    if (type === 'library.note-written') notes.push(eventTypes[type].parse(value))
    const id = `${toBase32(conversation)}/${incarnation}`
    ended.set(id, { conversation, incarnation, chunks: [...(ended.get(id)?.chunks ?? []), { digest }] })
  }
  const tombstones = [...ended.values()].map(
    ({ chunks, ...of }): Change => ({
      type: 'library.conversation-deleted',
      parts: digestParts(chunks).map((some) => ({ ...of, chunks: some })),
    }),
  )
  return [...(await keepUnseenNotes(reader, account, keys, notes)), ...tombstones]
}

interface Subject {
  conversation: Uint8Array
  incarnation: number
}

/** The conversation and incarnation that a part refers to. */
function subjectOf(type: string, value: unknown): Subject | undefined {
  switch (type) {
    case 'library.conversations-imported':
      return contributionOf(value)
    case 'library.conversation-edited':
      return eventTypes[type].parse(value)
    case 'library.tagged':
    case 'library.note-written': {
      const { target } = eventTypes[type].parse(value)
      return target ? { conversation: target.conversation, incarnation: target.incarnation ?? 0 } : undefined
    }
    default:
      return undefined
  }
}

async function isEnded(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  conversation: Uint8Array,
  incarnation: number,
): Promise<boolean> {
  const row = await findRow(reader, account, conversationHash(keys, conversation))
  return row !== undefined && (row.incarnation > incarnation || (row.incarnation === incarnation && row.state === states.deleted))
}
