/**
 * Uses an invite by mail, while its author is offline. Neither side has the other's contact card yet, so the request and the
 * reply are signed statements, which carry one. Both stay out of the log, and the invited person repeats the request.
 * Until the reply comes, each of that person's messages travels in a copy of the request, encrypted to the invite's prekey.
 */

import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { did, time } from '../../contract/api/fields.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { hpkeOpen, hpkeSeal } from '../../crypto/hpke.ts'
import { defineStatement, type ShortInvite } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { InvitesDeps } from './deps.ts'
import { inviteIdOf } from './issued.ts'
import { type Redeem, type Redeemed, redeemBody, redeemRequest } from './messages.ts'
import type { PrekeySource } from './types.ts'

/** The largest queued message, padded and encrypted. */
const MAX_CARRIED_BYTES = 257 * 1024
const MAX_STATEMENT_BYTES = 64 * 1024 + MAX_CARRIED_BYTES
/** Further messages get no receipt, so their sender repeats them in envelopes. */
const CARRIED_PER_HOUR = 200
/** Replies in an hour: to each person who has used an invite, and to everyone else together. */
const REPLIES = { invited: 5, others: 30 }

/**
 * Accepts an invite by mail. Without `redeem`, for a link that anyone may use, it only asks for the card. The reply repeats
 * `accepted`.
 * @since 0.2.0
 */
export const mailedRequest = defineStatement(
  'invites.mailed-request',
  z.object({
    to: did,
    accepted: time,
    redeem: redeemRequest.schema.optional(),
    carried: z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= MAX_CARRIED_BYTES).optional(),
  }),
)
/** The inviter's answer to an `invites.mailed-request`. @since 0.2.0 */
export const mailedReply = defineStatement(
  'invites.mailed-reply',
  z.object({ to: did, accepted: time, redeemed: redeemRequest.reply.optional() }),
)
type Reply = Omit<z.output<typeof mailedReply.schema>, 'to'>

export interface InviteMail {
  /** `accepted` is when the user accepted the invite. `payload` needs an invite with a prekey. Error: `peer-unreachable`. */
  request(account: Did, invite: ShortInvite, accepted: number, payload?: Uint8Array): Promise<void>
  onReply(handler: (account: Did, inviter: Did, accepted: number, redeemed: Redeemed | undefined) => Promise<void>): void
}

export function createInviteMail(
  { clock }: ContextWith<'clock'>,
  { delivery, mail, people }: InvitesDeps,
  redeem: Redeem,
  prekeySources: readonly PrekeySource[],
): InviteMail {
  const replyHandlers: Parameters<InviteMail['onReply']>[0][] = []
  const mayAnswerInvited = createRateLimiter(clock, REPLIES.invited)
  const mayAnswerOthers = createRateLimiter(clock, REPLIES.others)
  const mayCarry = createRateLimiter(clock, CARRIED_PER_HOUR)

  async function receive(account: Did, from: Did, carried: Uint8Array): Promise<void> {
    if (!mayCarry(account, from)) return
    for (const source of prekeySources)
      for (const key of await source(account)) {
        const payload = await hpkeOpen('invite', `${from} ${account}`, carried, key).catch(ignoreErrors('seal-broken'))
        if (payload) return await delivery.receiveCarried(account, from, payload)
      }
  }

  async function reply(account: Did, asker: Did, body: Reply): Promise<boolean> {
    const to = (await delivery.contact(account, asker))?.mail
    if (!to || (await people.isBlocked(account, asker))) return false
    await mail.introduce(account, to, await delivery.sign(account, mailedReply, { ...body, to: asker }))
    return true
  }
  const replyUntilRead = delivery.repair.renewable<Reply>('invite', async (account, asker, body, isRenewed) => {
    const isMailed = await reply(account, asker, body)
    // The mail relay also deletes the messages that followed the reply, such as a circle's invitation, so mail those again.
    if (isMailed && isRenewed)
      await delivery.repair.mailAgain(account, asker, clock.now() - DAY, []).catch(ignoreErrors('too-many-requests'))
    return isMailed
  })

  async function answer(
    account: Did,
    from: Did,
    { accepted, redeem: body, carried }: z.output<typeof mailedRequest.schema>,
    arrived: number,
  ): Promise<void> {
    const to = (await delivery.contact(account, from))?.mail
    if (!to || from === account || (await people.isBlocked(account, from))) return
    const redeemed = body && (await redeem(account, from, body, arrived))
    const isInvited = redeemed !== undefined && !('error' in redeemed)
    if (carried) return isInvited ? await receive(account, from, carried) : undefined
    if (!(isInvited ? mayAnswerInvited(account, from) : mayAnswerOthers(account))) return
    // One renewal for each invite, however often it is used, and one for all that are refused to a friend.
    if (body && isInvited) await replyUntilRead(account, from, { accepted, redeemed }, inviteIdOf(body.secret))
    else if (redeemed && 'error' in redeemed && redeemed.welcome) await replyUntilRead(account, from, { accepted, redeemed })
    else await reply(account, from, { accepted, redeemed })
  }

  mail.onIntroduction(async (account, statement, arrived) => {
    if (statement.length > MAX_STATEMENT_BYTES) return
    const request = await delivery.verify(account, mailedRequest, statement).catch(ignoreErrors('proof-invalid'))
    if (request) return request.body.to === account ? await answer(account, request.from, request.body, arrived) : undefined
    const { from, body } = await delivery.verify(account, mailedReply, statement)
    if (body.to === account) for (const handler of replyHandlers) await handler(account, from, body.accepted, body.redeemed)
  })

  return {
    onReply: (handler) => void replyHandlers.push(handler),
    async request(account, { account: to, once, mail: addresses, prekey }, accepted, payload) {
      if (!addresses) return
      const body = once && (await redeemBody(people, account, once.secret, true))
      const carried = payload && prekey && (await hpkeSeal('invite', `${account} ${to}`, payload, prekey))
      await mail.introduce(
        account,
        addresses,
        await delivery.sign(account, mailedRequest, { to, accepted, redeem: body, carried }),
      )
    },
  }
}
