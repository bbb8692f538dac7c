/** What a post shows at a glance: in the app, in a link preview, in a file, in Delta Chat and on the Fediverse. Pure. */
import { afterTitle } from '../../text/after-title.ts'
import { plainLine } from '../../text/strip-markdown.ts'
import { assistantName } from '../library/assistant-name.ts'
import { chosenRange, highlightAt, highlightIn, withoutGreeting } from './highlight.ts'
import type { Highlight, PartsSummary, PostUnit, StoredPost } from './post.ts'
import { countMessages } from './turns.ts'

const TITLE_CHARACTERS = 200
const MAX_PICTURES = 4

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
  /** A post with parts has a highlight only if its author chose one. */
  highlight?: Highlight | undefined
  parts?: PartsSummary | undefined
  /** Indexes into the post's attachments. */
  pictures?: number[] | undefined
  /** The highlight's diagram, if the content holds all of it. */
  diagram?: PostUnit | undefined
  assistant?: string | undefined
  /** In messages. Undefined if only the start of the conversation is known. */
  length?: number | undefined
}

/** The post's copy of its highlight, unless its range is known to be out of bounds. */
export function validCopy({ content: { units }, extent, highlight }: CardSource): Highlight | undefined {
  if (!highlight || highlight.unit > highlight.lastUnit || highlight.lastUnit >= (extent?.units ?? Infinity)) return undefined
  // An excerpt's last unit may be cut.
  return highlight.result || highlight.lastUnit >= units.length - 1 || highlightAt(units, highlight) ? highlight : undefined
}

export function highlightOf(post: CardSource): Highlight | undefined {
  const { content, limited, truncated, highlight } = post
  if (limited || content.warning) return undefined
  return (truncated && validCopy(post)) || highlightIn(content, chosenRange(highlight), truncated)
}

/** A post with parts is not represented by a single passage, unless its author chose the passage. */
export const shownHighlight = (highlight: Highlight | undefined): Highlight | undefined =>
  highlight?.parts && !highlight.chosen ? undefined : highlight

/** A conversation's card has only the picture that its highlight names, so that no upload gets there by default. */
function picturesOf({ content, extent }: CardSource, highlight: Highlight | undefined): number[] {
  const images = content.attachments.flatMap(({ kind }, index) => (kind === 'image' ? index : []))
  if (highlight || extent?.units || content.units.length > 0) return images.filter((index) => index === highlight?.picture)
  return images.slice(0, content.title ? 1 : MAX_PICTURES)
}

export function cardOf(post: CardSource): Card {
  const { content, limited, truncated, extent } = post
  const { warning, comment, model, units } = content
  if (limited || warning) return { warning, limited }
  const found = highlightOf(post)
  const parts = found?.parts
  const highlight = shownHighlight(found)
  const title = plainLine(content.title ?? '', TITLE_CHARACTERS) || undefined
  const question = parts || (highlight?.question && title?.includes(highlight.question)) ? undefined : highlight?.question
  const rest = title && question && afterTitle(withoutGreeting(title), question)
  // A title that is only the start of the question gives way to it.
  const isCutQuestion = rest?.startsWith('…')
  // An excerpt's last unit may be cut.
  const isDiagram = highlight?.result?.kind === 'diagram' && (!truncated || highlight.unit < units.length - 1)
  return {
    comment,
    title: isCutQuestion ? question : title,
    question: isCutQuestion ? undefined : (rest ?? question) || undefined,
    highlight,
    parts,
    pictures: parts && !highlight ? [] : picturesOf(post, highlight),
    diagram: isDiagram ? units[highlight.unit] : undefined,
    assistant: parts?.assistants.join(', ') || (model && assistantName(model)),
    length: (truncated ? extent?.messages : countMessages(units)) || undefined,
  }
}

/** A card's parts as numbered lines of plain text. An ellipsis stands for those that it does not list. */
export const partLines = ({ count, headings }: PartsSummary): string[] => [
  ...headings.map((heading, index) => `${index + 1}. ${heading}`.trimEnd()),
  ...(count > headings.length ? ['…'] : []),
]
