import { useEffect, useMemo } from 'react'
import { type Circle, circles } from '../../node-core/contract/api/social/circles.ts'
import { feed } from '../../node-core/contract/api/social/feed.ts'
import { notifications } from '../../node-core/contract/api/social/notifications.ts'
import { useEntryState } from '../app/entry-state.ts'
import { useProfile, useRead } from './social.ts'
import { useWrite } from './write.ts'

/** The circles that the user is a member of. Undefined while they load. */
export function useJoinedCircles(): Circle[] | undefined {
  const profile = useProfile().data?.profile
  const { data } = useRead(circles['circles.list'], { limit: 200 }, { enabled: Boolean(profile) })
  return useMemo(() => (profile === null ? [] : data?.items.filter(({ state }) => state === 'active')), [profile, data])
}

/**
 * Marks a circle's posts as seen while it is open, including those that arrive meanwhile. A hidden tab shows nothing.
 * Returns the oldest post that was unread when this visit began.
 */
export function useMarkSeen(circle: string): string | undefined {
  const { data, isFetching } = useRead(feed['feed.unread'], {})
  const [visit, begin] = useEntryState<{ oldest: string | undefined } | undefined>('unread', undefined)
  if (!visit && data && (!isFetching || data.circles?.[circle])) begin({ oldest: data.oldest?.[circle] })
  const { run: markSeen } = useWrite(feed['feed.mark-seen'], { background: true })
  const unread = data?.circles?.[circle]
  // Only the newest posts are counted, but an older one that arrives late also makes a notification.
  const latest = useRead(notifications['notifications.list'], { limit: 1 }).data?.items[0]
  const notice = latest?.kind === 'share' && latest.circle?.id === circle && !latest.read && latest.id
  useEffect(() => {
    if (!unread && !notice) return
    const mark = (): void => {
      if (document.visibilityState !== 'hidden') void markSeen({ circle })
    }
    mark()
    document.addEventListener('visibilitychange', mark)
    return () => document.removeEventListener('visibilitychange', mark)
  }, [circle, unread, notice, markSeen])
  return visit?.oldest
}
