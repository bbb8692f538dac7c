import { Link } from 'wouter'
import type { Reply } from '../../../node-core/contract/api/social/feed.ts'
import { shownPassage } from '../../../node-core/contract/social/shown-passage.ts'
import { withChips } from '../../../node-core/view/hidden-detail.ts'
import { useText } from '../../app/language/language.tsx'
import { Markdown } from '../../components/content/markdown/markdown.tsx'
import { isUnsent } from '../../offline/social/unsent.ts'
import css from './discussion.module.css'

/** With `show`, it leads to the passage. */
export function Quotation({ passage, show }: Pick<Reply, 'passage'> & { show?: ((unit: number) => void) | undefined }) {
  const text = useText()
  if (passage === undefined) return null
  const words = passage ? withChips(shownPassage(passage.text)) : <i>{text('updates.quote.gone')}</i>
  return passage && show ? (
    <button type="button" className={css.source} title={text('reader.post.passage')} onClick={() => show(passage.unit)}>
      <span className={css.quotation} dir="auto">
        {words}
      </span>
    </button>
  ) : (
    <blockquote className={css.quotation} dir="auto">
      {words}
    </blockquote>
  )
}

/** A reply beside its passage. Its link leads to the thread, which `open` shows on the post's own page. */
export function PassageReply({ reply, answers = 0, open }: { reply: Reply; answers?: number; open?: (reply: string) => void }) {
  const { id, post, author, passage, text: words, warning, delivery, edited, outcome } = reply
  const text = useText()
  return (
    <div className={css.note}>
      <Quotation passage={passage} />
      <Link
        href={`/post/${post}#${id}`}
        onClick={(event) => {
          if (open) event.preventDefault()
          open?.(id)
        }}
      >
        <bdi>{author.name}</bdi>
        {outcome && <small> · {text('posts.outcome')}</small>}
        {edited && <small> · {text('social.edited')}</small>}
        {answers > 0 && <small> · {text('updates.replies', { count: answers })}</small>}
        {delivery && isUnsent(delivery) && <small> · {text('phone.waiting')}</small>}
      </Link>
      {warning ? text('social.warning', { warning }) : <Markdown text={words} id={`${id} note`} />}
    </div>
  )
}
