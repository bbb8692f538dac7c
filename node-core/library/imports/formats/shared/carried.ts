/** Finds the answer inside a tool call of any program: questions with choices, and a plan that awaits approval. */
import type { Conversation, Json, JsonObject, Part } from '../../../../contract/content.ts'
import { arr, obj, objects, text } from '../fields.ts'
import { parsedJson } from '../message-builders.ts'

/** A question's choices as a list. Empty if it has none. */
export const choicesOf = (question: JsonObject): string =>
  (arr(question['options'] ?? question['choices']) ?? [])
    .map((one) => text(one) ?? [text(obj(one)?.['label']), text(obj(one)?.['description'])].filter(Boolean).join(': '))
    .filter(Boolean)
    .map((choice) => `- ${choice}`)
    .join('\n')

function questionsIn(input: Json): string {
  const questions = objects(parsedJson(obj(input)?.['questions']) ?? [input]).filter((one) => text(one['question']))
  if (!questions.some(choicesOf)) return ''
  return questions.map((one) => `${one['question']}\n\n${choicesOf(one)}`.trim()).join('\n\n')
}

/** Adds the document after its call, in place. `hasReplies`: the program's questions are messages of their own. */
export function showCarried({ messages }: Conversation, hasReplies: boolean): void {
  for (const message of messages) {
    if (message.role !== 'assistant' || message.folded || !message.parts.some(({ type }) => type === 'tool-call')) continue
    message.parts = message.parts.flatMap((part): Part | Part[] => {
      if (part.type !== 'tool-call') return part
      const document = { type: 'artifact', id: part.id ?? part.name, kind: 'text/markdown' } as const
      const plan = /^exit_?plan_?mode$/i.test(part.name) ? text(obj(part.input)?.['plan']) : undefined
      if (plan) return [part, { ...document, text: plan }]
      const questions = hasReplies ? '' : questionsIn(part.input)
      return questions ? { ...document, text: questions, raw: part.input } : part
    })
  }
}
