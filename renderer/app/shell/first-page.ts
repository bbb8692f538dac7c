import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { invites } from '../../../node-core/contract/api/social/invites.ts'
import { notifications } from '../../../node-core/contract/api/social/notifications.ts'
import { useProfile, useRead } from '../../queries/social.ts'
import { useStatus } from '../../queries/status.ts'

interface FirstPage {
  hasFriends: boolean
  /** The user has friends, and either news or an empty library. */
  wantsFeed: boolean
  /** A first answer is still missing. A failed read counts as answered. */
  isLoading: boolean
  /** Also true while the counts are reloaded. */
  isFetching: boolean
}

/** Reads what decides between the library and the feed as the first page. */
export function useFirstPage(isStarting: boolean): FirstPage {
  const own = useProfile()
  const profile = own.data?.profile
  const enabled = isStarting && Boolean(profile)
  const contacts = profile ? profile.following + profile.followers : 0
  const accepted = useRead(invites['invites.connections'], {}, { enabled: enabled && contacts === 0 })
  const hasFriends = contacts > 0 || Boolean(accepted.data?.items.some(({ state }) => state !== 'failed'))
  const unread = useRead(feed['feed.unread'], {}, { enabled: enabled && hasFriends })
  const notices = useRead(notifications['notifications.list'], { limit: 1 }, { enabled: enabled && hasFriends })
  const status = useStatus()
  const account = status.data?.account
  const isEmpty = account?.conversations === 0 && !account.incomplete
  const news = (unread.data?.posts ?? 0) + (unread.data?.replies ?? 0) + (notices.data?.unread ?? 0)
  const isLoading = [own, status, accepted, unread, notices].some((read) => read.isLoading)
  return {
    hasFriends,
    wantsFeed: hasFriends && (isEmpty || news > 0),
    isLoading,
    isFetching: isLoading || !account || unread.isFetching || notices.isFetching,
  }
}
