/** Pure helpers of the feed. */
import { VivimError } from '../../contract/errors.ts'
import { type Cursor, didPattern } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { hashtagsIn, mentionsIn } from '../../contract/social/post-text.ts'
import type { Listed, ListedPage } from '../records/index.ts'

export const isExpired = ({ expires }: StoredPost, now: number): boolean => expires !== undefined && expires <= now
export const tagsOf = ({ content }: StoredPost): string[] => hashtagsIn(content.comment ?? '')
/** A line for notifications. A content warning takes the place of the content. */
export const summaryOf = ({ content }: StoredPost): string => content.warning || content.title || content.comment || ''
export const refOf = ({ id, author, key }: { id: string; author: string; key: string }) =>
  didPattern.test(author) ? { id, author } : { id, author, url: key }

/** A name without a host is ambiguous, so it counts only within a private audience. */
export const mentionsHandle = (text: string, handle: string, isPublic: boolean): boolean =>
  mentionsIn(text).some((name) => (name.includes('@') ? name === handle : !isPublic && name === handle.split('@')[0]))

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
