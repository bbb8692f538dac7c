/** What a post shows at a glance: in the app, in a link preview, in a file, in Delta Chat and on the Fediverse. Pure. */
import { afterTitle } from '../../text/after-title.ts'
import { plainLine } from '../../text/strip-markdown.ts'
import { assistantName } from '../library/assistant-name.ts'
import { chosenRange, highlightAt, highlightIn, withoutGreeting } from './highlight.ts'
import type { Highlight, StoredPost } from './post.ts'
import { countMessages } from './turns.ts'

const TITLE_CHARACTERS = 200

/** A feed item, a stored post, a share's preview, or only `{ content }`. */
export type CardSource = Pick<StoredPost, 'content' | 'truncated' | 'limited' | 'extent' | 'highlight'>

/** Under a content warning or a view limit, a card has nothing else. */
export interface Card {
  warning?: string | undefined
  limited?: boolean | undefined
  /** Markdown. */
  comment?: string | undefined
  title?: string | undefined
  /** The prompt that the highlight answers, unless the title says the same. */
  question?: string | undefined
  highlight?: Highlight | undefined
  assistant?: string | undefined
  /** In messages. Undefined if only the start of the conversation is known. */
  length?: number | undefined
}

/** The post's copy of its highlight, unless its range is known to be out of bounds. */
export function validCopy({ content: { units }, extent, highlight }: CardSource): Highlight | undefined {
  if (!highlight || highlight.unit > highlight.lastUnit || highlight.lastUnit >= (extent?.units ?? Infinity)) return undefined
  // An excerpt's last unit may be cut.
  return highlight.lastUnit >= units.length - 1 || highlightAt(units, highlight) ? highlight : undefined
}

export function highlightOf(post: CardSource): Highlight | undefined {
  const { content, limited, truncated, highlight } = post
  if (limited || content.warning) return undefined
  return (truncated && validCopy(post)) || highlightIn(content, chosenRange(highlight))
}

export function cardOf(post: CardSource): Card {
  const { content, limited, truncated, extent } = post
  const { warning, comment, model, units } = content
  if (limited || warning) return { warning, limited }
  const highlight = highlightOf(post)
  const title = plainLine(content.title ?? '', TITLE_CHARACTERS) || undefined
  const question = highlight?.question && title?.includes(highlight.question) ? undefined : highlight?.question
  const rest = title && question && afterTitle(withoutGreeting(title), question)
  // A title that is only the start of the question gives way to it.
  const isCutQuestion = rest?.startsWith('…')
  return {
    comment,
    title: isCutQuestion ? question : title,
    question: isCutQuestion ? undefined : (rest ?? question) || undefined,
    highlight,
    assistant: model && assistantName(model),
    length: (truncated ? extent?.messages : countMessages(units)) || undefined,
  }
}
