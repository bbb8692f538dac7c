import { useMemo } from 'react'
import { Link } from 'wouter'
import type { FeedItem } from '../../../node-core/contract/api/social/feed.ts'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import { cardOf } from '../../../node-core/contract/social/card.ts'
import { withChips } from '../../../node-core/view/hidden-detail.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { LinkedCard } from './linked-card.tsx'
import css from './post.module.css'
import { useImage } from './use-image.ts'

const MAX_PICTURES = 4

/** The short form of a post: its card, the post that it quotes, and its first pictures. */
export function PostExcerpt({ post }: { post: FeedItem }) {
  const text = useText()
  const { id, content, updated, truncated } = post
  const card = useMemo(() => cardOf(post), [post])
  const path = `/post/${id}`
  if (card.warning || card.limited) return <LinkedCard card={card} to={path} />
  const { attachments, quote } = content
  const hasConversation = Boolean(card.title || card.highlight || card.length)
  const pictures = [...attachments.entries()]
    .filter(([, { kind }]) => kind === 'image')
    .slice(0, hasConversation ? 1 : MAX_PICTURES)
  const others = hasConversation ? 0 : attachments.length - pictures.length
  return (
    <>
      <LinkedCard card={card} to={path}>
        {truncated && !hasConversation && <Link href={path}>{text('social.open')}</Link>}
        {quote && (
          <blockquote className={css.attached}>
            <span className={css.excerpt} dir="auto">
              {withChips(quote.text)}
            </span>
          </blockquote>
        )}
      </LinkedCard>
      {pictures.length > 0 && (
        <div className={css.pictures}>
          {pictures.map(([index, { alt, name }]) => (
            <Picture key={index} post={id} version={updated} index={index} alt={alt || name} />
          ))}
        </div>
      )}
      {others > 0 && <Link href={path}>{text('places.files', { count: others })}</Link>}
    </>
  )
}

function Picture({ post, version, index, alt }: { post: string; version: number | undefined; index: number; alt: string }) {
  const { download } = useClient()
  const image = useImage([post, version, index], async () => (await download(posts['posts.file'], { post, index })).blob())
  return image ? <img src={image} alt={alt} /> : <span dir="auto">{alt}</span>
}
