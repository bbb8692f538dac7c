import { useMemo } from 'react'
import { Link } from 'wouter'
import type { FeedItem } from '../../../../node-core/contract/api/social/feed.ts'
import { cardOf } from '../../../../node-core/contract/social/card.ts'
import { withChips } from '../../../../node-core/view/hidden-detail.ts'
import { useText } from '../../../app/language/language.tsx'
import { useShareFiles } from '../sharing/share-files.ts'
import { CardPicture, cardMedia } from './card-media.tsx'
import { LinkedCard } from './linked-card.tsx'
import css from './post.module.css'

/** The short form of a post: its card, the post that it quotes, and its first pictures. Hashtags link to `hashtags` followed by the tag. */
export function PostExcerpt({ post, hashtags }: { post: FeedItem; hashtags?: string | undefined }) {
  const text = useText()
  const { id, content, updated, truncated } = post
  const card = useMemo(() => cardOf(post), [post])
  const load = useShareFiles({ id, post })
  const path = `/post/${id}`
  if (card.warning || card.limited) return <LinkedCard card={card} to={path} />
  const { attachments, quote } = content
  const hasConversation = Boolean(card.title || card.highlight || card.parts || card.length)
  const files = { version: [id, updated], load }
  const pictures = hasConversation ? [] : (card.pictures ?? [])
  const others = hasConversation ? 0 : attachments.length - pictures.length
  return (
    <>
      <LinkedCard
        card={card}
        to={path}
        hashtags={hashtags}
        media={cardMedia({ card, attachments, post: { post: id }, ...files })}
      >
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
          {pictures.map((index) => (
            <CardPicture key={index} {...files} file={attachments[index]} index={index} />
          ))}
        </div>
      )}
      {others > 0 && <Link href={path}>{text('places.files', { count: others })}</Link>}
    </>
  )
}
