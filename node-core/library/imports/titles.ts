/** Names conversations whose source gives no title. */
import type { Conversation, Message } from '../../contract/content.ts'
import { titleFromText } from '../../contract/library/title.ts'
import { withoutInjected } from '../../text/injected.ts'
import { arr, objects, str } from './formats/fields.ts'
import { activePath } from './rules.ts'

/** Blocks in unlisted tags before a prompt. They stay in the message, but make poor titles. */
const leadingBlock = /\s*<([a-z]+[-_][\w-]+)[^<>]{0,200}>[\s\S]*?<\/\1>/gy
const command = /^\s*\/[\w:-]+(?:\s+|$)/

/**
 * The user's first own words. A `stored` title wins, since it may come from an index file that this import lacks, unless it
 * is injected text, a later prompt or the summary of another Claude Code session.
 */
export function fallbackTitle(conversation: Conversation, stored: string | undefined): string | undefined {
  const { messages, extra } = conversation
  const shown = messages.filter(({ hidden }) => !hidden)
  // A prompt that was taken back must not name a share.
  const title = firstWords(activePath(conversation).filter(({ hidden }) => !hidden)) ?? firstWords(shown)
  if (!stored || stored === title) return title
  return objects(extra?.['titles']).some((line) => line['summary'] === stored) ||
    isInjected(stored, shown) ||
    isPrompt(stored, shown)
    ? (title ?? stored)
    : stored
}

function firstWords(messages: readonly Message[]): string | undefined {
  let firstCommand: string | undefined
  for (const [at, { role, folded, parts }] of messages.entries()) {
    if (role !== 'user' || folded) continue
    for (const part of parts) {
      if (part.type !== 'text' || part.text === 'Warmup') continue
      const typed = withoutInjected(part.text)
      // A prompt may be written wholly in tags.
      const own = typed.replace(leadingBlock, '').trim() || typed.replace(/<\/?[\w-]+[^<>]{0,200}>/g, '')
      const name = command.exec(own)?.[0].trim()
      // A command without an answer, such as `/clear` or `/model opus`, only changed a setting.
      const answered = !name || messages.slice(at + 1, at + 5).find((next) => !next.folded)?.role === 'assistant'
      const title = titleFromText(own.replace(command, '')) ?? name
      if (title && answered) return title
      firstCommand ??= name
    }
  }
  return firstCommand
}

const isPrompt = (title: string, messages: readonly Message[]): boolean =>
  messages.some(
    ({ role, parts }) =>
      role === 'user' && parts.some((part) => part.type === 'text' && titleFromText(part.text.replace(command, '')) === title),
  )

/** Whether the title is a tag, or the start of a line that a program wrote before the first answer. */
function isInjected(title: string, messages: readonly Message[]): boolean {
  if (/^<[\w-]+[ >]/.test(title)) return true
  const start = title.replace(/…$/, '')
  for (const { role, parts, extra } of messages) {
    if (role === 'assistant') break
    const texts = role === 'user' ? (arr(extra?.['injected']) ?? []) : parts.map((part) => ('text' in part ? part.text : ''))
    if (
      texts.some((text) =>
        str(text)
          ?.split('\n')
          .some((line) => line.replace(/^[#\s]+/, '').startsWith(start)),
      )
    )
      return true
  }
  return false
}
