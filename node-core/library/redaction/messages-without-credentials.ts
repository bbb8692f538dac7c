/** Removes credentials from whole messages. Their parts keep their number and order. */
import type { Json, Part } from '../../contract/content.ts'
import { bareSecretsIn, type Messages } from './bare-secrets.ts'
import { removeCredentials } from './credentials.ts'

/** A tool's input is read as JSON, because a field's name often tells that its value is secret. */
const inputText = (input: Json): string => (typeof input === 'string' ? input : JSON.stringify(input, null, 2))

/** The texts of a part that an assistant can get. */
export function textsOfPart(part: Part): string[] {
  switch (part.type) {
    case 'tool-call':
      return [inputText(part.input)]
    case 'attachment':
      return [part.name, part.text ?? '']
    case 'unknown':
      return []
    default:
      return [part.text]
  }
}

function withTexts(part: Part, [first = '', second = '']: readonly string[]): Part {
  switch (part.type) {
    case 'tool-call':
      return { ...part, input: typeof part.input === 'string' ? first : JSON.parse(first) }
    case 'attachment':
      return { ...part, name: first, text: second }
    case 'unknown':
      return part
    default:
      return { ...part, text: first }
  }
}

/** The messages are read together, so a password also goes where it recurs without its label. */
export async function messagesWithoutCredentials<Message extends Messages[number]>(
  messages: readonly Message[],
): Promise<Message[]> {
  const before = messages.map(({ parts }) => parts.map(textsOfPart))
  const after = await removeCredentials(before.flat(2), bareSecretsIn(messages))
  let next = 0
  return messages.map((message, at) => ({
    ...message,
    parts: message.parts.map((part, n) => {
      const old = before[at]?.[n] ?? []
      const texts = after.slice(next, next + old.length)
      next += old.length
      return texts.every((text, index) => text === old[index]) ? part : withTexts(part, texts)
    }),
  }))
}
