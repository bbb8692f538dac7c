/** The posts that go first in the feed: those that arrived, or got a reply, since the user last looked. */
import { useEffect } from 'react'
import { type FeedItem, feed } from '../../../node-core/contract/api/social/feed.ts'
import { useEntryState } from '../../app/entry-state.ts'
import { usePairedDevice } from '../../app/offline-context.tsx'
import { type News, scrolledBy } from '../../components/social/posts/posts.tsx'
import { useCards } from '../../queries/feed.ts'
import { useRead } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'

const MAX_NEWS = 30

interface Visit {
  /** When the user had last looked, before this visit. */
  since: number
  /** Undefined until the first list has loaded. */
  ids?: readonly string[]
}

/** Undefined while the first list loads. It also marks the feed as seen. */
export function useNews(isChecking: boolean): News | undefined {
  const { data: unread, isFetching } = useRead(feed['feed.unread'], {})
  // A paired device shows its copy of the feed before it knows the news.
  const isDevice = usePairedDevice() !== undefined
  const count = (unread?.posts ?? 0) + (unread?.replies ?? 0)
  const [visit, setVisit] = useEntryState<Visit | undefined>('news', undefined)
  if (!visit && unread && !isFetching) setVisit({ since: unread.since ?? 0, ...(count === 0 && { ids: [] }) })
  const enabled = visit !== undefined && (count > 0 || visit.ids?.length !== 0)
  const { data, error } = useCards({ since: visit?.since, limit: MAX_NEWS }, enabled)

  // Once the user reads, nothing may move. Later posts wait behind the list's button, unless they are the mail that was awaited.
  const isAtTop = scrolledBy({}) === 0 && !document.querySelector('[role="dialog"]')
  const mayJoin = ({ id, lastReply }: FeedItem): boolean =>
    visit?.ids ? !visit.ids.includes(id) && isAtTop && (isChecking || lastReply !== undefined) : isAtTop || !isDevice
  const joining = data?.items.filter(mayJoin).map(({ id }) => id)
  if (visit && joining && (joining.length > 0 || !visit.ids)) setVisit({ ...visit, ids: [...joining, ...(visit.ids ?? [])] })

  const { run: markSeen } = useWrite(feed['feed.mark-seen'], { background: true })
  const hasBegun = visit !== undefined
  useEffect(() => {
    if (count > 0 && hasBegun) void markSeen({})
  }, [count, hasBegun, markSeen])

  if (count > 0 && !visit?.ids && !error && !isDevice) return undefined
  const since = visit?.since ?? Infinity
  return {
    posts: visit?.ids?.flatMap((id) => data?.items.find((item) => item.id === id) ?? []) ?? [],
    isNew: ({ id, own, published }) => (own ? published > since : !!data?.items.some((one) => one.id === id && !one.lastReply)),
    isPartial: data?.items.length === MAX_NEWS,
  }
}
