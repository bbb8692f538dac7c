/** Lists what an import changed since a time. The times are those of the log's events, and not the ones that a file claims. */
import type { UploadChange } from '../../contract/api/library/uploads.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import { type AccountRef, type Library, rowsAt, states } from '../conversations/index.ts'

const selectChanged = `SELECT p.conversation, min(p.milliseconds) AS earliest, max(p.milliseconds) AS latest FROM contribution p
  JOIN conversation c ON c.account = p.account AND c.id = p.conversation AND c.state = ${states.shown}
  WHERE p.account = ? AND p.import = ? AND p.conversation > ?
  GROUP BY p.conversation HAVING max(p.milliseconds) >= ? ORDER BY p.conversation LIMIT ?`

/** In the order in which the conversations first arrived. Error: `bad-request` for a malformed cursor. */
export async function changesSince(
  library: Library,
  account: AccountRef,
  run: Uint8Array,
  { since, cursor = '0', limit }: { since: number; cursor?: string | undefined; limit: number },
): Promise<{ items: UploadChange[]; next: Cursor | null }> {
  if (!/^\d{1,15}$/.test(cursor)) throw new VivimError('bad-request', 'cursor: is not one of this list.')
  const parameters = [account.id, run, Number(cursor), since, limit + 1]
  const found = await library.reader.all<{ conversation: number; earliest: number; latest: number }>(selectChanged, parameters)
  const page = found.slice(0, limit)
  const locals = page.map(({ conversation }) => conversation)
  const rows = new Map((await rowsAt(library.reader, account.id, locals)).map((row) => [row.id, row]))
  const items: UploadChange[] = []
  for (const { conversation, earliest, latest } of page) {
    const row = rows.get(conversation)
    const shown = row && library.shownOf(account, row)
    if (!shown) continue
    const { title } = (await library.labels.titled(shown)).head
    items.push({ id: shown.id, title, changed: latest, isNew: earliest >= since })
  }
  return { items, next: found.length > limit ? (String(locals.at(-1)) as Cursor) : null }
}
