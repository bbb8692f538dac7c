/** Removes credentials from whole messages. Their parts keep their number and order. */
import type { Json, Part } from '../../contract/content.ts'
import type { Step } from '../../text/tools/step-types.ts'
import { bareSecretsIn, type Messages } from './bare-secrets.ts'
import { removeCredentials } from './credentials.ts'

/** A tool's input is read as JSON, because a field's name often tells that its value is secret. */
const inputText = (input: Json): string => (typeof input === 'string' ? input : JSON.stringify(input, null, 2))

/** Steps repeat a call's input and its result unchecked. An assistant gets only their commands and the paths that they changed. */
const textsOfStep = (step: Step): string[] =>
  step.kind === 'shell' ? [step.command] : step.kind === 'edit' ? step.changes.map(({ path }) => path) : []

function stepsWith(steps: readonly Step[], texts: readonly string[]): Step[] {
  const left = [...texts]
  return steps.map((step) => {
    const own = left.splice(0, textsOfStep(step).length)
    if (step.kind === 'shell') return { kind: 'shell', command: own.join('') }
    return step.kind === 'edit' ? { kind: 'edit', changes: own.map((path) => ({ path, lines: [] })) } : { kind: 'other' }
  })
}

/** The texts of a part that an assistant can get. */
export function textsOfPart(part: Part): string[] {
  switch (part.type) {
    case 'tool-call':
      return [...(part.steps ?? []).flatMap(textsOfStep), inputText(part.input)]
    case 'attachment':
      return [part.name, part.text ?? '']
    case 'unknown':
      return []
    default:
      return [part.text]
  }
}

function withTexts({ steps, ...part }: Part, texts: readonly string[]): Part {
  const [first = '', last = ''] = [texts[0], texts.at(-1)]
  switch (part.type) {
    case 'tool-call':
      return {
        ...part,
        input: typeof part.input === 'string' ? last : JSON.parse(last),
        ...(steps && { steps: stepsWith(steps, texts) }),
      }
    case 'attachment':
      return { ...part, name: first, text: last }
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
      return !part.steps && texts.every((text, index) => text === old[index]) ? part : withTexts(part, texts)
    }),
  }))
}
