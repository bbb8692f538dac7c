/** Decides whether a message may pass: the opt-in, domain rules, per-host rates and the features' filters. */

import type { ContextWith } from '../../base/feature.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { isLoopbackHost } from '../../ports/web.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Discovery } from './discovery.ts'
import type { Domains } from './domains.ts'
import type { Filter } from './types.ts'
import type { Card } from './wire/card.ts'
import { type ActorId, CARD_CHANGED } from './wire/message.ts'

export interface Gate {
  /** For peers on other nodes. Errors: `network-off`, `domain-blocked`, `not-home`. */
  checkHost(peer: Card | ActorId): Promise<void>
  /** Counts a received message. Error: `too-many-requests`. */
  count(peer: Card | ActorId): void
  /** Errors: `forbidden`, and `unavailable` while blocks and follows cannot be read. */
  filter(traffic: Parameters<Filter>[0]): Promise<void>
}

const hostsOf = (peer: Card | ActorId): string[] =>
  (typeof peer === 'string' ? [peer] : peer.urls).map((url) => URL.parse(url)?.hostname ?? '')

export function createGate(
  { clock, config, records }: ContextWith<'clock' | 'config' | 'records'>,
  {
    domains,
    discovery,
    filters,
    enabled,
  }: { domains: Domains; discovery: Discovery; filters: readonly Filter[]; enabled(): boolean },
): Gate {
  const mayReceive = createRateLimiter(clock, config.rateLimit, MINUTE)
  return {
    async checkHost(peer) {
      if (!enabled()) throw new VivimError('network-off')
      if (!hostsOf(peer).every(domains.allows)) throw new VivimError('domain-blocked')
      if (typeof peer === 'string' || !domains.allowListOnly()) return
      // Anyone can name an allowed host in a card. The host may also just be down, so this failure is not final.
      if (peer.urls.length === 0) throw new VivimError('domain-blocked')
      if (!(await discovery.confirmedHost(peer))) throw new VivimError('not-home', 'The host did not confirm the account.')
    },
    count(peer) {
      const hosts = hostsOf(peer)
      if (config.allowLoopbackPeers && hosts.some(isLoopbackHost)) return
      // A card's host is only a claim, which must not use up that host's allowance.
      const key = typeof peer === 'string' ? hosts.join() : peer.account
      if (!mayReceive(key)) throw new VivimError('too-many-requests')
    },
    async filter(traffic) {
      await records(traffic.account).assertIndexed({
        despiteWaiting: traffic.direction === 'out' && (traffic.isWithdrawal === true || traffic.type === CARD_CHANGED),
      })
      for (const filter of filters) if (!(await filter(traffic))) throw new VivimError('forbidden')
    },
  }
}
