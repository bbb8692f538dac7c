/**
 * Passes chat mail that the home node cannot open to the account's other computers, still encrypted and unconfirmed. The one that
 * has the keys stores the message in the log. The home node confirms it once it finds it there.
 */
import { createSharedCache } from '../../base/cache/index.ts'
import type { Did } from '../../contract/ids.ts'
import type { MessagesDeps } from './deps.ts'
import { FORMER_KEYS_MS } from './former-keys.ts'
import type { Turn } from './turn.ts'
import type { Header, Update } from './wire.ts'

/** What does not fit is sent again by its writer, once the new home node has keys. */
export const LIMITS = { items: 2000, bytes: 32 * 1024 * 1024, age: FORMER_KEYS_MS }
const PER_SENDER = { contact: 500, stranger: 5 }

export type Encrypted = Header & ({ mls: Uint8Array } | { sealed: Uint8Array })
export interface Passed<Body = Encrypted | Update> {
  from: Did
  id: string
  time: number
  body: Body
}
export const isContent = (passed: Passed): passed is Passed<Encrypted> => 'id' in passed.body
export const keyOf = ({ from, id }: Passed): string => `${from} ${id}`

export type PassedMail = ReturnType<typeof createPassedMail>

export function createPassedMail({ context, delivery }: MessagesDeps) {
  const cache = createSharedCache<Passed>(context, {
    name: 'chats.passed',
    source: 'in transit',
    subject: 'chat',
    time: () => context.clock.now(),
    groups: (passed) => [passed.from, ...(isContent(passed) ? [passed.body.chat] : [])],
    limits: () => LIMITS,
  })
  return {
    cache,
    async pass({ account, chat }: Turn, { from, id, time, body }: Passed): Promise<void> {
      const passed = { from, id, time, body }
      if ((await delivery.otherComputers(account)).length === 0 || (await cache.get(account, keyOf(passed)))) return
      const limit = PER_SENDER[chat.state === 'request' ? 'stranger' : 'contact']
      if ((await cache.count(account, { group: from })) < limit) await cache.put(account, keyOf(passed), passed)
    },
    /** The ids of a chat's messages that were passed on. */
    async messagesIn(account: Did, chat: string): Promise<string[]> {
      const { items } = await cache.list(account, { group: chat, limit: PER_SENDER.contact })
      return [...new Set(items.filter(isContent).map(({ body }) => body.id))]
    },
  }
}
