/** Keeps the answers that came through a mailbox until their requests use them. */

import { LRUCache } from 'lru-cache'
import { createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import { DAY, MINUTE, relayRetention } from '../../../contract/durations.ts'
import type { Did } from '../../../contract/ids.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import type { Incoming } from '../wire/message.ts'
import { type Answer, type EncodedRequest, listName, requestName } from './wire.ts'

const ANSWERS_PER_SENDER = 200
/** A file is stored only after its pieces were deleted here. For this long, nobody is asked for them again. */
const STORING_MS = MINUTE

interface Stored extends Pick<Answer, 'reply' | 'error'> {
  from: string
  /** Absent in what earlier versions stored. */
  key?: string
}
/** How often a list of requests was sent to a mailbox, and when it may be sent again. */
interface Asked {
  count: number
  again: number
}

export type MailedReplyStore = ReturnType<typeof createMailedReplyStore>

export function createMailedReplyStore(context: ContextWith<'clock' | 'storage'>) {
  const time = (): number => context.clock.now()
  const answers = createCache<Stored>(context, {
    name: 'delivery.answer',
    source: 'in transit',
    subject: 'none',
    time,
    // The key as a group lets `missing` count an answer without decrypting it.
    groups: ({ from, key }) => (key ? [from, key] : [from]),
    // A file's other pieces are sent again for this long.
    limits: () => ({ items: 10_000, bytes: 256 * 1024 * 1024, age: relayRetention.address }),
  })
  const asked = createCache<Asked>(context, {
    name: 'delivery.asked',
    source: 'none',
    subject: 'none',
    time,
    limits: () => ({ items: 10_000, bytes: Infinity, age: 30 * DAY }),
  })
  const keyOf = (from: string, request: EncodedRequest): string => `${from} ${requestName(request)}`
  const askedKey = (from: string, requests: readonly EncodedRequest[]): string => `${from} ${listName(requests)}`
  const usedAt = new LRUCache<string, number>(entryLimit(10_000))

  async function missing(account: Did, from: string, requests: readonly EncodedRequest[]): Promise<EncodedRequest[]> {
    const keys = requests.map((request) => keyOf(from, request))
    const counts = await answers.countMany(account, keys)
    return requests.filter((_, index) => !counts[index])
  }

  return {
    get: (account: Did, from: string, request: EncodedRequest) => answers.get(account, keyOf(from, request)),
    async put({ account, from, body: { request, reply, error } }: Incoming<Answer>): Promise<void> {
      if ((await answers.count(account, { group: from })) >= ANSWERS_PER_SENDER) await answers.deleteGroup(account, from)
      const key = `${from} ${request}`
      await answers.put(account, key, { from, key, error, reply: new Uint8Array(reply) })
    },
    missing,
    /** Like `missing`, without the pieces of a file that is being stored. */
    async needed(account: Did, from: string, requests: readonly EncodedRequest[]): Promise<EncodedRequest[]> {
      const isJustUsed = (request: EncodedRequest): boolean =>
        Math.abs(time() - (usedAt.get(account + keyOf(from, request)) ?? -Infinity)) < STORING_MS
      return (await missing(account, from, requests)).filter((request) => !isJustUsed(request))
    },
    noteUsed(account: Did, from: string, used: Iterable<EncodedRequest>): void {
      for (const request of used) usedAt.set(account + keyOf(from, request), time())
    },
    /** Deletes the answers in `used`, and lets `requests` be asked again. */
    async forget(account: Did, from: string, requests: readonly EncodedRequest[], used: Iterable<EncodedRequest>): Promise<void> {
      for (const request of used) await answers.delete(account, keyOf(from, request))
      if (await asked.get(account, askedKey(from, requests))) await asked.delete(account, askedKey(from, requests))
    },
    lastAsked: (account: Did, from: string, requests: readonly EncodedRequest[]) => asked.get(account, askedKey(from, requests)),
    noteAsked: (account: Did, from: string, requests: readonly EncodedRequest[], value: Asked) =>
      asked.put(account, askedKey(from, requests), value),
    async trim(account: Did): Promise<void> {
      await answers.trim(account)
      await asked.trim(account)
    },
  }
}
