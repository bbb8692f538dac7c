import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { Count } from '../../components/row.tsx'
import { useProfile, useRead } from '../../queries/social.ts'

/** The count on the navigation's Feed or Messages entry. Replies are counted on the bell. */
export default function UnreadCount({ place }: { place: '/feed' | '/messages' }) {
  const enabled = Boolean(useProfile().data?.profile)
  const { messages = 0, requests = 0 } =
    useRead(chats['chats.unread'], {}, { enabled: enabled && place === '/messages' }).data ?? {}
  const { posts = 0 } = useRead(feed['feed.unread'], {}, { enabled: enabled && place === '/feed' }).data ?? {}
  return <Count unread={place === '/feed' ? posts : messages + requests} />
}
