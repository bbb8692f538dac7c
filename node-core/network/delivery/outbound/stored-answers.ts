/** Replies that go to a mailbox ahead of their requests, so that a file can be opened while its sender is offline. */
import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import { createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import type { Did } from '../../../contract/ids.ts'
import { atMost } from '../../../util/lru-limit.ts'
import { anyBytes, DAY, sha256, toCbor, toText } from '../wire/encoding.ts'
import { defineMessage, type Incoming } from '../wire/message.ts'

/** A post's or a chat message's files go to a mailbox if they are no larger than this together. */
export const MAX_MAILED_FILE_BYTES = 4 * 1024 * 1024
/** With its encoding, this leaves room for text in a sender's 16 MiB of a default mailbox. */
const BYTES_PER_MAILBOX = 10 * 1024 * 1024
const PIECES_PER_SENDER = 200

export const answerMessage = defineMessage('delivery.answer', z.object({ request: z.string().max(64), reply: anyBytes }))
export const requestName = (type: string, body: Uint8Array): string => toText(sha256(toCbor([type, body])))

export type StoredAnswers = ReturnType<typeof createStoredAnswers>

export function createStoredAnswers(context: ContextWith<'clock' | 'storage'>) {
  const answers = createCache<{ from: string; reply: Uint8Array }>(context, {
    name: 'delivery.answer',
    time: () => context.clock.now(),
    groups: ({ from }) => [from],
    limits: () => ({ items: 10_000, bytes: 256 * 1024 * 1024, age: 30 * DAY }),
  })
  /** The content of each recipient's mailbox, as far as this node knows. */
  const mailed = new LRUCache<string, number>({ ...atMost(10_000), ttl: 7 * DAY })
  return {
    trim: answers.trim,
    get: async (account: Did, from: string, request: string) => (await answers.get(account, `${from} ${request}`))?.reply,
    async put({ account, from, body }: Incoming<z.infer<typeof answerMessage.schema>>): Promise<void> {
      if ((await answers.count(account, { group: from })) >= PIECES_PER_SENDER) await answers.deleteGroup(account, from)
      await answers.put(account, `${from} ${body.request}`, { from, reply: new Uint8Array(body.reply) })
    },
    hasRoom: (account: Did, to: Did): boolean => (mailed.get(account + to) ?? 0) < BYTES_PER_MAILBOX,
    count: (account: Did, to: Did, bytes: number): void => void mailed.set(account + to, (mailed.get(account + to) ?? 0) + bytes),
    collected: (account: Did, by: Did): void => void mailed.delete(account + by),
  }
}
