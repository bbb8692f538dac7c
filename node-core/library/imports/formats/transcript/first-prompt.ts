/** Looks for the first prompt in the lines before a transcript that seems to begin with an answer. */
import type { Conversation } from '../../../../contract/content.ts'
import { labelIn } from '../../../../text/label-line.ts'
import type { Speakers } from '../../../../text/speaker-labels.ts'
import { buildMessage } from '../shared/linear.ts'
import { addUnknown } from '../shared/unknown.ts'
import { withoutControls } from './copied.ts'
import { messageOf, turnAt } from './turns.ts'

/** A title, a rule or a field of a header. */
const headerLine =
  /^\s*(?:# |<!--|[-*_=]{3,}\s*$)|^\W{0,6}(?:title|date|time|created|updated|started|exported|saved|generated|model|source|from|url|link|tags|\w* ?id|participants|messages|author)\b/i

/** Adds a first prompt without changing the ids of the other messages. */
function prepend({ messages }: Conversation, parts: Conversation['messages'][number]['parts']): void {
  const [first] = messages
  if (!first) return
  first.parent = `${first.id}-prompt`
  messages.unshift(buildMessage('user', parts, { id: first.parent }))
}

/** Changes the conversation in place. Text that may be a prompt is set aside, and the report says that the layout was guessed. */
export function addFirstPrompt(conversation: Conversation, before: readonly string[], { user, assistant }: Speakers): void {
  const [first] = conversation.messages
  const preamble = before.join('\n').trim()
  if (first?.role !== 'assistant' || !preamble) return
  // Text that was selected from inside the first prompt lacks that prompt's label for screen readers.
  if (assistant.isSpoken) {
    prepend(conversation, [{ type: 'text', text: withoutControls(preamble) }])
    return
  }
  const labels = before.flatMap((line, at) => {
    const label = headerLine.test(line) ? undefined : labelIn(line)
    return label && label.shape !== '' && (label.role ?? 'user') === 'user' && (label.role || label.shape === user.shape)
      ? { label, at }
      : []
  })
  const found = labels.find(({ label }) => label.role) ?? labels[0]
  const prompt = found && messageOf(turnAt(before, { ...found, role: 'user', hasPreview: false }))
  const hasWords = prompt?.parts.some((part) => part.type === 'text' && part.text !== '')
  if (prompt && hasWords) prepend(conversation, prompt.parts)
  else if (before.some((line) => /\p{L}/u.test(line) && !headerLine.test(line) && !/^#+ /.test(line)))
    first.extra = { ...first.extra, around: [preamble, first.extra?.['around'] ?? []].flat() }
  else return
  if (!hasWords || !found?.label.role) addUnknown(conversation, { guessedLayout: 1 })
}
