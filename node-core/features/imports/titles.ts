/** Names conversations whose source gives no title. */
import type { Conversation } from '../../contract/content.ts'
import { titleFromText } from '../../contract/title.ts'
import { objects } from './formats/fields.ts'

/** Context that coding tools put before a prompt, in tags such as `<system-reminder>` and `<ide_selection>`. */
const injectedBlock = /\s*<([a-z]+[-_][\w-]+)[^<>]{0,200}>[\s\S]*?<\/\1>/gy
const generated = /^\s*(?:Caveat: The messages below|\[Request interrupted|This session is being continued|Warmup$|\/\w+\s*$)/
const promptStart = /<user_query>|## My request for Codex:|<command-args>(?!\s*<)/

/**
 * The user's first own words. A `stored` title wins, since it may come from an index file that this import lacks, unless it
 * is the summary of another Claude Code session.
 */
export function fallbackTitle({ messages, extra }: Conversation, stored: string | undefined): string | undefined {
  if (stored && !objects(extra?.['titles']).some((line) => line['summary'] === stored)) return stored
  for (const { role, hidden, folded, parts } of messages) {
    if (role !== 'user' || hidden || folded) continue
    for (const part of parts) {
      if (part.type !== 'text') continue
      const own =
        part.text.split(promptStart, 2)[1]?.split(/<\/(?:user_query|command-args)>/)[0] ?? part.text.replace(injectedBlock, '')
      const title = generated.test(own) ? undefined : titleFromText(own)
      if (title) return title
    }
  }
  return undefined
}
