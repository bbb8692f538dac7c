/** Guests' replies and the author's answers. They are kept apart from the feed, so no circle, search or assistant reads them. */
import { createSharedCache } from '../../base/cache/index.ts'
import type { Did } from '../../contract/ids.ts'
import { type GuestReply, guestLimits } from '../../contract/social/links/guest-reply.ts'
import { createLocks } from '../../util/lock.ts'
import type { LinksDeps } from './deps.ts'

/** `thread` names the link that the reply came through. A share's next link starts with an empty thread. */
interface Stored {
  share: string
  thread: string
  /** By this node's clock, which decides eviction. */
  arrived: number
  reply: GuestReply
}

/** A flood through one link must not push other notifications out. */
const MAX_NOTICES_AT_ONCE = 10
const MAX_LISTED = 2 * guestLimits.replies
const keyOf = ({ thread, reply }: Pick<Stored, 'thread' | 'reply'>): string => `${thread} ${reply.id}`

export type Guests = ReturnType<typeof createGuests>

export function createGuests({ context, notifications }: Pick<LinksDeps, 'context' | 'notifications'>) {
  const stored = createSharedCache<Stored>(context, {
    name: 'links.reply',
    source: 'post',
    subject: { post: ({ share }) => share },
    time: ({ arrived }) => arrived,
    groups: ({ share, thread }) => [share, thread],
    keyOf,
    limits: () => ({ items: 5000, bytes: 16 * 1024 * 1024 }),
  })
  const exclusive = createLocks()

  return {
    /** `group` is a share or a thread. Oldest first. */
    async list(account: Did, group: string): Promise<GuestReply[]> {
      const { items } = await stored.list(account, { group, limit: MAX_LISTED })
      return items.sort((a, b) => a.arrived - b.arrived).map(({ reply }) => reply)
    },
    lastArrival: async (account: Did, thread: string): Promise<number> =>
      (await stored.list(account, { group: thread, limit: 1 })).items[0]?.arrived ?? 0,
    /** Stores the replies that are new. Returns the ids of those for which the thread had no room. The author has room beyond the guests' limit. */
    add: (account: Did, share: string, thread: string, replies: readonly GuestReply[]): Promise<Set<string>> =>
      exclusive(account, async () => {
        const { items } = await stored.list(account, { group: thread, limit: MAX_LISTED })
        const known = new Set(items.map(({ reply }) => reply.id))
        let arrived = Math.max(context.clock.now(), (items[0]?.arrived ?? 0) + 1)
        const refused = new Set<string>()
        let notices = 0
        for (const reply of replies) {
          if (known.has(reply.id)) continue
          if (known.size >= (reply.by === 'guest' ? guestLimits.replies : MAX_LISTED)) {
            refused.add(reply.id)
            continue
          }
          known.add(reply.id)
          const key = keyOf({ thread, reply })
          // The notice comes first, because a stored reply is never looked at again.
          if (reply.by === 'guest' && notices++ < MAX_NOTICES_AT_ONCE) {
            const { name: guest, text, time: written } = reply
            await notifications.notify(account, { kind: 'guest-reply', from: thread, guest, subject: share, key, text, written })
          }
          await stored.put(account, key, { share, thread, arrived: arrived++, reply })
        }
        return refused
      }),
  }
}
