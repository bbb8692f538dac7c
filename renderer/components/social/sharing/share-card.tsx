import { useMemo } from 'react'
import { Link } from 'wouter'
import { cardOf } from '../../../../node-core/contract/social/card.ts'
import { useText } from '../../../app/language/language.tsx'
import { cardMedia } from '../posts/card-media.tsx'
import { LinkedCard } from '../posts/linked-card.tsx'
import { PostBody } from '../posts/post-body.tsx'
import { type ShareProps, useShareFiles } from './share-files.ts'

/** A share that may be in no feed yet. Its conversation opens in the reader. */
export function ShareCard(props: ShareProps) {
  const { id, post, review } = props
  const text = useText()
  const card = useMemo(() => cardOf(post), [post])
  const loadFile = useShareFiles(props)
  const to = review ? `/notifications/${id}` : `/shares/${id}/text`
  const hasConversation = post.content.units.length > 0
  const { attachments } = post.content
  const version = [id, review, ...attachments.map(({ size }) => size)]
  const media = cardMedia({ card, attachments, post: { post: id, review }, version, load: loadFile })
  return (
    <>
      {hasConversation ? (
        <LinkedCard card={card} to={to} media={media} />
      ) : (
        <PostBody content={post.content} loadFile={loadFile} />
      )}
      {(hasConversation || post.truncated) && <Link href={to}>{text('social.open')}</Link>}
    </>
  )
}
