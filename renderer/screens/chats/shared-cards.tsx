/** Conversations in a chat. Each is a card that opens in the reader. */
import { MessageCircle } from 'lucide-react'
import { type ReactNode, useMemo } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import type { FeedItem } from '../../../node-core/contract/api/social/feed.ts'
import { cardOf } from '../../../node-core/contract/social/card.ts'
import type { PostContent } from '../../../node-core/contract/social/post.ts'
import { useText } from '../../app/language/language.tsx'
import { LinkedCard } from '../../components/social/posts/linked-card.tsx'
import { PostExcerpt } from '../../components/social/posts/post-excerpt.tsx'
import { SeenMark } from '../../components/social/posts/seen-mark.tsx'
import css from './bubble.module.css'

/** Following a link puts the card into the chat's address, so that Back returns to it. */
const Frame = ({ id, children }: { id: string; children: ReactNode }) => (
  <div
    className={css.shared}
    onClickCapture={({ target }) =>
      target instanceof Element && target.closest('a[href^="/"]') && history.replaceState(history.state, '', `#${id}`)
    }
  >
    {children}
  </div>
)

/** Library content that was sent as a message. */
export function SharedCard({ chat, id, content }: { chat: string; id: string; content: PostContent }) {
  const card = useMemo(() => cardOf({ content }), [content])
  const untitled = useText()('content.page.shared')
  return (
    <Frame id={id}>
      <LinkedCard card={{ ...card, title: card.title ?? untitled }} to={`/messages/${chat}/${id}`} />
    </Frame>
  )
}

/** A post that one of a chat's two people shared with the other. It stays a post, so it goes when it is revoked. */
export function PostBubble({ post }: { post: FeedItem }) {
  const text = useText()
  const intl = useIntl()
  const { id, own, author, published, replies } = post
  return (
    <div className={css.message} data-own={own || undefined} data-first data-last>
      <div className={css.column}>
        <div id={`message-${id}`} className={css.bubble} tabIndex={-1} data-post>
          <SeenMark post={post} inCard />
          <b className="visually-hidden">{own ? text('chat.you') : author.name}</b>
          <Frame id={id}>
            <PostExcerpt post={post} />
          </Frame>
          <Link href={`/post/${id}${replies > 0 ? '#replies' : ''}`} className={css.replies}>
            <MessageCircle size={16} aria-hidden />
            {replies > 0 ? text('updates.replies', { count: replies }) : text('places.share.open')}
          </Link>
          <time className={css.stamp} dateTime={new Date(published).toISOString()}>
            {intl.formatDate(published, { timeStyle: 'short' })}
          </time>
        </div>
      </div>
    </div>
  )
}
