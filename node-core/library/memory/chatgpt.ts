/** ChatGPT's custom instructions. They are read from the chats each time, because a copy would outlive the chats' deletion. */
import { z } from 'zod'
import type { MemoryText } from '../../contract/api/library/memory.ts'
import { sources } from '../../contract/content.ts'
import { type AccountRef, type Library, rowsAt, states, type VisibleConversation } from '../conversations/index.ts'

/** A chat in a project or with a GPT lacks the instructions, so the newest chat may not have them. */
const CHATS_SEARCHED = 50
/** The instructions precede the first prompt, so only a chat's first messages are searched. */
const MESSAGES_SEARCHED = 5

const selectNewest = `SELECT id FROM conversation
  WHERE account = ? AND state = ${states.shown} AND document = 0 AND source = ${sources.indexOf('chatgpt')}
  ORDER BY created DESC, id DESC LIMIT ${CHATS_SEARCHED}`

const instructions = z.object({
  content: z.object({ content_type: z.literal('user_editable_context') }),
  metadata: z.object({ user_context_message_data: z.record(z.string(), z.unknown()).nullish() }).optional(),
})

/** Empty if the chat has none. */
export async function instructionsIn(library: Library, shown: VisibleConversation): Promise<MemoryText[]> {
  const tree = await library.indexed(shown)
  const path = tree.index.path()
  const entries = path.slice(0, Math.min(MESSAGES_SEARCHED, path.length)).filter(({ role, folded }) => role === 'user' && folded)
  for (const { extra, parts } of await library.messages(tree, entries)) {
    const { data } = instructions.safeParse(extra)
    if (!data) continue
    // The metadata has what the user typed, without the words that ChatGPT puts around it.
    const typed = Object.values(data.metadata?.user_context_message_data ?? {}).filter((one) => typeof one === 'string')
    const texts = typed.some(Boolean) ? typed : parts.flatMap((part) => (part.type === 'text' ? part.text : []))
    return texts.filter(Boolean).map((text) => ({ text }))
  }
  return []
}

export async function newestChats(library: Library, account: AccountRef): Promise<VisibleConversation[]> {
  const locals = (await library.reader.all<{ id: number }>(selectNewest, [account.id])).map(({ id }) => id)
  return (await rowsAt(library.reader, account.id, locals))
    .sort((a, b) => b.created - a.created || b.id - a.id)
    .flatMap((row) => library.shownOf(account, row) ?? [])
}
