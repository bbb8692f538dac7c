/** Notices signs that a conversation of any format is not stored as the person saw it. */
import type { Conversation, Message } from '../../contract/content.ts'
import { proseMatches } from './formats/shared/markdown-lines.ts'
import { addUnknown } from './formats/shared/unknown.ts'
import { hasUnclearSpeaker } from './formats/speakers.ts'

const unknownMarkup = new RegExp(
  [
    // A marker of ChatGPT that is neither shown nor known to hold no words.
    String.raw`\ue200(?!(?:\w*cite|\w*entity|entity_metadata|url|link|link_title|video|\w*navlist|i|image_group)[\ue201\ue202]|genui\ue202\{\s?"chart)`,
    // A tag that is not HTML: it has a capital, a hyphen or a namespace, or a script as a value.
    String.raw`<(?!grok:render )(?:[A-Z][a-z]\w{0,40}|[a-z]{1,20}[-:_A-Z][\w-]{1,40})(?: [\w-]{1,40}=["{]| ?/>)`,
    String.raw`</[A-Z][a-z]\w{0,40}>|<[a-z]{1,20} [\w-]{1,40}=\{`,
    String.raw`\{(?:@body|#each|#if) |:::[a-z]{1,30}\{|\[(?:citation|reference|cite): ?\d`,
  ].join('|'),
)

const isShown = ({ hidden, folded }: Message): boolean => !hidden && !folded
const isPrompt = (message: Message): boolean => message.role === 'user' && isShown(message)
const isAnswer = (message: Message): boolean =>
  message.role === 'assistant' && isShown(message) && message.parts.some(({ type }) => type === 'text' || type === 'artifact')

/** Counts the visible prompts whose only answers are on other branches. */
function countAnswersOffBranch({ messages }: Conversation, path: readonly Message[]): number {
  if (path.length === messages.length) return 0
  const unanswered = new Set<Message | undefined>()
  let prompt: Message | undefined
  for (const message of path)
    if (isPrompt(message)) {
      prompt = message
      unanswered.add(prompt)
    } else if (isAnswer(message)) unanswered.delete(prompt)
  if (unanswered.size === 0) return 0
  // Importers list parents first.
  const prompts = new Map<string | null, Message | undefined>()
  for (const message of messages) prompts.set(message.id, message.role === 'user' ? message : prompts.get(message.parent))
  return messages.filter((message) => isAnswer(message) && unanswered.delete(prompts.get(message.id))).length
}

export function noteDoubts(conversation: Conversation, path: readonly Message[]): void {
  const marked = path.filter(
    (message) =>
      isAnswer(message) && message.parts.some((part) => part.type === 'text' && proseMatches(part.text, unknownMarkup)),
  )
  addUnknown(conversation, {
    unclearReasoning: path.filter(hasUnclearSpeaker).length,
    unknownMarkup: marked.length,
    answersOffBranch: countAnswersOffBranch(conversation, path),
  })
}
