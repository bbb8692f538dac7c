import { useEffect, useRef } from 'react'
import { type FeedItem, feed } from '../../../../node-core/contract/api/social/feed.ts'
import { notifications } from '../../../../node-core/contract/api/social/notifications.ts'
import { useRead } from '../../../queries/social.ts'
import { useWrite } from '../../../queries/write.ts'

/** Counts a post as read once its card is in view. Without a card, the post is open, and counts at once with its replies. */
export function SeenMark({ post: { id, circle, own }, inCard }: { post: FeedItem; inCard?: boolean }) {
  const { run: markSeen } = useWrite(feed['feed.mark-seen'], { background: true })
  const anchor = useRef<HTMLSpanElement>(null)
  const unread = useRead(feed['feed.unread'], {}, { enabled: !own }).data
  const notices = useRead(notifications['notifications.list'], { limit: 1 }, { enabled: !inCard }).data
  const mayBeUnread = !own && Boolean(circle ? unread?.circles?.[circle.id] : unread?.posts)
  // A reply that arrives while the post is open changes this, and so is marked too.
  const newestNotice = !inCard && notices?.unread ? notices.items[0]?.id : undefined
  useEffect(() => {
    if (!mayBeUnread && !newestNotice) return
    let isInView = !inCard
    let isMarked = false
    function mark(): void {
      if (!isInView || document.visibilityState === 'hidden' || isMarked) return
      isMarked = true
      // If this fails, the post only stays unread.
      void markSeen({ posts: [id], replies: !inCard })
    }
    // The margin leaves out a card that only peeks in at the bottom.
    const sight = new IntersectionObserver(
      (entries) => {
        isInView = entries.at(-1)?.isIntersecting === true
        mark()
      },
      { rootMargin: '0px 0px -96px 0px' },
    )
    const card = anchor.current?.closest('article, [data-post]')
    if (card) sight.observe(card)
    document.addEventListener('visibilitychange', mark)
    mark()
    return () => {
      document.removeEventListener('visibilitychange', mark)
      sight.disconnect()
    }
  }, [mayBeUnread, newestNotice, inCard, id, markSeen])
  return inCard && <span ref={anchor} hidden />
}
