import { memo, type ReactNode } from 'react'
import { assistantName } from '../../../../node-core/contract/library/assistant-name.ts'
import type { PartsSummary, PostContent } from '../../../../node-core/contract/social/post.ts'
import { withChips } from '../../../../node-core/view/hidden-detail.ts'
import { KitContext } from '../../../../node-core/view/kit.ts'
import { isLongTitle } from '../../../../node-core/view/long-title.ts'
import { PostChanges } from '../../../../node-core/view/post.ts'
import { useText } from '../../../app/language/language.tsx'
import { appKit } from '../../../components/content/kit.ts'
import { Markdown } from '../../../components/content/markdown/markdown.tsx'
import css from '../header/head.module.css'
import titles from '../header/title.module.css'

interface Props {
  id: string
  title: string
  length: number | undefined
  parts: PartsSummary | undefined
  content: PostContent
  /** Says who shared it. */
  children: ReactNode
}

/** What precedes shared text: the sender's comment, the title, and the files that a session changed. */
export const SharedHead = memo(function SharedHead({ id, title, length, parts, content, children }: Props) {
  const text = useText()
  const { comment, quote, model, units } = content
  const assistants = parts?.assistants ?? (model ? [assistantName(model)] : [])
  return (
    <header className={css.head}>
      {children}
      {comment && <Markdown text={comment} id={id} mentions />}
      {quote && (
        <blockquote className="v-prompt" dir="auto">
          {withChips(quote.text)}
        </blockquote>
      )}
      <div className={titles.title}>
        <h1 dir="auto" data-long={isLongTitle(title) || undefined}>
          {withChips(title)}
        </h1>
        <ul className={css.facts}>
          {assistants.map((name) => (
            <li key={name}>{name}</li>
          ))}
          {parts && content.title && <li>{text('content.card.parts', { count: parts.count })}</li>}
          {!parts && !!length && <li>{text('library.messages', { count: length })}</li>}
        </ul>
      </div>
      <KitContext value={appKit}>
        <PostChanges id={id} units={units} />
      </KitContext>
    </header>
  )
})
