import { EyeOff, Sparkles } from 'lucide-react'
import { Link } from 'wouter'
import type { FeedItem } from '../../../node-core/contract/api/social/feed.ts'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import { assistantName } from '../../../node-core/contract/library/assistant-name.ts'
import { afterTitle } from '../../../node-core/text/after-title.ts'
import { summaryNames } from '../../../node-core/text/tools/shared-summary.ts'
import { withChips } from '../../../node-core/view/hidden-detail.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Markdown } from '../content/markdown/markdown.tsx'
import { plainText } from '../format/plain-text.ts'
import css from './post.module.css'
import { useImage } from './use-image.ts'

/** The most characters of a comment that a card shows whole: above a conversation, and alone. */
const commentLimits = { above: 180, alone: 400 }
const MAX_PICTURES = 4

/** The short form of a post: its comment, and the title, model, outcome or opening question, and first picture of its conversation. */
export function PostExcerpt({ post: { id, content, limited, updated } }: { post: FeedItem }) {
  const text = useText()
  const { title, comment, warning, model, units, attachments, quote } = content
  const plain = (markdown: string) => withChips(plainText(markdown, text('places.formula')))
  const path = `/post/${id}`
  if (warning || limited)
    return (
      <Link href={path} className={css.covered} dir="auto">
        <EyeOff size={16} aria-hidden />
        {warning ? text('social.warning', { warning }) : text('places.limited')}
      </Link>
    )
  const prose = units.filter((unit) => unit.kind === 'prose' && unit.text.trim())
  const outcome = prose.find(({ name }) => name === summaryNames.outcome)?.text
  const opening = prose.find(({ role }) => role === 'user') ?? prose[0] ?? units[0]
  // The excerpt starts where the title ends.
  const excerpt =
    (opening && (afterTitle(title, opening.text) ?? opening.text)) || (prose.find((unit) => unit !== opening)?.text ?? '')
  const hasConversation = units.length > 0 || title
  const isShort =
    comment && comment.length <= commentLimits[hasConversation ? 'above' : 'alone'] && comment.split('\n').length <= 5
  const pictures = [...attachments.entries()]
    .filter(([, { kind }]) => kind === 'image')
    .slice(0, hasConversation ? 1 : MAX_PICTURES)
  const others = hasConversation ? 0 : attachments.length - pictures.length
  return (
    <>
      {isShort ? (
        <Markdown text={comment} id={id} />
      ) : (
        comment && (
          <>
            <p className={css.comment} dir="auto">
              {plain(comment)}
            </p>
            {!hasConversation && <Link href={path}>{text('social.open')}</Link>}
          </>
        )
      )}
      {quote && (
        <blockquote className={css.attached}>
          <span className={css.excerpt} dir="auto">
            {withChips(quote.text)}
          </span>
        </blockquote>
      )}
      {hasConversation && (
        <Link href={path} className={css.attached}>
          <span className={css.titles}>
            <span className={css.title} dir="auto">
              {withChips(title || text('library.untitled'))}
            </span>
            {model && (
              <span className={css.model} title={model}>
                <Sparkles size={12} aria-hidden />
                <bdi>{assistantName(model)}</bdi>
              </span>
            )}
          </span>
          <span className={css.excerpt} dir="auto">
            {plain(outcome ?? excerpt)}
          </span>
        </Link>
      )}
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
