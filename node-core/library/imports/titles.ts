/** Names conversations whose source gives no title. */
import type { Conversation, Message } from '../../contract/content.ts'
import { titleFromText } from '../../contract/library/title.ts'
import { isFromPrompt, titleFromPrompts } from '../conversations/index.ts'
import { arr, objects, str } from './formats/fields.ts'
import { activePath } from './rules.ts'

const command = /^\s*\/[\w:-]+(?:\s+|$)/

/** Whether a page's title names only its site. Gemini puts a direction mark before it. */
export const isSiteName = (title: string): boolean => /^\p{Cf}?(?:(?:Google )?Gemini|ChatGPT|Claude|DeepSeek|Grok)$/u.test(title)

/**
 * A title from the user's own words. A `stored` title wins, since it may come from an index file that this import lacks, unless it
 * is a site's name, injected text, a later prompt or the summary of another Claude Code session.
 */
export function fallbackTitle(conversation: Conversation, stored: string | undefined): string | undefined {
  const { messages, extra } = conversation
  const shown = messages.filter(({ hidden }) => !hidden)
  // A prompt that was taken back must not name a share.
  const title = titleFromPrompts(activePath(conversation).filter(({ hidden }) => !hidden)) ?? titleFromPrompts(shown)
  if (!stored || stored === title) return title
  return objects(extra?.['titles']).some((line) => line['summary'] === stored) ||
    isSiteName(stored) ||
    isInjected(stored, shown) ||
    isPrompt(stored, shown) ||
    isFromPrompt(stored, shown)
    ? (title ?? stored)
    : stored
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
