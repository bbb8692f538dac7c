/** A post as the messages of a conversation in the library. */
import type { Message, Part } from './content.ts'
import type { PostContent, PostUnit } from './post.ts'

export const escapeMarkdown = (text: string): string => text.replace(/[\\`*_[\]<>$~|]/g, '\\$&')

/** The first message holds the texts of `credits`, and the attachments that belong to no unit. */
export function messagesOf(
  { units, model: usualModel }: PostContent,
  attachments: Part[],
  credits: readonly (string | undefined)[],
): Message[] {
  const credit = credits.flatMap((text): Part[] => (text ? [{ type: 'text', text }] : []))
  const loose = attachments.filter((_, n) => !units.some(({ attachment }) => attachment === n))
  let current: Message = { id: 'source', parent: null, role: 'user', parts: [...credit, ...loose] }
  const messages = [current]
  for (const [n, unit] of units.entries()) {
    if (n === 0 || unit.first || unit.role !== current.role) {
      const model = unit.role === 'assistant' && (unit.model ?? usualModel)
      current = { id: `m${n}`, parent: current.id, role: unit.role, parts: [], ...(model && { model }) }
      messages.push(current)
    }
    current.parts.push(attachments[unit.attachment ?? -1] ?? partOf(unit, n))
  }
  return messages
}

function partOf({ kind, text, code, language = '', name = '', title, call, error }: PostUnit, index: number): Part {
  switch (kind) {
    case 'code':
      return code === text ? { type: 'code', text, language } : { type: 'text', text }
    case 'reasoning':
      return { type: 'reasoning', text }
    case 'tool-call':
      return { type: 'tool-call', name, input: text, ...(call && { id: call }) }
    case 'tool-result':
      return { type: 'tool-result', name, text, ...(call && { id: call }), ...(error && { error }) }
    case 'artifact':
      return { type: 'artifact', id: `a${index}`, kind: 'text/plain', title: title ?? name, language, text }
    default:
      return { type: 'text', text }
  }
}
