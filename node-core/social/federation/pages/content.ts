/** A post's text as shown in link previews and to other servers. */
import { assistantName } from '../../../contract/library/assistant-name.ts'
import type { PostUnit } from '../../../contract/social/post.ts'
import { fenceFor } from '../../../text/html-to-markdown.ts'
import { htmlToText } from '../markup/from-html.ts'
import { excerpt, Markup, markup } from '../markup/html.ts'
import { markdownToHtml, renderComment, withoutTables } from '../markup/to-html.ts'
import type { PostView, TurnView } from './view.ts'

const MAX_PORTABLE_BYTES = 24 * 1024
/** In characters. A longer conversation becomes an excerpt of at most `EXCERPT`. */
const WHOLE = 2000
const EXCERPT = 700
/** Mastodon folds a post at about this many characters. */
const ABOVE_FOLD = 400
/** Counted per unit, so that a budget also bounds their number. */
const UNIT_COST = 20
/** The least budget that holds the start of both a question and an answer. */
const MIN_SHARED_BUDGET = 160

/** The first units, within `budget` as measured by `sizeOf`. Only a unit that alone exceeds the budget is cut. */
export function leadingUnits(
  units: readonly PostUnit[],
  budget: number,
  sizeOf = ({ text }: PostUnit): number => text.length + UNIT_COST,
): { units: PostUnit[]; cut: boolean } {
  let left = budget
  const end = units.findIndex((unit) => {
    left -= sizeOf(unit)
    return left < 0
  })
  const next = units[end]
  if (!next) return { units: [...units], cut: false }
  const kept = units.slice(0, end)
  const room = Math.floor((next.text.length * (left + sizeOf(next))) / sizeOf(next))
  if (sizeOf(next) > budget && room > budget / 8) kept.push(shortened(next, room))
  return { units: kept, cut: true }
}

