/** The `messages/` folder of an export: each accepted chat as JSON, with its stored files. It holds no keys. */
import { Readable } from 'node:stream'
import { lacks, type Rights } from '../../contract/method.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { activityRecords, messageRecords } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { Views } from './views.ts'

const MESSAGES_PER_FILE = 1000
const safeName = (name: string): string =>
  name
    .replace(/[^\p{L}\p{N}._-]+/gu, '_')
    .slice(-60)
    .replace(/\.+$/, '')
    .toWellFormed()

export const messagesExport = ({ context: { records, blobs } }: MessagesDeps, views: Views) =>
  async function* (call: ScopedCall & Rights, time: number, signal: AbortSignal) {
    if (lacks(call, 'messages')) return
    const { account } = call
    const json = (path: string, value: unknown) => ({
      path: `messages/${path}.json`,
      time,
      compress: true,
      content: Readable.from([Buffer.from(JSON.stringify(value, undefined, 2))]),
    })
    for (const { key: id } of await records(account).all(activityRecords)) {
      const { kind, name, state, members, owner } = await views.chatView(call, await views.find(account, id))
      yield json(`${id}/chat`, { id, kind, name, state, members, owner })
      let cursor: string | undefined
      let part = 1
      do {
        const page = await records(account).list(messageRecords, { group: id, ascending: true, cursor, limit: MESSAGES_PER_FILE })
        const messages = page.items.map(({ value }) => value)
        yield json(`${id}/messages-${part++}`, await views.messageViews(call, messages))
        for (const message of messages)
          for (const [index, { blob, name: file }] of message.files.entries()) {
            const size = blob && (await blobs.size(account, blob))
            if (!blob || size === undefined) continue
            const path = `messages/${id}/files/${message.id}-${index}-${safeName(file)}`
            yield { path, time, compress: false, size, content: blobs.read(account, blob, undefined, signal) }
          }
        cursor = page.next ?? undefined
      } while (cursor)
    }
  }
