/** Which way deliveries have gone, for the picture on the Network page. It is only in memory, and holds no friend's times. */
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import type { ActorId } from './wire/message.ts'

export type Path = 'direct' | 'relay' | 'mail'

export interface Paths {
  sent(account: Did, to: ActorId, path: Path): void
  /** The path of the last queued message that left for `to`. Requests, such as presence, and receipts do not count. */
  lastTo(account: Did, to: ActorId): Path | undefined
  /** Notes that another node has delivered over HTTP, to this `host[:port]`. */
  arrived(host: string): void
  /** When a delivery last arrived at this origin. */
  lastArrivalAt(origin: string): number | undefined
}

export function createPaths({ clock }: ContextWith<'clock'>): Paths {
  const paths = new LRUCache<string, Path>(entryLimit(20_000))
  const arrivals = new LRUCache<string, number>({ max: 16 })
  return {
    sent: (account, to, path) => void paths.set(`${account} ${to}`, path),
    lastTo: (account, to) => paths.peek(`${account} ${to}`),
    arrived: (host) => void arrivals.set(host, clock.now()),
    lastArrivalAt: (origin) => arrivals.get(new URL(origin).host),
  }
}
