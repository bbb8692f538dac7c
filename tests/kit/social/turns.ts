/** Chats of ChatGPT that a test gives as their messages' texts. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { testFolder } from '../cleanup.ts'
import { conversation, type Raw, raw } from '../exports/chatgpt.ts'
import { importFile } from './sessions.ts'

interface ChatOptions {
  id?: string
  title?: string
  /** The id of the chat that “Branch in new chat” made it from. */
  branchOf?: string
  /** For the export's file. Outside a test, pass `fileFolder()`. */
  folder?: string
}

/** Imports a chat in which the user and the assistant take turns. Returns its id, and those of its messages and units. */
export async function importTurns(
  node: Parameters<typeof importFile>[0],
  texts: readonly string[],
  { id = crypto.randomUUID(), title = 'A question', branchOf, folder = testFolder() }: ChatOptions = {},
) {
  const messages = texts.map((text, at): Raw => {
    const metadata = branchOf && at === texts.length - 2 ? { branching_from_conversation_id: branchOf } : {}
    return raw(`m${at}`, { content_type: 'text', parts: [text] }, { author: { role: at % 2 ? 'assistant' : 'user' }, metadata })
  })
  const path = join(folder, 'conversations.json')
  writeFileSync(path, JSON.stringify([conversation(messages, { id, conversation_id: id, title })]))
  const chat = await importFile(node, path)
  const { items } = await node.call('conversations.units', { conversation: chat, limit: 200 })
  return { id: chat, messages: [...new Set(items.map(({ message }) => message))], units: items.map((unit) => unit.id) }
}
