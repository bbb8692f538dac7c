/**
 * Answers a computer that this one does not know yet, such as one that was restored from an old backup. Its grant is among its
 * changes, which it sends only under a period key. Its contact card proves the grant, and it gets only the public keys.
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
    if (!key || (await delivery.revokedNodes(account)).some(({ device }) => device === from) || !mayReply(account, from)) return
    const { device, deviceKey } = accountOf(account)
    const header = { account, from: device, to: from, number: clock.now(), periods: await delivery.periodKeys.own(account) }
    for (const fragment of await packUpdate({ time: clock.now(), base: NOTHING, end: NOTHING }, header, deviceKey))
      await mail.send(account, key, summary?.addresses, fragment)
  }
}
