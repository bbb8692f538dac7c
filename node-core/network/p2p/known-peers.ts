/** Stores what the peer remembers across restarts, encrypted, with the node's first account. */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { KnownPeers, PeerOptions } from '../../ports/p2p.ts'

const KEY = 'peers'

export function knownPeersStore(
  context: ContextWith<'clock' | 'failed' | 'host' | 'storage'>,
): NonNullable<PeerOptions['knownPeers']> {
  const cache = createCache<KnownPeers>(context, {
    name: 'known-peers',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    limits: () => ({ items: 1, bytes: 1 << 20 }),
  })
  /** The peer works without its memory. In a cluster, another process may hold the account. */
  async function attempt<T>(work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work()
    } catch (error) {
      if (!isVivimError(error, 'unavailable')) context.failed('remembering peers')(error)
      return undefined
    }
  }
  return {
    load: () => attempt(() => cache.get(context.host.first, KEY)),
    save: (known) => attempt(() => cache.put(context.host.first, KEY, known)),
  }
}
