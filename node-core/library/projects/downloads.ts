/**
 * An export in a downloads folder is imported without a question, so what it brings is closed to assistants until the user answers
 * one. It is not private meanwhile: the user can share it.
 */
import { z } from 'zod'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { fromBase32, toBase32 } from '../../contract/ids.ts'
import type { Reader } from '../../ports/storage.ts'
import { outcomes, states } from '../conversations/index.ts'
import type { Download } from './group-types.ts'

/** The file's name by import id. Opening the download deletes its record. */
export const closedDownloads = defineCollection({
  name: 'projects.download',
  source: 'none',
  subject: 'library',
  schema: z.string(),
  merge: lastWriter,
  repeated: 'merged',
})

/**
 * By token id. All that a token uploads is one import, which is closed to assistants in the same way as a download. So a computer
 * with release 0.9.0 keeps it closed too.
 */
export const uploaders = defineCollection({
  name: 'projects.uploader',
  source: 'none',
  subject: 'library',
  schema: z.object({ name: z.string(), import: z.string() }),
  merge: lastWriter,
  repeated: 'grant',
})

const selectItems = (imports: string): string => `SELECT i.import, i.conversation, i.outcome FROM import_item i
  JOIN conversation c ON c.account = i.account AND c.id = i.conversation AND c.state = ${states.shown}
  WHERE i.account = ? AND i.import IN (${imports}) AND i.conversation NOT IN (
    SELECT conversation FROM import_item WHERE account = ? AND import NOT IN (${imports}) AND outcome = ${outcomes.imported}
      AND import NOT IN (SELECT import FROM undone_import WHERE account = ?))`

export async function readDownloads(reader: Reader, account: number, names: ReadonlyMap<string, string>): Promise<Download[]> {
  if (names.size === 0) return []
  const ids = [...names.keys()].map((id) => fromBase32(id))
  const sql = selectItems(ids.map(() => '?').join(', '))
  const rows = await reader.all<{ import: Uint8Array; conversation: number; outcome: number }>(sql, [
    account,
    ...ids,
    account,
    ...ids,
    account,
  ])
  // Only the download that first brought a conversation decides whether assistants may read it, so later copies do not ask.
  const brought = new Set(rows.flatMap(({ conversation, outcome }) => (outcome === outcomes.imported ? conversation : [])))
  const deciding = rows.filter(({ conversation, outcome }) => outcome === outcomes.imported || !brought.has(conversation))
  const items = Map.groupBy(deciding, (row) => toBase32(row.import))
  return [...names].map(([id, name]) => ({ id, name, members: items.get(id)?.map(({ conversation }) => conversation) ?? [] }))
}
