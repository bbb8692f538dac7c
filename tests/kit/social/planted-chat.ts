/** A chat with a distinct word in each kind of place, and ways to find those words again. */
import { Readable } from 'node:stream'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { until } from '../mail/nodes.ts'
import type { SocialNode } from '../nodes/social-node.ts'
import { openedCells } from '../store/opened-store.ts'

const places = ['title', 'prompt', 'answer', 'document', 'version', 'attachment', 'file', 'source'] as const
const ROOT = '00000000-0000-4000-8000-000000000000'

export type PlantedChat = ReturnType<typeof plantedChat>

/** `name` must be in no other text. */
export function plantedChat(name: string) {
  const word = Object.fromEntries(places.map((place) => [place, name + place])) as Record<(typeof places)[number], string>
  const message = (n: number, content: object[], more = {}) => ({
    uuid: `${name.length}-${Buffer.from(name).toString('hex')}-${n}`,
    parent_message_uuid: n === 0 ? ROOT : `${name.length}-${Buffer.from(name).toString('hex')}-${n - 1}`,
    sender: n % 2 === 0 ? 'human' : 'assistant',
    created_at: new Date(Date.UTC(2026, 0, 1, 0, n)).toISOString(),
    content,
    ...more,
  })
  const artifact = (command: string, content: string) => ({
    type: 'tool_use',
    id: command,
    name: 'artifacts',
    input: { command, id: 'plan', type: 'text/markdown', title: 'Plan', content },
  })
  const citations = [{ start_index: 0, end_index: 5, url: `https://example.org/${word.source}`, title: word.source }]
  const attachments = [{ file_name: `${word.attachment}.txt`, file_size: 9, file_type: 'txt', extracted_content: 'Some notes' }]
  const chat = {
    uuid: Buffer.from(name).toString('hex'),
    name: `About ${word.title}`,
    updated_at: '2026-01-01T01:00:00Z',
    chat_messages: [
      message(0, [{ type: 'text', text: `How do I keep a ${word.prompt} through the winter?` }], { attachments }),
      message(1, [
        { type: 'text', text: `Store it in a cool cellar, next to the ${word.answer}.`, citations },
        artifact('create', `# Plan\n\nFirst the ${word.version}.`),
      ]),
      message(2, [{ type: 'text', text: 'Make the plan shorter.' }]),
      message(3, [{ type: 'text', text: 'Here it is.' }, artifact('rewrite', `# Plan\n\nOnly the ${word.document}.`)]),
    ],
  }
  const upload = (node: SocialNode, bytes: string, choices: object) =>
    node.client().upload('imports.upload', { name: `${word.file}.json`, ...choices }, Readable.from([Buffer.from(bytes)]))
  return {
    word,
    exported: JSON.stringify([chat]),
    /** The planted words that `found` holds. */
    wordsIn(found: unknown): string[] {
      const text = (typeof found === 'string' ? found : JSON.stringify(found)).toLowerCase()
      return Object.values(word).filter((one) => text.includes(one))
    },
    /** Imports it as one file. */
    async importInto(node: SocialNode, choices: { keepDeleted?: boolean } = {}) {
      const { id } = await upload(node, JSON.stringify([chat]), choices)
      await until(async () => (await node.call('imports.get', { import: id })).state === 'done')
      await node.node.idle()
      const conversation = (await node.call('conversations.list', { import: id })).items[0]?.id as ConversationId
      return { conversation, run: id }
    },
    /** Saves the page of its share link, as the browser extension does. */
    async saveLink(node: SocialNode): Promise<ConversationId> {
      const page = { site: 'claude', id: `link-${chat.uuid}`, shared: true, replies: [JSON.stringify(chat)] }
      const { id } = await node.client().upload('extension.capture', {}, Readable.from([Buffer.from(JSON.stringify(page))]))
      return id as ConversationId
    },
  }
}

/** Where the node's decrypted store holds one of these words. */
export async function placesOf(node: SocialNode, words: readonly string[]): Promise<string[]> {
  const found = (await openedCells(node.data, node.keychain)).flatMap(({ table, row, plain }) => {
    const text = Buffer.from(plain).toString('latin1').toLowerCase()
    const place = [table, row['collection'] ?? row['cache'] ?? ''].join(' ').trim()
    return words.flatMap((word) => (text.includes(word.toLowerCase()) ? `${word} in ${place}` : []))
  })
  return [...new Set(found)]
}
