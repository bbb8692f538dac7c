/** A post's text as shown on pages, in link previews and to other servers. */
import { htmlToText } from '../markup/from-html.ts'
import { excerpt, Markup, markup } from '../markup/html.ts'
import { markdownToHtml, renderComment, withoutTables } from '../markup/to-html.ts'
import type { PostView, TurnView } from './view.ts'

const MAX_PORTABLE_BYTES = 24 * 1024
/** Counted per turn, so that a budget also bounds the number of turns. */
const TURN_COST = 100

/** The first turns of a post, within `budget` characters. */
export function leadingTurns(post: PostView, budget: number): { turns: TurnView[]; cut: boolean } {
  const turns: TurnView[] = []
  let left = budget
  for (const turn of post.turns) {
    if (left < TURN_COST) return { turns, cut: true }
    turns.push({ ...turn, markdown: excerpt(turn.markdown, left) })
    if (turn.markdown.length > left) return { turns, cut: true }
    left -= turn.markdown.length + TURN_COST
  }
  return { turns, cut: post.truncated === true }
}

export const hashtagUrl = (post: PostView, name: string): string | undefined =>
  name.startsWith('#') ? new URL(`/hashtag/${encodeURIComponent(name.slice(1).toLowerCase())}`, post.url).href : undefined

/** Title and description for previews. A content warning replaces both. */
export function summaryOf(post: PostView, author: string): { title: string; description: string } {
  const untitled = `Post by ${author}`
  if (post.warning) return { title: untitled, description: `Content warning: ${post.warning}` }
  const opening = markdownToHtml((post.comment || (post.turns[0]?.markdown ?? '')).slice(0, 600))
  return { title: post.title || untitled, description: excerpt(htmlToText(opening.text).replace(/\s+/g, ' '), 200) }
}

/** HTML in the subset that Fediverse servers and feed readers keep. A long post becomes an excerpt with a link. */
export function portableHtml(post: PostView, mentions: ReadonlyMap<string, string> = new Map()): string {
  for (let budget = 3000; ; budget = Math.floor(budget / 2)) {
    const { turns, cut } = leadingTurns(post, budget)
    const comment = excerpt(post.comment, budget * 2)
    const pieces = [
      renderComment(comment, (name) => mentions.get(name) ?? hashtagUrl(post, name)),
      post.title && markup`<p><strong>${excerpt(post.title, budget)}</strong></p>`,
      turns.map(({ prompt, label, markdown }) => {
        const body = markdownToHtml(markdown)
        return markup`<p><em>${label}:</em></p>${prompt ? markup`<blockquote>${body}</blockquote>` : body}`
      }),
      post.quote && budget > 0 && markup`<p class="quote-inline">RE: <a href="${post.quote}">${post.quote}</a></p>`,
      (cut || comment !== post.comment) && markup`<p><a href="${post.url}">Read the whole conversation</a></p>`,
    ]
    const { text } = withoutTables(markup`${pieces}`)
    if (Buffer.byteLength(JSON.stringify(text)) <= MAX_PORTABLE_BYTES) return text
  }
}

export const textToHtml = (text: string): Markup => new Markup(text && markup`<p>${text}</p>`.text.replaceAll('\n', '<br />'))