/** Ends at a paragraph, or else at a line or a sentence, if one ends within `limit`. Cut code is marked: it would look complete. */
function opening(text: string, limit: number, code: boolean): string {
  if (text.length <= limit) return text
  const start = text.slice(0, limit - 2)
  const end = [start.lastIndexOf('\n\n'), start.lastIndexOf('\n'), start.lastIndexOf('. ') + 1].find((at) => at > limit / 4)
  if (end === undefined) return excerpt(text, limit)
  const kept = start.slice(0, end)
  return code || (kept.match(/^ *(?:```|~~~)/gm)?.length ?? 0) % 2 === 1 ? `${kept}\n…` : kept
}

/** The start of a conversation. One that is cut, here or before, ends on an answer and not on a question or a heading. */
function excerptOf(messages: readonly PostUnit[], budget: number, wasCut: boolean): { units: PostUnit[]; cut: boolean } {
  const { units, cut } = leadingUnits(messages, budget)
  if (!cut && !wasCut) return { units, cut }
  const isAnswer = ({ role, kind }: PostUnit): boolean => role === 'assistant' && kind !== 'heading'
  const end = units.findLastIndex(isAnswer) + 1
  if (end > 0) return { units: units.slice(0, end), cut: true }
  // The first question left no room, so it shares the budget with the start of its answer.
  const [question, answer] = [messages[0], messages.find(isAnswer)]
  if (question?.role !== 'user' || !answer || budget < MIN_SHARED_BUDGET) return { units, cut: true }
  const asked = shortened(question, Math.floor(budget / 2))
  const isWhole = messages[1]?.role !== 'user'
  const marked = isWhole && asked.text === question.text ? asked : withEllipsis(asked)
  return { units: [marked, shortened(answer, budget - asked.text.length - 2 * UNIT_COST)], cut: true }
}

const shortened = (unit: PostUnit, room: number): PostUnit => ({
  ...unit,
  text: opening(unit.text, room, isCode(unit)),
  code: unit.code && opening(unit.code, room, true),
})
const withEllipsis = (unit: PostUnit): PostUnit =>
  isCode(unit) || unit.text.endsWith('…') ? unit : { ...unit, text: `${unit.text} …` }

/** Joins consecutive units of one message. */
export function turnsOf(units: readonly PostUnit[], model = 'Assistant'): TurnView[] {
  const turns: TurnView[] = []
  let role: string | undefined
  for (const unit of units) {
    if (unit.attachment !== undefined) continue
    const label = { user: 'Prompt', assistant: assistantName(unit.model ?? model), system: 'System', tool: unit.name ?? 'Tool' }[
      unit.role
    ]
    const before = unit.role === role && !unit.first ? turns.pop() : undefined
    const markdown = markdownOf(unit)
    turns.push(
      before ? { ...before, markdown: `${before.markdown}\n\n${markdown}` } : { prompt: unit.role === 'user', label, markdown },
    )
    role = unit.role
  }
  return turns
}

const isCode = ({ kind }: PostUnit): boolean => ['code', 'artifact', 'tool-call', 'tool-result'].includes(kind)

function markdownOf(unit: PostUnit): string {
  const { text, code, language = '' } = unit
  if (!isCode(unit)) return text.trimEnd()
  if (code === undefined && /^(?:```|~~~)/.test(text)) return text.trimEnd()
  const fence = fenceFor(code ?? text, 3)
  return `${fence}${language.replace(/\W/g, '')}\n${(code ?? text).trimEnd()}\n${fence}`
}

/** The questions and answers, without tool calls, reasoning and system prompts. */
const spoken = ({ units }: PostView): PostUnit[] =>
  units.filter(
    ({ role, kind }) =>
      (role === 'user' || role === 'assistant') &&
      !['tool-call', 'tool-result', 'reasoning', 'unknown', 'attachment'].includes(kind),
  )

export const hashtagUrl = (post: PostView, name: string): string | undefined =>
  name.startsWith('#') ? new URL(`/hashtag/${encodeURIComponent(name.slice(1).toLowerCase())}`, post.url).href : undefined

/** Title and description for previews: the comment, the question and the start of the answer. A content warning replaces both. */
export function summaryOf(post: PostView, author: string): { title: string; description: string } {
  const untitled = `Post by ${author}`
  if (post.warning) return { title: untitled, description: `Content warning: ${post.warning}` }
  const plain = (markdown = ''): string =>
    htmlToText(markdownToHtml(markdown.slice(0, 600)).text)
      .replace(/\s+/g, ' ')
      .trim()
  const [question, answer] = ['user', 'assistant'].map((who) =>
    plain(spoken(post).find(({ role, kind }) => role === who && kind === 'prose')?.text),
  )
  const pieces = [
    plain(post.comment),
    question && `“${excerpt(question, 90)}”`,
    answer && `${assistantName(post.model ?? 'Answer')}: ${answer}`,
  ]
  return { title: post.title || untitled, description: excerpt(pieces.filter(Boolean).join(' '), 200) }
}

/**
 * HTML in the subset that Fediverse servers and feed readers keep: the comment, the title, the link, and the conversation or
 * its start. The link precedes every other one, because Mastodon builds its card from the first.
 */
export function portableHtml(post: PostView, mentions: ReadonlyMap<string, string> = new Map()): string {
  const messages = spoken(post)
  const long = post.truncated || leadingUnits(messages, WHOLE).cut
  for (let budget = 3000; ; budget = Math.floor(budget / 2)) {
    const { units, cut } = excerptOf(messages, Math.min(budget, long ? EXCERPT : WHOLE), post.truncated === true)
    const comment = excerpt(post.comment, budget * 2)
    const commentHtml = renderComment(comment, (name) => mentions.get(name) ?? hashtagUrl(post, name))
    const label = post.units.length > 0 ? 'Read the whole conversation' : 'Read the whole post'
    const link = (post.units.length > 0 || comment !== post.comment) && markup`<p><a href="${post.url}">${label}</a></p>`
    const linkLeads = comment.length > ABOVE_FOLD || commentHtml.text.includes(' rel="nofollow')
    const pieces = [
      linkLeads && link,
      commentHtml,
      post.title && markup`<p><strong>${excerpt(post.title, Math.min(budget, 200))}</strong></p>`,
      !linkLeads && link,
      turnsOf(units, post.model).map(({ prompt, label, markdown }) => {
        const body = markdownToHtml(markdown)
        return markup`<p><em>${label}:</em></p>${prompt ? markup`<blockquote>${body}</blockquote>` : body}`
      }),
      cut && units.length > 0 && markup`<p><em>[…] The conversation continues at the link above.</em></p>`,
      post.quote && budget > 0 && markup`<p class="quote-inline">RE: <a href="${post.quote}">${post.quote}</a></p>`,
    ]
    const { text } = withoutTables(markup`${pieces}`)
    if (Buffer.byteLength(JSON.stringify(text)) <= MAX_PORTABLE_BYTES) return text
  }
}

export const textToHtml = (text: string): Markup => new Markup(text && markup`<p>${text}</p>`.text.replaceAll('\n', '<br />'))
