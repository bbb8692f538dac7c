import { useEffect, useMemo } from 'react'
import { type Circle, circles } from '../../node-core/contract/api/social/circles.ts'
import { feed } from '../../node-core/contract/api/social/feed.ts'
import { useProfile, useRead, useWrite } from './social.ts'

/** The circles that the user is a member of. Undefined while they load. */
export function useJoinedCircles(): Circle[] | undefined {
  const profile = useProfile().data?.profile
  const { data } = useRead(circles['circles.list'], { limit: 200 }, { enabled: Boolean(profile) })
  return useMemo(() => (profile === null ? [] : data?.items.filter(({ state }) => state === 'active')), [profile, data])
}

/** Marks a circle's posts as seen while they are shown, including those that arrive meanwhile. A hidden tab shows nothing. */
export function useMarkSeen(circle: string, isShown: boolean): void {
  const { data } = useRead(feed['feed.unread'], {})
  const { mutate } = useWrite(feed['feed.mark-seen'])
  const unread = isShown && data?.circles?.[circle]
  useEffect(() => {
    if (!unread) return
    const mark = (): void => {
      if (document.visibilityState !== 'hidden') mutate({ circle })
    }
    mark()
    document.addEventListener('visibilitychange', mark)
    return () => document.removeEventListener('visibilitychange', mark)
  }, [circle, unread, mutate])
}
