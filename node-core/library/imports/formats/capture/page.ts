/** Reads a conversation from a page's HTML. The page is only parsed: nothing in it runs or is loaded. */

import { Parser } from 'htmlparser2'
import type { Conversation, Message, Role } from '../../../../contract/content.ts'
import { htmlToMarkdown } from '../../../../text/html-to-markdown.ts'
import { labelIn } from '../../../../text/label-line.ts'
import { isSiteName } from '../../titles.ts'
import { str } from '../fields.ts'
import type { FormatContext } from '../format.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { addUnknown } from '../shared/unknown.ts'
import { separateSteps } from '../transcript/exporters.ts'
import { readTranscript, serviceIn } from '../transcript/markdown.ts'
import { nameService } from '../transcript/stored-ids.ts'
import { type Reader, readChatgpt } from './sites.ts'
import { MAX_DEPTH, splitVisible } from './visible.ts'

type Attributes = Readonly<Record<string, string>>
/** `either`: the site marks messages but not their speakers, who then alternate. */
type Marker = (tag: string, attributes: Attributes) => Role | 'either' | undefined

const siteMarker: Marker = (tag, attributes) => {
  const marks = `${tag} ${attributes['data-testid'] ?? ''} ${attributes['class'] ?? ''}`.split(/\s+/)
  const has = (...names: string[]): boolean => names.some((name) => marks.includes(name))
  const role = attributes['data-message-author-role'] ?? attributes['data-content-search-unit-key']?.split(':').at(-1)
  if (role === 'user' || has('user-query', 'user-message')) return 'user'
  if (role === 'assistant' || has('message-content', 'assistant-message', 'font-claude-response', 'font-claude-message'))
    return 'assistant'
  return has('ds-message', 'message-bubble') ? 'either' : undefined
}

/** Marks that only ChatGPT, Claude, Gemini and DeepSeek use. Other sites share the rest, and put their own labels inside a turn. */
const isKnownSite = (tag: string, attributes: Attributes): boolean =>
  tag === 'user-query' ||
  attributes['data-content-search-unit-key'] !== undefined ||
  /^conversation-turn-/.test(attributes['data-testid'] ?? '') ||
  /(?:^|\s)(?:font-claude-|ds-message(?!\S))/.test(attributes['class'] ?? '')

/** An exporter's own page names the role in a class or an attribute, such as `class="turn user"`. */
const roleMarker: Marker = (_, attributes) => {
  const named = ['data-role', 'data-author', 'data-sender', 'data-turn'].map((name) => attributes[name] ?? '').join(' ')
  const marks = `${named} ${/message|msg|turn|bubble|chat/i.test(attributes['class'] ?? '') ? attributes['class'] : ''}`
  if (/(?:^|[\s_-])(?:user|human)(?![a-z])/i.test(marks)) return 'user'
  return /(?:^|[\s_-])(?:assistant|ai|bot|model|claude|chatgpt|gemini)(?![a-z])/i.test(marks) ? 'assistant' : undefined
}

interface Page {
  turns: { role: Role; html: string; isReasoning: boolean }[]
  title: string
  /** The places for turns. ChatGPT empties those that are scrolled out of view. */
  places: number
  /** The same for a page that has one place for a prompt and its answer. */
  exchanges: number
  isKnown: boolean
}

function scan(html: string, markerOf: Marker): Page {
  const turns: Page['turns'] = []
  let open: { role: Role; depth: number; start: number } | undefined
  let [depth, places, exchanges, title, inTitle] = [0, 0, 0, '', false]
  // Gemini marks its unfolded thinking like an answer, inside `model-thoughts`.
  let isReasoning = false
  let isKnown = false
  const parser = new Parser({
    onopentag(tag, attributes) {
      if (++depth > MAX_DEPTH) parser.pause()
      if (tag === 'model-thoughts' && !open) isReasoning = true
      inTitle = tag === 'title' && title === ''
      if (attributes['data-testid']?.startsWith('conversation-turn-')) places++
      if (attributes['data-turn-key'] !== undefined) exchanges++
      isKnown ||= markerOf === siteMarker && isKnownSite(tag, attributes)
      const speaker = open ? undefined : markerOf(tag, attributes)
      const next = turns.at(-1)?.role === 'user' ? 'assistant' : 'user'
      if (speaker) open = { role: speaker === 'either' ? next : speaker, depth, start: parser.endIndex + 1 }
    },
    ontext(text) {
      if (inTitle) title += text
    },
    onclosetag(tag) {
      if (tag === 'model-thoughts') isReasoning = false
      inTitle = false
      if (open?.depth !== depth--) return
      if (open) turns.push({ role: open.role, html: html.slice(open.start, parser.startIndex), isReasoning })
      open = undefined
    },
  })
  parser.end(html)
  return { turns, title: title.trim().slice(0, 200), places: depth > MAX_DEPTH ? Infinity : places, exchanges, isKnown }
}

const hasBothSides = ({ turns }: Page): boolean => ['user', 'assistant'].every((side) => turns.some(({ role }) => role === side))

