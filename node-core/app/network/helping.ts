/** Wires up help between friends: this node as their relay and mailbox, and their offers to it. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { helpOffers } from '../../contract/api/social/invites.ts'
import { HOUR } from '../../contract/durations.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { Contact, TransportHost } from '../../network/delivery/index.ts'
import { isHelping, type PeerHost, type PeerSettings } from '../../network/p2p/index.ts'
import { createOffers } from '../../network/relay/offers.ts'
import { serveRelay } from '../../network/relay/server.ts'
import type { RelayStore } from '../../network/relay/store.ts'
import type { People } from '../../social/people/index.ts'
import { createCleanupStack } from '../cleanup.ts'
import { openRelayStore } from './relay.ts'

const relayQuota = { members: 64, bytes: 256 << 20, milliseconds: HOUR }
const MAX_MAILBOX_TOTAL_BYTES = 1 << 30

interface HelpingDeps {
  delivery: Pick<TransportHost, 'extend' | 'contacts'>
  people: Pick<People, 'isTrusted' | 'person'>
  host: PeerHost
  applySettings(changes: Partial<PeerSettings>): Promise<void>
}

export function createHelping(
  context: ContextWith<'accounts' | 'clock' | 'config' | 'failed' | 'host' | 'onCommit' | 'scheduler'>,
  { delivery, people, host, applySettings }: HelpingDeps,
): Feature<typeof helpOffers> {
  const { clock, scheduler } = context
  const owner = context.host.first
  const closing = createCleanupStack(context.failed('closing the mailboxes'))
  const tasks = scheduler.scope('following a helping friend’s address')

  async function friends(): Promise<Contact[]> {
    if (!context.accounts().some(({ did }) => did === owner)) return []
    const contacts = await delivery.contacts(owner)
    const trusted = await Promise.all(contacts.map(({ account }) => people.isTrusted(owner, account)))
    return contacts.filter((_, index) => trusted[index])
  }
  // Strangers can ask as often as they like, so the answer is kept until the log changes.
  let members: Promise<Set<string>> | undefined
  context.onCommit(() => {
    members = undefined
  })
  async function isMember(peer: string): Promise<boolean> {
    members ??= friends().then((cards) => new Set(cards.map(({ instance }) => peerIdOf(instance))))
    return (await members).has(peer)
  }

  host.configure((settings) => (isHelping(settings) ? { relayFor: isMember, relayQuota } : {}))
  const mailboxTotalBytes = Math.min(context.config.mailboxTotalBytes, MAX_MAILBOX_TOTAL_BYTES)
  const serving = { clock, scheduler, config: { ...context.config, mailboxTotalBytes, relayDirectory: false } }
  let store: RelayStore | undefined
  host.use(async (peer) => {
    if (!isHelping(host.settings())) return
    store ??= await openRelayStore(serving, closing)
    await serveRelay(peer, store, serving, isMember)
  })
  delivery.extend({
    addresses: async () => {
      const peer = isHelping(host.settings()) ? await host.settled() : undefined
      const addresses = peer?.publicAddresses().filter((address) => peer.isPublic(address) && /\/tcp\/\d+\/p2p\//.test(address))
      return { relays: addresses?.sort().slice(0, 1) ?? [] }
    },
  })

  const offers = createOffers({ host, owner, friends, applySettings, person: (id) => people.person(owner, id) })
  return {
    handlers: offers.handlers,
    start: () => void tasks.repeat('moves', { everyMs: 60_000, firstMs: 60_000 }, offers.followMoves),
    async stop() {
      await tasks.stop()
      await host.stop()
      await closing.close()
    },
  }
}
