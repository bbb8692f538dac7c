/**
 * Sends this computer's public period keys to a computer that it does not know yet, such as one restored from an old backup. That
 * computer's grant is among its changes, which it cannot send without a period key. So its contact card proves the grant instead.
 */
import { attempt } from '../../contract/attempt.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { verifyCard } from '../delivery/index.ts'
import type { ComputersContext, ComputersDeps } from './deps.ts'
import { type Fragment, NOTHING, packUpdate, type Update } from './update.ts'

export function createUnknownComputerReply(
  { accountOf, clock }: ComputersContext,
  { delivery, mail }: ComputersDeps,
): (fragment: Fragment, update: Update) => Promise<void> {
  const mayReply = createRateLimiter(clock, 1)
  return async ({ account, from }, { card: bytes, summary }) => {
    const card = bytes && attempt(() => verifyCard(bytes, clock.now()))
    const key = card?.account === account && card.device === from && card.grants[0]?.encryption
    if (!key || !(await delivery.allowsOwnCard(account, card)) || !mayReply(account, from)) return
    const { device, deviceKey } = accountOf(account)
    const header = { account, from: device, to: from, number: clock.now(), periods: await delivery.periodKeys.own(account) }
    for (const fragment of await packUpdate({ time: clock.now(), base: NOTHING, end: NOTHING }, header, deviceKey))
      await mail.send(account, key, summary?.addresses, fragment)
  }
}
