/**
 * Uses an invite by mail, while its author is offline. Neither side has the other's contact card yet, so the request and the
 * reply are signed statements, which carry one. Both stay out of the log, and the invited person repeats the request.
 */
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { did, time } from '../../contract/api/fields.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { defineMessage, type ShortInvite } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { InvitesDeps } from './deps.ts'
import { type Redeem, type Redeemed, redeemRequest } from './messages.ts'

const MAX_STATEMENT_BYTES = 64 * 1024
/** Replies in an hour: to each person who has used an invite, and to everyone else together. */
const REPLIES = { invited: 5, others: 30 }

/** Without `redeem`, for a link that anyone may use, it only asks for the card. The reply repeats `accepted`. */
const mailedRequest = defineMessage(
  'invites.mailed-request',
  z.object({ to: did, accepted: time, redeem: redeemRequest.schema.optional() }),
)
const mailedReply = defineMessage(
  'invites.mailed-reply',
  z.object({ to: did, accepted: time, redeemed: redeemRequest.reply.optional() }),
)

export interface InviteMail {
  /** `accepted` is when the user accepted the invite. Error: `peer-unreachable`. */
  request(account: Did, invite: ShortInvite, accepted: number): Promise<void>
  onReply(handler: (account: Did, inviter: Did, accepted: number, redeemed: Redeemed | undefined) => Promise<void>): void
}

export function createInviteMail(
  { clock }: ContextWith<'clock'>,
  { delivery, mail, people }: InvitesDeps,
  redeem: Redeem,
): InviteMail {
  const replyHandlers: Parameters<InviteMail['onReply']>[0][] = []
  const mayAnswerInvited = createRateLimiter(clock, REPLIES.invited)
  const mayAnswerOthers = createRateLimiter(clock, REPLIES.others)

  async function answer(
    account: Did,
    from: Did,
    { accepted, redeem: body }: z.output<typeof mailedRequest.schema>,
  ): Promise<void> {
    const to = (await delivery.contact(account, from))?.mail
    if (!to || from === account || (await people.isBlocked(account, from))) return
    const redeemed = body && (await redeem(account, from, body))
    const isInvited = redeemed !== undefined && !('error' in redeemed)
    if (!(isInvited ? mayAnswerInvited(account, from) : mayAnswerOthers(account))) return
    await mail.introduce(account, to, await delivery.sign(account, mailedReply, { to: from, accepted, redeemed }))
  }

  mail.onIntroduction(async (account, statement) => {
    if (statement.length > MAX_STATEMENT_BYTES) return
    const request = await delivery.verify(account, mailedRequest, statement).catch(ignoreErrors('proof-invalid'))
    if (request) return request.body.to === account ? await answer(account, request.from, request.body) : undefined
    const { from, body } = await delivery.verify(account, mailedReply, statement)
    if (body.to === account) for (const handler of replyHandlers) await handler(account, from, body.accepted, body.redeemed)
  })

  return {
    onReply: (handler) => void replyHandlers.push(handler),
    async request(account, { account: to, once, mail: addresses }, accepted) {
      if (!addresses) return
      const body = once && { secret: new Uint8Array(once.secret), profile: await people.introduction(account) }
      await mail.introduce(account, addresses, await delivery.sign(account, mailedRequest, { to, accepted, redeem: body }))
    },
  }
}
