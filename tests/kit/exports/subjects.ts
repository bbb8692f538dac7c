/** A ChatGPT export of short chats, for tests of a library's subjects and selections. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { toBase32 } from '../../../node-core/contract/ids.ts'
import { testFolder } from '../cleanup.ts'
import type { SocialNode } from '../nodes/social-node.ts'

export interface Chat {
  /** Also its key, so importing a title again continues that chat. */
  title: string
  /** Each gets an answer. */
  prompts: readonly string[]
  time?: number
}

export const chat = (title: string, ...prompts: string[]): Chat => ({ title, prompts })

export function exportOfChats(chats: readonly Chat[]): string {
  return JSON.stringify(
    chats.map(({ title, prompts, time = Date.UTC(2026, 2, 10) }) => {
      const texts = prompts.flatMap((prompt) => [prompt, 'Certainly.'])
      const nodes = texts.map((text, at) => ({
        id: `m${at}`,
        parent: at > 0 ? `m${at - 1}` : null,
        children: at + 1 < texts.length ? [`m${at + 1}`] : [],
        message: {
          id: `m${at}`,
          author: { role: at % 2 ? 'assistant' : 'user' },
          create_time: time / 1000 + at,
          content: { content_type: 'text', parts: [text] },
        },
      }))
      const mapping = Object.fromEntries(nodes.map((node) => [node.id, node]))
      const times = { create_time: time / 1000, update_time: time / 1000 + texts.length }
      return { title, conversation_id: title, ...times, mapping, current_node: nodes.at(-1)?.id }
    }),
  )
}

/** Starts an import, and does not wait for it. */
export function startImport(node: Pick<SocialNode, 'call'>, chats: readonly Chat[]) {
  const path = join(testFolder(), 'conversations.json')
  writeFileSync(path, exportOfChats(chats))
  return node.call('imports.open', { paths: [path] })
}

export async function importChats(node: SocialNode, chats: readonly Chat[]) {
  const run = await startImport(node, chats)
  await node.node.idle()
  return run
}

/** Well-formed ids that no conversation has. */
export const unknownIds = (count: number): string[] =>
  Array.from({ length: count }, (_, n) => toBase32(Buffer.from(String(n).padStart(16))))

const topics = {
  sourdough: 'starter flour oven crust dough loaf',
  marathon: 'pace shoes kilometres stretching race hydration',
  tenancy: 'landlord deposit lease rent notice repairs',
  telescope: 'eyepiece mirror planets tripod nebula aperture',
}

/** Ten different chats on each of four subjects, which all say “day” and “chat”. */
export const chatsOnSubjects: Chat[] = Object.entries(topics).flatMap(([topic, words]) =>
  Array.from({ length: 10 }, (_, n) => {
    const some = words.split(' ').toSpliced(n % 6, 1)
    if (n >= 6) some.reverse()
    return chat(`${topic} ${n}`, `A chat about my day: ${`the ${topic}, `.repeat(4)}and its ${some.join(', ')}.`)
  }),
)
