/** Links a session that `vivim continue` started to its source. */
import type { Conversation } from '../../contract/content.ts'
import { sourceIn } from '../../contract/library/continuation.ts'

/** A program may put its own preamble first. */
const SEARCHED_MESSAGES = 8

/** A notice that stands alone is folded, which keeps it out of titles and shares. */
export function linkContinuation(conversation: Conversation): void {
  for (const message of conversation.messages.slice(0, SEARCHED_MESSAGES)) {
    const [part] = message.parts
    if (message.role !== 'user' || part?.type !== 'text') continue
    const source = sourceIn(part.text)
    if (!source) continue
    conversation.extra = { ...conversation.extra, continuedFrom: source }
    if (message.parts.length === 1 && part.text.trim().split('\n').length === 2) message.folded = true
    return
  }
}
