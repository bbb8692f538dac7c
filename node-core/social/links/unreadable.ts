/**
 * The comments on a link host that gave no reply. Ending a link deletes them at the host, so their ciphertext is kept here with the
 * link's key, for a release that can read them. They have a store of their own, so that rubbish evicts no reply.
 */
import { createSharedCache } from '../../base/cache/index.ts'
import type { Did } from '../../contract/ids.ts'
import { guestLimits } from '../../contract/social/links/guest-reply.ts'
import type { HostComment } from '../../contract/social/links/privatebin.ts'
import type { LinksDeps } from './deps.ts'
import { keyOf, type StoredUpload } from './store.ts'

interface Stored {
  share: string
  thread: string
  changed: number
  secret: string
  publicKey: string
  /** Includes those for which `comments` had no room. */
  count: number
  /** The host's entries, as JSON. */
  comments: string[]
}

const MAX_LINK_BYTES = 256 * 1024
const MAX_LINKS_OF_SHARE = 100

/** The first comments that fit. One that is too large does not displace smaller ones. */
function fitting(comments: readonly HostComment[]): string[] {
  let room = MAX_LINK_BYTES
  return comments.slice(0, guestLimits.replies).flatMap(({ received }) => {
    const json = JSON.stringify(received)
    if (Buffer.byteLength(json) > room) return []
    room -= Buffer.byteLength(json)
    return json
  })
}

export type Unreadable = ReturnType<typeof createUnreadable>

export function createUnreadable({ context }: Pick<LinksDeps, 'context'>) {
  const stored = createSharedCache<Stored>(context, {
    name: 'links.unreadable',
    source: 'post',
    subject: { post: ({ share }) => share },
    time: ({ changed }) => changed,
    groups: ({ share }) => [share],
    keyOf: ({ thread }) => thread,
    limits: () => ({ items: 5000, bytes: 16 * 1024 * 1024 }),
  })
  return {
    /** `comments` are all that are unreadable now. A host cannot delete one comment, so fewer than before are a fault of the host. */
    async keep(account: Did, upload: StoredUpload, comments: readonly HostComment[]): Promise<void> {
      const thread = keyOf(upload)
      if (!upload.keys || comments.length <= ((await stored.get(account, thread))?.count ?? 0)) return
      const { secret, publicKey } = upload.keys
      const kept = { count: comments.length, comments: fitting(comments) }
      await stored.put(account, thread, { share: upload.share, thread, changed: context.clock.now(), secret, publicKey, ...kept })
    },
    /** One for each of the share's links that has any. */
    of: async (account: Did, share: string): Promise<Pick<Stored, 'count' | 'thread'>[]> =>
      (await stored.list(account, { group: share, limit: MAX_LINKS_OF_SHARE })).items,
  }
}
