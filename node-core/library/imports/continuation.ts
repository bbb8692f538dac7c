/** Links a session that `vivim continue` started to its source, and restores what it had quoted to tool content. */
import type { Conversation, Message, Part } from '../../contract/content.ts'
import { quotedHeadings, sourceIn } from '../../contract/library/continuation.ts'
import { findInjected } from '../../text/injected.ts'

/** A program may put its own preamble first. */
const SEARCHED_MESSAGES = 8

/** The part that a quotation stands for, if it was not written by the person or the model. */
function quotedPart(block: string): Part | undefined {
  if (!block.startsWith('>')) return undefined
  const text = block.replace(/^> ?/gm, '').trim()
  const [heading = '', ...lines] = text.split('\n')
  const body = lines.join('\n')
  if (heading.startsWith(quotedHeadings.call))
    return { type: 'tool-call', name: heading.slice(quotedHeadings.call.length).trim() || 'tool', input: body }
  if (heading.startsWith(quotedHeadings.result)) return { type: 'tool-result', text: body }
  const [injected] = findInjected(text.replaceAll('‹', '<'))
  if (injected?.start === 0 && injected.kind === 'output') return { type: 'tool-result', text }
  // A share treats an unknown part of a prompt as system content.
  const isContext = heading.startsWith(quotedHeadings.system) || (injected?.start === 0 && injected.kind === 'context')
  return isContext ? { type: 'unknown', kind: 'earlier-context', raw: text } : undefined
}

/** Splits text into runs of quoted lines and runs of other lines. */
function blocksOf(text: string): string[] {
  const blocks: string[] = []
  let quoting: boolean | undefined
  for (const line of text.split(/(?<=\n)/)) {
    if (line.startsWith('>') === quoting) blocks[blocks.length - 1] += line
    else blocks.push(line)
    quoting = line.startsWith('>')
  }
  return blocks
}

/** Each quotation was one unit and becomes one part, so notes and tags stay on their units. */
function restoreQuoted(message: Message): void {
  message.parts = message.parts.flatMap((part) => {
    if (part.type !== 'text' || !part.text.includes('> ')) return part
    const parts: Part[] = []
    let own = ''
    const flush = (): void => {
      if (own.trim()) parts.push({ type: 'text', text: own.replace(/^\n+/, '').trimEnd() })
      own = ''
    }
    for (const block of blocksOf(part.text)) {
      const quoted = quotedPart(block)
      if (quoted) {
        flush()
        parts.push(quoted)
      } else own += block
    }
    if (parts.length === 0) return part
    flush()
    return parts
  })
}

/** A notice that stands alone is folded, which keeps it out of titles and shares. */
export function linkContinuation(conversation: Conversation): void {
  for (const message of conversation.messages.slice(0, SEARCHED_MESSAGES)) {
    const [part] = message.parts
    if (message.role !== 'user' || part?.type !== 'text') continue
    const source = sourceIn(part.text)
    if (!source) continue
    conversation.extra = { ...conversation.extra, continuedFrom: source }
    if (message.parts.length === 1 && part.text.trim().split('\n').length === 2) message.folded = true
    for (const later of conversation.messages) restoreQuoted(later)
    return
  }
}
