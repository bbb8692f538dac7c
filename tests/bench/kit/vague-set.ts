/** Real chats in English and Korean, and model-written queries that lack their words. */
import { readFile } from 'node:fs/promises'
import { z } from 'zod'
import { attempt } from '../../../node-core/contract/attempt.ts'
import type { Dialogues } from './dialogues.ts'
import queries from './vague-queries.json' with { type: 'json' }

type Conversation = Dialogues['conversations'][number]

const message = z.object({
  author: z.object({ role: z.string() }),
  content: z.object({ parts: z.array(z.unknown()).default([]) }),
})
const exported = z.object({
  conversation_id: z.string(),
  title: z.string(),
  mapping: z.record(z.string(), z.object({ message: message.nullable() })),
})

/** Each file has one conversation of a ChatGPT export in a code block. */
export async function readArchivedChats(files: readonly string[]): Promise<Conversation[]> {
  const conversations: Conversation[] = []
  for (const file of files) {
    const [, json] = /^```json\r?\n(.*)^```/ms.exec(await readFile(file, 'utf8')) ?? []
    // Its owner's removal of a token broke one file.
    const chat = json && attempt(() => exported.parse(JSON.parse(json)))
    if (!chat) continue
    const { conversation_id: id, title, mapping } = chat
    const messages = Object.values(mapping).flatMap(({ message: one }): Conversation['messages'] => {
      const content = one?.content.parts.filter((part) => typeof part === 'string').join('\n')
      const role = one?.author.role
      return content && (role === 'user' || role === 'assistant') ? [{ role, content }] : []
    })
    if (messages.length > 0) conversations.push({ id, title, messages })
  }
  return conversations
}

/** A query's key is the start of its chat's id. */
export function vagueQuestions(conversations: readonly Conversation[]): Dialogues['questions'] {
  const { noAnswer, ...answered } = queries
  return [
    ...Object.entries(answered).flatMap(([kind, texts]) =>
      Object.entries(texts).map(([key, text]) => ({
        kind,
        text,
        answeredIn: conversations.filter(({ id }) => id.startsWith(key)).map(({ id }) => id),
      })),
    ),
    ...noAnswer.map((text) => ({ kind: 'noAnswer', text, answeredIn: [] })),
  ]
}
