/** The side of pickup that has no web address: it decides which hosts to collect from. */
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { changes } from '../../base/records/index.ts'
import { savedCards, type TransportHost } from '../delivery/index.ts'
import { type Polling, type PollingContext, startPolling } from './polling.ts'
import { isWebAddress } from './wire.ts'

/** The hosts with the most contacts get a lasting connection. The others are visited. */
const MAX_CONNECTED = 64
const MAX_HOSTS = 1000
/** Contacts often change in bursts. */
const REVIEW_DELAY_MS = 200

interface CollectorDeps {
  delivery: Pick<
    TransportHost,
    'admits' | 'contacts' | 'http' | 'isHome' | 'onCard' | 'onNetworkChange' | 'publicUrl' | 'receive'
  >
  /** The records that say whom an account has blocked. */
  blocks: { name: string }
}

export function createCollector(
  context: PollingContext & ContextWith<'accounts' | 'onCommit' | 'scheduler'>,
  { delivery, blocks }: CollectorDeps,
): FeatureHooks {
  const tasks = context.scheduler.scope('choosing the hosts to collect from')
  const pollings = new Map<string, Polling>()
  let hosts: string[] = []
  const needsPickup = (): boolean => !isWebAddress(delivery.publicUrl())

  async function hostsOfContacts(): Promise<string[]> {
    const counts = new Map<string, number>()
    for (const { did } of context.accounts()) {
      if (!(await delivery.isHome(did))) continue
      for (const { account, urls } of await delivery.contacts(did)) {
        const origin = urls.find(isWebAddress)
        if (origin && (await delivery.admits(did, account))) counts.set(origin, (counts.get(origin) ?? 0) + 1)
      }
    }
    return [...counts]
      .sort(([, a], [, b]) => b - a)
      .slice(0, MAX_HOSTS)
      .map(([origin]) => origin)
  }

  async function review(): Promise<void> {
    hosts = needsPickup() ? await hostsOfContacts() : []
    for (const origin of hosts)
      if (!pollings.has(origin))
        pollings.set(
          origin,
          startPolling(context, delivery, origin, () => hosts.indexOf(origin) < MAX_CONNECTED),
        )
    for (const [origin, polling] of pollings) {
      if (hosts.includes(origin)) continue
      pollings.delete(origin)
      await polling.stop()
    }
  }

  return {
    start() {
      const requestReview = (): void => tasks.soon('review', REVIEW_DELAY_MS, review)
      delivery.onCard(requestReview)
      delivery.onNetworkChange(() => {
        requestReview()
        for (const polling of pollings.values()) polling.retryNow()
      })
      context.onCommit((_, contentOnly, records) => {
        if (!contentOnly && changes(records, [savedCards, blocks]) && needsPickup()) requestReview()
      })
    },
    async stop() {
      await tasks.stop()
      await Promise.all(pollings.values().map((polling) => polling.stop()))
    },
  }
}
