/** A question or an update that Codex sends while it works has an event, but no item in the model's history. */
import type { JsonObject } from '../../../../contract/content.ts'
import { arr, obj, objects, str, text } from '../fields.ts'

/** The text of such an event, with the questions and choices that the text lacks. */
export function asyncMessageIn(event: JsonObject): string | undefined {
  const message = event['type'] === 'item_completed' ? obj(event['item']) : event
  if (message?.['delivery'] !== 'async' || !/^(?:AgentMessage|agent_message)$/.test(str(message['type']) ?? '')) return undefined
  const written =
    text(message['message']) ??
    objects(message['content'])
      .map((piece) => str(piece['text']) ?? '')
      .join('')
  const isNew = (line: string | undefined): line is string => Boolean(line) && !written.includes(line ?? '')
  const asked = objects(message['questions']).flatMap(({ title, options }) => [
    ...[text(title)].filter(isNew),
    (arr(options) ?? [])
      .map(text)
      .filter(isNew)
      .map((option) => `- ${option}`)
      .join('\n'),
  ])
  return [written.trim(), ...asked].filter(Boolean).join('\n\n') || undefined
}
