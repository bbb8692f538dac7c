/** Queries for the user's tags. */

import type { EventTarget } from '../../../contract/events.ts'
import type { AccountRef, Library } from '../reading/read.ts'
import { type ScopedAccount, whereOpen } from '../reading/scoped.ts'
import { foldedTag, openTagging, type SealedTagging, type Tagging, taggingName } from './taggings.ts'

interface Row extends SealedTagging {
  conversation: number
  milliseconds: number
}
// Skips parts whose payload was erased by another device's tombstone.
const select =
  'SELECT t.conversation, t.milliseconds, k.digest, k.sealed FROM tagging t JOIN chunk k ON k.account = t.account AND k.id = t.chunk AND k.sealed IS NOT NULL'
export type TagRow = Tagging & { conversation: number; time: number }

type TagSource = Pick<Library, 'reader' | 'keysOf'>

function open(library: TagSource, account: AccountRef, row: Row): TagRow {
  const { target, tag } = openTagging(account.id, library.keysOf(account.id), row)
  return { target, tag, conversation: row.conversation, time: row.milliseconds }
}

/** All tags on any target within a conversation. */
export async function taggingsIn(library: TagSource, account: AccountRef, local: number): Promise<TagRow[]> {
  const rows = await library.reader.all<Row>(`${select} WHERE t.account = ? AND t.conversation = ? AND t.is_on = 1`, [
    account.id,
    local,
  ])
  return rows.map((row) => open(library, account, row))
}

/** Looks up one tag on one target. Returns undefined if it is not set. */
export async function taggingOf(
  library: Library,
  account: AccountRef,
  local: number,
  target: EventTarget,
  tag: string,
): Promise<TagRow | undefined> {
  const row = await library.reader.get<Row>(
    `${select} WHERE t.account = ? AND t.conversation = ? AND t.name = ? AND t.is_on = 1`,
    [account.id, local, taggingName(library.keysOf(account.id), target, tag)],
  )
  return row && open(library, account, row)
}

/** Tags of the conversation itself. */
export const tagsOf = async (library: Library, account: AccountRef, local: number): Promise<string[]> =>
  (await taggingsIn(library, account, local)).filter((row) => !row.target.message).map((row) => row.tag)

/** Tags of several conversations, keyed by local id. */
export async function tagsOfMany(
  library: Library,
  account: AccountRef,
  locals: readonly number[],
): Promise<Map<number, string[]>> {
  const found = new Map<number, string[]>()
  if (locals.length === 0) return found
  const rows = await library.reader.all<Row>(
    `${select} WHERE t.account = ? AND t.is_on = 1 AND t.conversation IN (${locals.map(() => '?').join(', ')})`,
    [account.id, ...locals],
  )
  for (const row of rows) {
    const { target, tag, conversation } = open(library, account, row)
    if (!target.message) found.getOrInsert(conversation, []).push(tag)
  }
  return found
}

/** A page of taggings, newest first. With `tag`, the few candidate rows are decrypted and filtered in memory. */
export async function taggingsNamed(
  library: Library,
  account: ScopedAccount,
  tag: string | undefined,
  limit: number,
  offset: number,
): Promise<TagRow[]> {
  const within = tag === undefined ? undefined : JSON.stringify([...(await library.facets.having(account.id, 'tag', [tag]))])
  const visible = await whereOpen(account, 't.conversation')
  const rows = await library.reader.all<Row>(
    // Payloads are loaded only for rows on this page.
    `WITH page AS (SELECT t.conversation, t.name, t.milliseconds, t.chunk FROM tagging t JOIN conversation c ON c.account = t.account AND c.id = t.conversation AND c.state = 0
       WHERE t.account = ? AND t.is_on = 1 AND ${visible.sql} ${within === undefined ? '' : 'AND t.conversation IN (SELECT value FROM json_each(?))'}
       ORDER BY t.milliseconds DESC, t.name ${within === undefined ? 'LIMIT ? OFFSET ?' : ''})
     SELECT t.conversation, t.milliseconds, k.digest, k.sealed FROM page t JOIN chunk k ON k.account = ? AND k.id = t.chunk AND k.sealed IS NOT NULL ORDER BY t.milliseconds DESC, t.name`,
    [account.id, ...visible.parameters, ...(within === undefined ? [limit, offset] : [within]), account.id],
  )
  const opened = rows.map((row) => open(library, account, row))
  return tag === undefined ? opened : opened.filter((row) => foldedTag(row.tag) === foldedTag(tag)).slice(offset, offset + limit)
}
