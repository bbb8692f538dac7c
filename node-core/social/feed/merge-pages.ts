/** Pages through several lists as one. */

import type { Listed, ListedPage } from '../../base/records/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'

export type PageSource<T> = (cursor: string | undefined, limit: number) => Promise<ListedPage<T>>
const END = 'end'

/**
 * Merges lists that are ordered newest first. Each row comes with the cursor that continues after it,
 * which holds one position for each list. It is null after the last row of all.
 */
export async function mergePages<T>(
  sources: readonly PageSource<T>[],
  cursor: string | undefined,
  limit: number,
): Promise<{ row: Listed<T>; next: Cursor | null }[]> {
  const positions = cursor?.split('-') ?? sources.map(() => '')
  if (positions.length !== sources.length) throw new VivimError('bad-request', 'The cursor is not valid.')
  const pages = await Promise.all(
    sources.map((source, n) => (positions[n] === END ? { rows: [], more: false } : source(positions[n] || undefined, limit))),
  )
  const candidates: { list: number; row: Listed<T>; position: string }[] = []
  for (const [list, { rows, more }] of pages.entries()) {
    if (rows.length === 0) positions[list] = END
    for (const row of rows) candidates.push({ list, row, position: !more && row === rows.at(-1) ? END : row.cursor })
  }
  return candidates
    .sort((a, b) => b.row.sort - a.row.sort)
    .slice(0, limit)
    .map(({ list, row, position }) => {
      positions[list] = position
      return { row, next: positions.every((one) => one === END) ? null : (positions.join('-') as Cursor) }
    })
}
