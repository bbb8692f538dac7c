/**
 * Members announce their contact cards on their circle's topic. The others learn new addresses and retry queued messages
 * at once. This is only a hint: the outbox guarantees delivery.
 */

import type { ContextWith } from '../../base/feature.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, verifyCard } from '../../network/delivery/index.ts'
import { joinTopic, type PeerHost, type Topic, topicName } from '../../network/p2p/index.ts'
import type { Peer } from '../../ports/p2p.ts'
import type { Circles } from './types.ts'

interface Membership {
  readonly account: Did
  readonly secret: Uint8Array
  readonly members: ReadonlyMap<string, unknown>
}
const REFRESH_MS = 10 * MINUTE

export function linkCircleTopics(
  { clock, random, scheduler, onCommit }: ContextWith<'clock' | 'onCommit' | 'random' | 'scheduler'>,
  host: PeerHost,
  delivery: Pick<Delivery, 'learn' | 'retryNow' | 'onCard'>,
  circles: Pick<Circles, 'rosters' | 'epochKey'>,
): void {
  const cards = new Map<Did, Uint8Array>()
  let active: { refresh(): void; announceAll(): void } | undefined

  async function readMemberships(): Promise<Map<string, Membership[]>> {
    const found: Membership[] = []
    for (const account of cards.keys())
      for (const { id, epoch, members } of await circles.rosters(account)) {
        const secret = epoch && (await circles.epochKey(account, id, epoch))
        if (secret) found.push({ account, members, secret: Buffer.from(secret, 'base64url') })
      }
    return Map.groupBy(found, ({ secret }) => topicName(secret))
  }

  function attach(peer: Peer): void {
    let memberships = new Map<string, Membership[]>()
    const topics = new Map<string, Topic>()
    const unannounced = new Set<string>()
    const learning = new Set<string>()
    const tasks = scheduler.scope('circle gossip', peer.stopped)
    const schedule = { everyMs: REFRESH_MS, gapMs: 2000 }

    const flush = tasks.repeat('announce', schedule, async () => {
      const names = [...unannounced]
      unannounced.clear()
      for (const name of names)
        for (const card of memberships.get(name)?.flatMap(({ account }) => cards.get(account) ?? []) ?? [])
          await topics.get(name)?.publish(card)
    })
    const announce = (name: string): void => {
      unannounced.add(name)
      flush()
    }
    function receive(name: string, card: Uint8Array): void {
      const { account: member, instance } = verifyCard(card, clock.now())
      for (const { account, members } of memberships.get(name) ?? []) {
        const pair = account + member
        if (!members.has(member) || learning.has(pair)) continue
        learning.add(pair)
        void delivery
          .learn(account, card)
          // Delivery rejects an outdated card, which needs no action.
          .then(
            () => delivery.retryNow(instance),
            () => {},
          )
          .finally(() => learning.delete(pair))
      }
    }
    const refresh = tasks.repeat('refresh', schedule, async () => {
      memberships = await readMemberships()
      for (const [name, topic] of topics) {
        if (memberships.has(name)) continue
        topic.leave()
        topics.delete(name)
      }
      for (const [name, [first]] of memberships) {
        if (!first || topics.has(name)) continue
        topics.set(
          name,
          joinTopic(
            peer,
            first.secret,
            random,
            (card) => receive(name, card),
            () => announce(name),
          ),
        )
        announce(name)
      }
    })
    active = { refresh, announceAll: () => [...topics.keys()].forEach(announce) }
  }

  host.use(attach)
  onCommit(() => active?.refresh())
  delivery.onCard(({ account, bytes }) => {
    cards.set(account, bytes)
    active?.refresh()
    active?.announceAll()
  })
}