/** The turns by a chat site's marks, or else by marks that name both roles. */
export function pageOf(html: string): Page {
  const page = scan(html, siteMarker)
  if (hasBothSides(page)) return page
  const other = scan(html, roleMarker)
  return hasBothSides(other) ? other : page
}

/** The label that a page shows at the top of a turn. */
const ownLabel =
  /^(?:#+ |\*\*)?(?:\p{Extended_Pictographic}\S* )?(?:You|User|Human|Assistant|ChatGPT|Claude|Gemini|AI)(?: said)?[:*]{0,3} *\n+/u

/** Hidden text of this length in an answer is its folded reasoning or steps. Less is a label. */
const MIN_STEP_LENGTH = 100

/** Sets apart what the page hides in a message, or has on a button. */
function keepVisible(message: Message, html: string): void {
  const { visible, apart } = splitVisible(html)
  const texts = apart.map((one) => htmlToMarkdown(one).trim()).filter(Boolean)
  if (texts.length === 0) return
  const text = htmlToMarkdown(visible).trim()
  // A long prompt may be one button, which unfolds it.
  if (message.role === 'user' && !text) return
  const isStep = (one: string): boolean => message.role === 'assistant' && (!text || one.length >= MIN_STEP_LENGTH)
  message.parts = texts.filter(isStep).map((step) => ({ type: 'reasoning', text: step }))
  if (text) message.parts.push({ type: 'text', text })
  const around = texts.filter((one) => !isStep(one)).join('\n')
  if (around) message.extra = { ...message.extra, around }
}

/** Reads a page whose turns have labels but no marks. Its ids come from all its text, and its words from what it shows. */
async function readLabelled(html: string, text: string, context: FormatContext): Promise<Conversation | undefined> {
  const conversation = await readTranscript(text, context)
  if (!conversation) return undefined
  addUnknown(conversation, { guessedLayout: conversation.messages.length })
  // The labels are often for screen readers only.
  const { visible, apart } = splitVisible(html, (element) => labelIn(htmlToMarkdown(element).trim())?.isPlain === true)
  const around = apart
    .map((one) => htmlToMarkdown(one).trim())
    .filter(Boolean)
    .join('\n')
  if (!around) return conversation
  const { messages } = conversation
  const shown = (await readTranscript(htmlToMarkdown(visible).trim(), context))?.messages
  if (shown?.length !== messages.length) addUnknown(conversation, { unclearReasoning: 1 })
  else
    for (const [at, message] of messages.entries()) {
      message.parts = shown[at]?.parts ?? message.parts
      if (at === 0) message.extra = { ...message.extra, around: `${str(message.extra?.['around']) ?? ''}\n${around}`.trim() }
    }
  return conversation
}

/** `shared`: the page was saved or fetched, and is not the extension's last resort on an open page. */
export const readPage: Reader = async ({ replies, url, title, shared }, context) => {
  const [html = ''] = replies
  const embedded = await readChatgpt({ site: 'chatgpt', replies, shared: true }, context)
  if (embedded) return embedded
  const page = pageOf(html)
  const turns = page.turns.map((turn) => ({ ...turn, text: htmlToMarkdown(turn.html).trim() }))
  const sourceText = htmlToMarkdown(html).trim()
  if (turns.length === 0 && shared) {
    const labelled = await readLabelled(html, sourceText, context)
    return labelled && { conversation: labelled, incomplete: false, sourceText }
  }
  if (turns.length === 0) turns.push({ role: 'user', html: '', text: sourceText, isReasoning: false })
  const filled = turns.filter(({ text }) => text !== '')
  const messages = filled.map(({ role, text }) => buildMessage(role, [{ type: 'text', text }]))
  const conversation = linearConversation('transcript', messages, {
    // A site's front page shows a different conversation each time.
    key: url && URL.parse(url)?.pathname !== '/' ? `page:${url}` : undefined,
    title: [title, page.title].find((one) => one && !isSiteName(one)),
    extra: url ? { url } : undefined,
  })
  if (!conversation) return undefined
  // The kind changes after the ids are made, so that a stored copy is repaired in place.
  for (const [at, message] of messages.entries())
    if (filled[at]?.isReasoning) message.parts = [{ type: 'reasoning', text: filled[at].text }]
    else keepVisible(message, filled[at]?.html ?? '')
  for (const part of messages.flatMap(({ parts }) => parts)) if (part.type === 'text') part.text = part.text.replace(ownLabel, '')
  separateSteps(conversation)
  if (!page.isKnown) addUnknown(conversation, { guessedLayout: messages.length })
  await nameService(
    conversation,
    serviceIn(url ?? /<(?:!-- saved from|link[^<>]{0,40}canonical)[^<>]{0,300}/.exec(html)?.[0] ?? ''),
    context,
  )
  const hasGap =
    messages[0]?.role !== 'user' ||
    messages.length < Math.max(page.places, turns.length) ||
    messages.filter(({ role }) => role === 'user').length < page.exchanges
  return { conversation, incomplete: !shared || hasGap, ...(shared && { sourceText }) }
}
