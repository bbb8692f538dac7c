/** The passages that the user has starred or tagged, the latest first. */
import { useInfiniteQuery } from '@tanstack/react-query'
import { stars } from '../../../node-core/contract/api/library/bookmarks.ts'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import { type PartDescription, type PartHeading, shares } from '../../../node-core/contract/api/social/shares.ts'
import type { Cursor } from '../../../node-core/contract/ids.ts'
import { listAll } from '../../all-items.ts'
import { useClient } from '../../app/client-context.tsx'
import type { Call } from '../../client.ts'
import type { Tag } from './tags.ts'

export interface Passage extends Pick<PartDescription, 'conversation' | 'title' | 'source' | 'text'> {
  part: PartHeading['items']
}
interface Page {
  items: Passage[]
  next: string | null
}

const PAGE = 50

/** A passage of several units has a tag on each, so neighbouring units are joined. */
function passagesOf(tags: readonly Tag[]): Passage['part'][] {
  const times = new Map<string, number>(tags.map(({ target, time }) => [target, time]))
  function beside(id: string, by: number): Tag['target'] | undefined {
    const [conversation, message, unit] = id.split('-')
    const other = `${conversation}-${message}-${Number(unit) + by}`
    return times.has(other) ? (other as Tag['target']) : undefined
  }
  const starts = tags.filter(({ target }) => !beside(target, -1)).sort((a, b) => b.time - a.time)
  return starts.map(({ target }) => {
    const part = [target]
    for (let next = beside(target, 1); next; next = beside(next, 1)) part.push(next)
    return part
  })
}

async function taggedPage(call: Call, tag: string, offset: number, signal: AbortSignal): Promise<Page> {
  const all = passagesOf(await listAll(call, notes['tags.list'], { tag, limit: 200 }, signal))
  const parts = all.slice(offset, offset + PAGE)
  const { items } = await call(shares['shares.describe-parts'], { items: parts.flatMap((part) => part.slice(0, 1)) }, signal)
  return {
    items: items.map((found) => ({ ...found, part: parts.find(([first]) => first === found.item) ?? [found.item] })),
    next: all.length > offset + PAGE ? String(offset + PAGE) : null,
  }
}

async function starredPage(call: Call, cursor: string | undefined, signal: AbortSignal): Promise<Page> {
  const { items, next } = await call(stars['stars.list'], { cursor: cursor as Cursor | undefined, limit: PAGE }, signal)
  return { items: items.map((star) => ({ ...star, part: [star.target, ...star.rest] })), next }
}

/** Without a tag, the starred ones. */
export function useCollectedPassages(tag: string) {
  const { call } = useClient()
  const { data, error, refetch, hasNextPage, fetchNextPage, isFetchingNextPage } = useInfiniteQuery({
    queryKey: ['passages', tag],
    meta: { shows: ['library'] },
    initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam, signal }) =>
      tag ? taggedPage(call, tag, Number(pageParam ?? 0), signal) : starredPage(call, pageParam, signal),
    getNextPageParam: ({ next }) => next,
  })
  const items = data?.pages.flatMap((page) => page.items)
  return { items, error, refetch, more: hasNextPage ? () => void fetchNextPage() : undefined, loadingMore: isFetchingNextPage }
}
