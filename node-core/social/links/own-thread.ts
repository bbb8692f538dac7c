/** The thread of a link on the node's own address, and whether it allows saving. Only someone with the link's key can read the thread or add to it. */
import { hash } from 'node:crypto'
import type { FastifyPluginAsync } from 'fastify'
import { z } from 'zod'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { toBase64, utf8 } from '../../contract/social/links/cipher.ts'
import { guestDraft } from '../../contract/social/links/guest-reply.ts'
import { replyPurpose, threadPurpose } from '../../contract/social/links/reader.ts'
import { commentOf, replyFields } from '../../contract/social/links/replies.ts'
import { NONCE_BYTES, openBox, parseJson, sealBox } from '../../contract/social/share-package.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { LinkedShare } from '../sharing/index.ts'
import type { LinksDeps } from './deps.ts'
import type { Guests } from './guests.ts'

const REPLIES_PER_HOUR = 30
const posted = z.object({ box: z.base64() })

export const ownThreadOf = ({ linkKey }: LinkedShare): string => `link ${hash('sha256', linkKey, 'base64url')}`
/** A reply can quote the share, which would outlast a view limit. */
export const hasThread = (share: LinkedShare): boolean => share.isOpen && share.takesReplies && !share.hasViewLimit

export function ownThreadRoutes({ context, delivery, hosting, sharing }: LinksDeps, guests: Guests): FastifyPluginAsync {
  const mayReply = createRateLimiter(context.clock, REPLIES_PER_HOUR)

  /** A link that fails the test looks the same as an unknown one. */
  async function find(id: string, test = hasThread): Promise<{ account: Did; share: LinkedShare }> {
    for (const { did: account } of context.accounts()) {
      const share = (await delivery.isHome(account)) && (await sharing.linkedShare(account, id))
      if (share && test(share) && !(await share.awaitsCheck()) && (await hosting.isActive(account))) return { account, share }
    }
    throw new VivimError('not-found')
  }

  return async (app) => {
    app.get<{ Params: { id: string } }>('/s/:id/saving', async ({ params: { id } }) => ({
      allowed: (await find(id, ({ isOpen }) => isOpen)).share.maySave,
    }))

    app.get<{ Params: { id: string } }>('/s/:id/replies', async ({ params: { id } }, reply) => {
      const { account, share } = await find(id)
      const { units } = (await share.contents()).content
      // Text that was redacted later must not live on in a quotation.
      const replies = (await guests.list(account, ownThreadOf(share))).map(({ quote, ...rest }) =>
        quote && replyFields('', commentOf({ quote, text: '.' }), units).quote ? { ...rest, quote } : rest,
      )
      const box = await sealBox(share.linkKey, threadPurpose(id), utf8(JSON.stringify(replies)), context.random(NONCE_BYTES))
      return reply.headers({ 'content-type': 'application/octet-stream', 'x-robots-tag': 'noindex' }).send(Buffer.from(box))
    })

    app.post<{ Params: { id: string } }>('/s/:id/replies', { bodyLimit: 64 * 1024 }, async ({ params: { id }, body }) => {
      const { account, share } = await find(id)
      const box = Buffer.from(posted.safeParse(body).data?.box ?? '', 'base64')
      const plain = await openBox(share.linkKey, replyPurpose(id), box).catch(ignoreErrors('package-invalid'))
      if (!plain) throw new VivimError('not-found')
      const draft = parseJson(guestDraft, plain)
      if (!mayReply(account, id)) throw new VivimError('too-many-requests')
      const fields = replyFields(draft.name, commentOf(draft), (await share.contents()).content.units)
      // The nonce is the id, so a request that is replayed adds nothing.
      const added = { id: toBase64(box.subarray(0, NONCE_BYTES)), by: 'guest' as const, time: context.clock.now(), ...fields }
      if ((await guests.add(account, id, ownThreadOf(share), [added])).size > 0) throw new VivimError('link-thread-full')
      return {}
    })
  }
}
