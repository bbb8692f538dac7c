/** Guests' replies go only into the author's own files: never into a circle's export, and never to a token. */
import type { webLinks } from '../../contract/api/social/web-links.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { decoded, type Handlers } from '../../contract/method.ts'
import type { GuestReply } from '../../contract/social/links/guest-reply.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'

export interface GuestThread {
  replies: GuestReply[]
  /** How many more comments a link host had. */
  unreadable: number
}
/** Undefined if the share has no such replies, is not the user's own, or the caller may not read them. */
export type ReadGuests = (call: ScopedCall, share: string) => Promise<GuestThread | undefined>

export const guestReader =
  (links: Pick<Handlers<typeof webLinks>, 'web-links.replies'>): ReadGuests =>
  async ({ account, scope }, share) => {
    if ((await scope()).open !== undefined) return undefined
    const call = { account, scope, signal: new AbortController().signal, caller: 'session', capabilities: ['read'] } as const
    const found = await Promise.resolve(links['web-links.replies']({ share }, call)).catch(ignoreErrors('not-found'))
    const { items = [], unreadable } = found ? decoded(found) : {}
    // `unreadable.hostPage` holds the link's key.
    return items.length > 0 || unreadable ? { replies: items, unreadable: unreadable?.count ?? 0 } : undefined
  }
