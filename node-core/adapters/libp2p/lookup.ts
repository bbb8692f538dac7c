/** Finds a peer's addresses in the DHTs. A server repeats an address for 15 minutes after it went stale, so every answer is tried. */
import type { KadDHT } from '@libp2p/kad-dht'
import { peerIdFromString } from '@libp2p/peer-id'
import { LRUCache } from 'lru-cache'
import { backoff } from '../../contract/backoff.ts'
import { VivimError } from '../../contract/errors.ts'
import type { PeerTarget } from '../../ports/p2p.ts'
import { bestEffort } from './dht.ts'

const RETRY_DELAYS = { first: 2000, most: 120_000 }
const BACKGROUND_RETRY_DELAYS = { first: 900_000, most: 6 * 3_600_000 }
/** A background lookup is skipped while this many lookups are running. */
const MAX_RUNNING = 4
const MAX_ANSWERS = 20

export interface Lookups {
  /** Resolves with the first success of `attempt`, which is called for each answer. Error: `peer-unreachable`. */
  find<T>(target: PeerTarget, attempt: (addresses: string[]) => Promise<T>): Promise<T>
  /** Ends the back-off for a peer. */
  reset(id: string): void
}
interface Source {
  readonly dht: Pick<KadDHT, 'findPeer'>
  readonly timeoutMs: number
}

export function createLookups(sources: readonly Source[], stopped: AbortSignal, now = () => performance.now()): Lookups {
  const failed = new LRUCache<string, { count: number; time: number }>({ max: 4096 })
  let running = 0

  function isDue({ id, background }: PeerTarget): boolean {
    if (background && running >= MAX_RUNNING) return false
    const last = failed.get(id)
    return !last || now() - last.time >= backoff(background ? BACKGROUND_RETRY_DELAYS : RETRY_DELAYS, last.count)
  }

  async function find<T>(target: PeerTarget, attempt: (addresses: string[]) => Promise<T>): Promise<T> {
    if (!isDue(target)) throw new VivimError('peer-unreachable')
    const peer = peerIdFromString(target.id)
    const found = Promise.withResolvers<T>()
    const done = new AbortController()
    const attempts: Promise<void>[] = []
    let anyServerAnswered = false

    async function walk({ dht, timeoutMs }: Source): Promise<void> {
      const timeout = new AbortController()
      const timer = setTimeout(() => timeout.abort(), timeoutMs).unref()
      // Without `isSelfQuery`, kad-dht first waits for its own initial query, which dead addresses can hold up for a minute.
      const options = { signal: AbortSignal.any([stopped, done.signal, timeout.signal]), useCache: false, isSelfQuery: true }
      for await (const event of bestEffort(dht.findPeer(peer, options))) {
        anyServerAnswered ||= event.name === 'PEER_RESPONSE'
        if (event.name === 'FINAL_PEER' && attempts.length < MAX_ANSWERS)
          attempts.push(attempt(event.peer.multiaddrs.map(String)).then(found.resolve, () => {}))
      }
      clearTimeout(timer)
    }

    running++
    void Promise.all(sources.map(walk))
      .then(() => Promise.all(attempts))
      .then(() => found.reject(new VivimError('peer-unreachable')))
    try {
      return await found.promise
    } catch (error) {
      // While this node is offline, a failure says nothing about the peer.
      if (anyServerAnswered) failed.set(target.id, { count: (failed.get(target.id)?.count ?? 0) + 1, time: now() })
      throw error
    } finally {
      running--
      done.abort()
    }
  }

  return { find, reset: (id) => void failed.delete(id) }
}
