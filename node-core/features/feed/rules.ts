/** Pure helpers of the feed. */
import { VivimError } from '../../contract/errors.ts'
import { type Cursor, didPattern } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { hashtagsIn, mentionsIn } from '../../contract/social/post-text.ts'

export const isExpired = ({ expires }: StoredPost, now: number): boolean => expires !== undefined && expires <= now
export const tagsOf = ({ content }: StoredPost): string[] => hashtagsIn(content.comment ?? '')
/** A line for notifications. A content warning takes the place of the content. */
export const summaryOf = ({ content }: StoredPost): string => content.warning || content.title || content.comment || ''
export const refOf = ({ id, author, key }: { id: string; author: string; key: string }) =>
  didPattern.test(author) ? { id, author } : { id, author, url: key }

/** A name without a host is ambiguous, so it counts only within a private audience. */
export const mentionsHandle = (text: string, handle: string, isPublic: boolean): boolean =>
  mentionsIn(text).some((name) => (name.includes('@') ? name === handle : !isPublic && name === handle.split('@')[0]))

export type PageSource<T> = (cursor: string | undefined, limit: number) => Promise<{ items: T[]; next: string | null }>
const END = 'end'

/** Merges lists that are ordered by `at`, newest first. The cursor holds one position for each list. */
export async function mergePages<T extends { at: number }>(
  sources: readonly PageSource<T>[],
  cursor: string | undefined,
  limit: number,
): Promise<{ items: T[]; next: Cursor | null }> {
  const positions = cursor?.split('-') ?? sources.map(() => '')
  if (positions.length !== sources.length) throw new VivimError('bad-request', 'The cursor is not valid.')
  const pages = await Promise.all(
    sources.map(async (source, n) => {
      const start = positions[n] || undefined
      return { source, start, ...(start === END ? { items: [], next: null } : await source(start, limit)) }
    }),
  )
  const items = pages
    .flatMap((page): T[] => page.items)
    .sort((a, b) => b.at - a.at)
    .slice(0, limit)
  const reached = await Promise.all(
    pages.map(async ({ source, start, ...page }) => {
      const taken = page.items.filter((item) => items.includes(item)).length
      if (taken === page.items.length) return page.next ?? END
      return taken === 0 ? (start ?? '') : ((await source(start, taken)).next ?? END)
    }),
  )
  return { items, next: reached.every((position) => position === END) ? null : (reached.join('-') as Cursor) }
}
