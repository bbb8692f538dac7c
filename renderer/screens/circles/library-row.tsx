import { Heart, MessageCircle, Pin } from 'lucide-react'
import type { FeedItem } from '../../../node-core/contract/api/social/feed.ts'
import { cardOf } from '../../../node-core/contract/social/card.ts'
import { withChips } from '../../../node-core/view/hidden-detail.ts'
import { useText } from '../../app/language/language.tsx'
import { plainText } from '../../components/format/plain-text.ts'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { Highlighted } from '../../components/highlighted.tsx'
import { Row, RowLine } from '../../components/row.tsx'
import type { Hit } from '../../queries/library/search.ts'
import { socialAddressOf } from '../search/social-address.ts'
import { socialSnippet } from '../search/social-snippet.ts'
import css from './library.module.css'

function useLines(post: FeedItem) {
  const text = useText()
  const { warning, limited, title, question, comment, highlight, parts, assistant } = cardOf(post)
  const cover = warning ? text('content.warning', { warning }) : limited && text('content.card.limited')
  const line = (markdown = '') => withChips(plainText(markdown, text('places.formula')))
  const partCount = parts && text('content.card.parts', { count: parts.count })
  return {
    name: cover || line(title || question || comment || partCount || post.author.name),
    answer: parts ? withChips(parts.headings.join(' · ')) : highlight && line(highlight.text),
    outcome: post.outcome && line(post.outcome.text),
    assistant,
    isCovered: Boolean(cover),
  }
}

export function PinnedRow({ post }: { post: FeedItem }) {
  const text = useText()
  const { name, outcome } = useLines(post)
  return (
    <Row href={`/post/${post.id}`} icon={<Pin size={16} aria-hidden />} name={name} aside={text('circles.pinned')}>
      {outcome && <RowLine label={text('posts.outcome')}>{outcome}</RowLine>}
    </Row>
  )
}

/** A post's card in three lines, and its outcome. A search hit takes the place of its highlight. */
export function LibraryRow({ post, hit }: { post: FeedItem; hit?: Hit | undefined }) {
  const text = useText()
  const { name, answer, outcome, assistant, isCovered } = useLines(post)
  const excerpt =
    hit?.social && !isCovered ? <Highlighted {...socialSnippet(hit.snippet, hit.social.title, text('places.formula'))} /> : answer
  const counts = (
    [
      ['likes', Heart],
      ['replies', MessageCircle],
    ] as const
  ).map(
    ([kind, Icon]) =>
      post[kind] > 0 && (
        <span key={kind} className={css.count}>
          <Icon size={12} role="img" aria-label={text(`circles.${kind}`)} /> {post[kind]}
        </span>
      ),
  )
  return (
    <Row large href={hit?.social ? socialAddressOf(hit.social) : `/post/${post.id}`} name={name} aside={counts}>
      {outcome && <RowLine label={text('posts.outcome')}>{outcome}</RowLine>}
      {excerpt && <RowLine>{excerpt}</RowLine>}
      <span className={css.facts}>
        <bdi>{post.author.name}</bdi>
        {assistant && <bdi>{assistant}</bdi>}
        <TimeAgo time={post.published} />
        {post.tags.map((tag) => (
          <bdi key={tag} className={css.tag}>
            #{tag}
          </bdi>
        ))}
      </span>
    </Row>
  )
}
