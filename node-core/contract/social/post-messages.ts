/** A post as the messages of a conversation in the library. */
import type { Message, Part } from '../content.ts'
import { documentKind } from '../library/document-language.ts'
import type { PostContent, PostUnit } from './post.ts'
import { isMadeFile } from './post-facts.ts'

/** Only closing square brackets are escaped. That prevents a link, whereas `\[` would begin a formula. */
export const escapeMarkdown = (text: string): string => text.replace(/[\\`*_\]<>$~|]/g, '\\$&')

/** The first message holds the texts of `credits`, and the attachments that belong to no unit. */
export function messagesOf(
  content: PostContent,
  files: Part[],
  credits: readonly (string | undefined)[],
): { messages: Message[]; current: string } {
  const { units, model: usualModel } = content
  const attachments = files.map(
    (file, n): Part =>
      file.type !== 'attachment'
        ? file
        : isMadeFile(content, n)
          ? { ...file, origin: 'made', author: 'model' }
          : { ...file, origin: 'uploaded' },
  )
  const credit = credits.flatMap((text): Part[] => (text ? [{ type: 'text', text }] : []))
  const loose = attachments.filter((_, n) => !units.some(({ attachment }) => attachment === n))
  let current: Message = { id: 'source', parent: null, role: 'user', parts: [...credit, ...loose] }
  const messages = [current]
  const branches: Message[] = []
  for (const [n, unit] of units.entries()) {
    if (unit.step) {
      if (!units[n - 1]?.step) branches.push(...branchOf(units[n - 1], current.id, n))
      branches.at(-1)?.parts.push(partOf(unit, n))
      continue
    }
    if (n === 0 || unit.first || unit.role !== current.role) {
      const model = unit.role === 'assistant' && (unit.model ?? usualModel)
      current = { id: `m${n}`, parent: current.id, role: unit.role, parts: [], ...(model && { model }) }
      messages.push(current)
    }
    current.parts.push(attachments[unit.attachment ?? -1] ?? partOf(unit, n))
  }
  return { messages: [...messages, ...branches], current: current.id }
}

/** A sub-agent's prompt and an empty message for its steps, folded below its call as in an imported session. */
function branchOf(call: PostUnit | undefined, parent: string, index: number): Message[] {
  const id = `${parent}/${index}`
  return [
    { id, parent, role: 'user', folded: true, parts: [{ type: 'text', text: promptOf(call?.text ?? '') }] },
    { id: `${id}/steps`, parent: id, role: 'assistant', folded: true, parts: [] },
  ]
}

function promptOf(input: string): string {
  try {
    const { prompt, message, objective } = JSON.parse(input)
    return [prompt, message, objective].find((value) => typeof value === 'string') ?? input
  } catch {
    return input
  }
}

function partOf({ kind, text, code, language = '', name = '', title, call, error, doubt }: PostUnit, index: number): Part {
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
      return {
        type: 'artifact',
        id: name || `a${index}`,
        kind: documentKind(language),
        ...(title && { title }),
        ...(language && { language }),
        text,
        ...(doubt && { doubt }),
      }
    default:
      return { type: 'text', text }
  }
}

/** Names the author in a saved copy. It leaves out the handle's host, because a share of the copy would redact a whole address. */
export const creditLine = ({ name, handle }: { name: string; handle: string }): string =>
  escapeMarkdown(`Shared by ${name} (@${handle.split('@')[0]})`.replace(/\s+/g, ' '))
