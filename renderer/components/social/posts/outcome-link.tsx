import { Pin } from 'lucide-react'
import { Link } from 'wouter'
import type { FeedItem } from '../../../../node-core/contract/api/social/feed.ts'
import { withChips } from '../../../../node-core/view/hidden-detail.ts'
import { useText } from '../../../app/language/language.tsx'
import { plainText } from '../../format/plain-text.ts'
import css from './post.module.css'

/** The start of a post's outcome. It leads to that reply, which `open` shows on the post's own page. */
export function OutcomeLink({ post: { id, outcome }, open }: { post: FeedItem; open?: (reply: string) => void }) {
  const text = useText()
  if (!outcome) return null
  return (
    <Link
      href={`/post/${id}#${outcome.id}`}
      className={css.outcome}
      onClick={(event) => {
        if (open) event.preventDefault()
        open?.(outcome.id)
      }}
    >
      <span className={css.outcomeLabel}>
        <Pin size={12} aria-hidden />
        <b>{text('posts.outcome')}</b> · <bdi>{outcome.author.name}</bdi>
      </span>{' '}
      <span className={css.comment} dir="auto">
        {withChips(plainText(outcome.text, text('places.formula')))}
      </span>
    </Link>
  )
}
