/** A link that is no chat, as a share sheet gives it. It becomes a snippet, and is never fetched. */
import { hash } from 'node:crypto'
import type { Conversation } from '../../../../contract/content.ts'
import { snippet } from '../../../../contract/library/snippet.ts'
import { titleFromText } from '../../../../contract/library/title.ts'

const MAX_LENGTH = 4096

/** Undefined unless the text is one link, after at most one line of title. */
export function bookmarkIn(text: string): Conversation | undefined {
  const [, words = '', link] = (text.length <= MAX_LENGTH && /^(?:([^\n]{1,300}?)\s+)?(https?:\/\/\S+)$/i.exec(text.trim())) || []
  if (!link || !URL.canParse(link) || words.includes('://')) return undefined
  const title = titleFromText(words || link.replace(/^https?:\/\/(?:www\.)?|\/$/gi, ''))
  const parts = [{ type: 'text' as const, text: words ? `${words}\n\n${link}` : link }]
  return {
    source: snippet.source,
    key: `link-${hash('sha256', link).slice(0, 32)}`,
    ...(title && { title }),
    messages: [{ id: snippet.message, parent: null, role: 'user', parts }],
  }
}
