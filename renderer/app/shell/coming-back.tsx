/** What someone with friends sees on returning: the feed, if it has news, and a line while their mailboxes are read. */
import { useEffect } from 'react'
import { useLocation } from 'wouter'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { invites } from '../../../node-core/contract/api/social/invites.ts'
import { notifications } from '../../../node-core/contract/api/social/notifications.ts'
import { useIsChecking } from '../../queries/checking.ts'
import { useProfile, useRead } from '../../queries/social.ts'
import { useStatus } from '../../queries/status.ts'
import { useText } from '../language/language.tsx'
import { usePreference } from '../preferences-context.tsx'
import css from './coming-back.module.css'

/** The counts are reloaded a moment after the last mail was read. */
const LAST_NEWS_MS = 3000

export default function ComingBack({ isStarting, end }: { isStarting: boolean; end(): void }) {
  const text = useText()
  const [, go] = useLocation()
  const [{ hadFriends }, prefer] = usePreference()
  const { data, error } = useProfile()
  const profile = data?.profile
  const isChecking = useIsChecking(Boolean(profile))
  const enabled = isStarting && Boolean(profile)
  const contacts = profile ? profile.following + profile.followers : 0
  const accepted = useRead(invites['invites.connections'], {}, { enabled: enabled && contacts === 0 })
  const hasFriends = contacts > 0 || Boolean(accepted.data?.items.some(({ state }) => state !== 'failed'))
  const unread = useRead(feed['feed.unread'], {}, { enabled: enabled && hasFriends })
  const notices = useRead(notifications['notifications.list'], { limit: 1 }, { enabled: enabled && hasFriends })
  const account = useStatus().data?.account
  const isEmpty = account?.conversations === 0 && !account.incomplete
  const news = (unread.data?.posts ?? 0) + (unread.data?.replies ?? 0) + (notices.data?.unread ?? 0)
  const wantsFeed = hasFriends && (isEmpty || news > 0)
  useEffect(() => {
    if (hasFriends && !hadFriends) prefer({ hadFriends: true, welcomed: true })
  }, [hasFriends, hadFriends, prefer])

  // Mail may bring the news later, so the choice stays open until the user acts or the mailboxes have been read.
  const isLoading = (!data && !error) || !account || accepted.isLoading || unread.isFetching || notices.isFetching
  useEffect(() => {
    if (!isStarting) return
    if (wantsFeed) return go('/feed', { replace: true })
    const timer = isLoading || isChecking ? undefined : setTimeout(end, LAST_NEWS_MS)
    return () => clearTimeout(timer)
  }, [isStarting, wantsFeed, isLoading, isChecking, go, end])

  const isDeciding = isStarting && hasFriends && (wantsFeed || unread.isLoading || notices.isLoading)
  return (
    <div className={css.checking} role={isChecking ? 'status' : undefined} data-deciding={isDeciding || undefined}>
      {isChecking && <span>{text('mail.checking')}</span>}
    </div>
  )
}
