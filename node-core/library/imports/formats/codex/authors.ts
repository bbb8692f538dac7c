/** Reads who wrote a message from Codex's records. */
import type { Conversation, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { withoutInjected } from '../../../../text/injected.ts'
import { obj, objects, text } from '../fields.ts'
import { buildMessage } from '../shared/linear.ts'
import { attributeTo } from '../speakers.ts'
import { restoreCopy, startsTurn } from './copies.ts'

/** Codex's apps put sections of context before a prompt, and send an automation as one. */
const appContext = String.raw`# (?!AGENTS)|## My request|<in-app-browser-context|<ide_context|<heartbeat>\s*<automation_id>`
const aroundPrompt = new RegExp(`^(?:${appContext})`)
const instead = new RegExp(String.raw`^(?:${appContext}|<[a-z]+[-_]|<skill>\s*<name>[^<]*</name>\s*<path>)`)

/** Matches the start of the blocks that Codex itself sends as the person's input. */
export const codexAdds = (_: Message, prompt: string): RegExp => (withoutInjected(prompt) === '' ? instead : aroundPrompt)

const isPrompt = ({ role, folded, hidden }: Message): boolean => role === 'user' && !folded && !hidden
const firstText = ({ parts }: Message): string => parts.find((part) => part.type === 'text')?.text ?? ''

/** Whether the message follows a tool's result in the same turn, and Codex has not recorded it as a prompt. */
function continuesResult(message: Message, previous: Message | undefined): boolean {
  if (previous?.parts.at(-1)?.type !== 'tool-result') return false
  const isPrompted = (line: JsonObject): boolean => {
    const payload = obj(line['payload']) ?? {}
    return startsTurn(line) || payload['type'] === 'user_message' || obj(payload['item'])?.['type'] === 'UserMessage'
  }
  return ![previous, message].some(({ extra }) => objects(extra?.['lines']).some(isPrompted))
}

/** Earlier versions of Codex send the picture that the agent opened as the person's next message. */
function markPictures({ messages }: Conversation): void {
  let opened = 0
  for (const [at, message] of messages.entries()) {
    const { role, parts } = message
    const isPictures = role === 'user' && parts.length > 0 && parts.every(({ type }) => type === 'attachment')
    if (role === 'assistant') {
      const lastWords = parts.findLastIndex(({ type }) => type === 'text')
      const calls = parts.slice(lastWords + 1).filter((part) => part.type === 'tool-call' && part.name === 'view_image')
      opened = parts.some(({ type }) => type === 'attachment') ? 0 : calls.length + (lastWords < 0 ? opened : 0)
      if (parts.some((part) => part.type === 'attachment' && !part.author))
        message.parts = parts.map((part, index) => {
          const next = parts[index + 1]
          const isMade =
            part.type === 'attachment' &&
            (part.name.startsWith('ig_') || (next?.type === 'tool-call' && next.name === 'image_generation'))
          return isMade ? { ...part, author: 'model' } : part
        })
    } else if (isPictures && (opened > 0 || continuesResult(message, messages[at - 1]))) {
      attributeTo('tool', message)
      opened = Math.max(0, opened - 1)
    } else if (isPrompt(message)) opened = 0
  }
}

/** The subject of the person's request for a review, if the message is followed by the start of a review. */
function reviewAfter({ extra }: Pick<Message, 'extra'>): string | undefined {
  for (const line of objects(extra?.['lines'])) {
    const payload = obj(line['payload']) ?? {}
    const event = obj(payload['item']) ?? payload
    if (event['type'] === 'entered_review_mode' || event['type'] === 'EnteredReviewMode')
      return `/review ${text(event['user_facing_hint']) ?? ''}`.trim()
  }
  return undefined
}

/** The command that the person gave, if this is the text that Codex sent for it. */
function commandFor(message: Message, review: string | undefined): string | undefined {
  const sent = message.role === 'assistant' ? '' : firstText(message)
  if (/^\s*<user_action>[\s\S]{0,500}<action>review</.test(sent)) return review ?? '/review'
  const skill = /^\s*<skill>\s*<name>([^<]{1,200})</.exec(sent)?.[1]
  return skill ? `$${skill}` : undefined
}

/** Puts a review or a skill before its answer as a prompt, unless the turn has one. */
function addCommands(conversation: Conversation): void {
  let review = reviewAfter(conversation)
  let [isAsked, isReviewed] = [false, false]
  const main = conversation.messages.filter(({ id }) => !id.includes('/'))
  const prompts = new Map<Message, Message>()
  for (const [at, message] of main.entries()) {
    const next = main[at + 1]
    const isAnswer = message.role === 'assistant' && !message.folded
    const sent = commandFor(message, review)
    // A review can follow a prompt that got no answer, and Codex may report its steps before it ends.
    const isStart = review
      ? sent !== undefined || isAnswer
      : sent !== undefined && !isAsked && !(isReviewed && sent === '/review')
    const command = isStart && !isPrompt(message) && !(next && isPrompt(next) && !isAnswer) ? (sent ?? review) : undefined
    if (command || isPrompt(message)) isReviewed = review !== undefined
    if (command) {
      const prompt = buildMessage('user', [{ type: 'text', text: command }], { id: `${message.id}-command`, time: message.time })
      prompts.set(message, { ...prompt, parent: message.parent })
      message.parent = prompt.id
    }
    if (command || isPrompt(message)) [isAsked, review] = [true, undefined]
    if (isAnswer) isAsked = false
    review = reviewAfter(message) ?? review
  }
  if (prompts.size > 0)
    conversation.messages = conversation.messages.flatMap((message) => [prompts.get(message) ?? [], message].flat())
}

const isToolList = (part: Part): part is Extract<Part, { type: 'unknown' }> =>
  part.type === 'unknown' && part.kind === 'additional_tools'

/** The list of tools is a setting. Its message stays, hidden, because earlier releases stored it. */
function setToolListAside(message: Message): void {
  const tools = message.parts.filter(isToolList).map(({ raw }) => raw)
  if (tools.length === 0) return
  message.extra = { ...message.extra, tools }
  message.parts = message.parts.filter((part) => !isToolList(part))
  if (message.parts.length === 0) Object.assign(message, { role: 'system', folded: true, hidden: true })
}

/** Changes the conversation in place. Call it once the messages are linked. */
export function stateCodexAuthors(conversation: Conversation): void {
  for (const message of conversation.messages) setToolListAside(message)
  restoreCopy(conversation)
  markPictures(conversation)
  addCommands(conversation)
}
