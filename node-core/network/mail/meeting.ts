/**
 * Connects two nodes that are both online but cannot find each other, with one mail each way. The mails carry current contact
 * cards and a WebRTC offer and answer. A node offers only when the user calls, or when fresh mail shows that a contact is online.
 */

import { setTimeout as delay } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { backoff } from '../../contract/backoff.ts'
import { HOUR, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { IceServer, Peer } from '../../ports/p2p.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { type Contact, type Delivery, defineMessage, type Incoming, isDid } from '../delivery/index.ts'
import { type PeerHost, targetOfContact } from '../p2p/index.ts'

/** Mail that is older than this says nothing about whether its sender is online. It allows for clocks that differ a little. */
const FRESH_MS = 3 * MINUTE
/** Between offers to a contact that the user did not ask for. A connection resets it. */
const OFFER_AGAIN = { first: 10 * MINUTE, most: 6 * HOUR }
/** How long a call waits for the connection. */
const WAIT_MS = 20_000
const SIGNALS_PER_HOUR = 12

/** Without `sdp` the sender has no WebRTC, and only the addresses in its card can be tried. */
const signal = z.object({ id: z.string().max(32), sdp: z.string().max(8192).optional() })
/** Offers a direct WebRTC connection to a node that was reached by mail. @since 0.2.0 */
export const meetingOffer = defineMessage('meeting.offer', 'person', signal)
/** Accepts a `meeting.offer`. @since 0.2.0 */
export const meetingAnswer = defineMessage('meeting.answer', 'person', signal)

interface MeetingDeps {
  delivery: Pick<Delivery, 'contact' | 'on' | 'onContact' | 'sendOnce'>
  host: PeerHost
  /** False for strangers, because signals reveal this computer's addresses, and while the account cannot receive mail. */
  mayMeet(account: Did, who: Did): Promise<boolean>
  iceServers(account: Did): Promise<IceServer[]>
}
export interface Meeting {
  /** Resolves when this node is connected to the other person's, or when it is clear that mail will not connect them soon. */
  meet(account: Did, who: Did): Promise<void>
}

export function createMeeting(context: ContextWith<'clock' | 'random' | 'scheduler'>, deps: MeetingDeps): Meeting {
  const { clock, random } = context
  const { delivery, host } = deps
  const tasks = context.scheduler.scope('meeting a contact by mail')
  const maySignal = createRateLimiter(clock, SIGNALS_PER_HOUR)
  /** By account and contact. */
  const open = new LRUCache<string, { id: string; accept?: ((sdp: string) => void) | undefined }>({ max: 64, ttl: 60_000 })
  const offered = new LRUCache<string, { count: number; again: number }>(entryLimit(10_000))
  const isFresh = (time: number): boolean => Math.abs(clock.now() - time) < FRESH_MS
  const dial = (peer: Peer, card: Contact): void => void peer.connect(targetOfContact(card)).catch(ignoreErrors())

  async function contactOf(account: Did, who: string): Promise<{ peer: Peer; card: Contact; id: string } | undefined> {
    const peer = host.current()
    const card = peer && isDid(who) && (await deps.mayMeet(account, who)) ? await delivery.contact(account, who) : undefined
    return peer && card?.mail ? { peer, card, id: peerIdOf(card.instance) } : undefined
  }

  async function offer(account: Did, who: Did): Promise<void> {
    const contact = await contactOf(account, who)
    if (!contact || contact.peer.isConnected(contact.id) || !maySignal(account, `offer ${who}`)) return
    const count = (offered.get(account + who)?.count ?? 0) + 1
    offered.set(account + who, { count, again: clock.now() + backoff(OFFER_AGAIN, count) })
    const id = toBase32(random(16))
    const made = await contact.peer.webRtc?.offer(contact.id, await deps.iceServers(account))
    open.set(account + who, { id, accept: made?.accept })
    void made?.connected.then((isConnected) => isConnected && offered.delete(account + who))
    await delivery.sendOnce(account, who, meetingOffer, { id, sdp: made?.sdp })
  }

  async function answer({ account, from, body: { id, sdp } }: Incoming<z.output<typeof signal>>): Promise<void> {
    const contact = await contactOf(account, from)
    if (!contact || !maySignal(account, `answer ${from}`)) return
    const { peer, card } = contact
    // An existing connection is no reason to decline: the other node may have restarted.
    const own = sdp && (await peer.webRtc?.answer(contact.id, await deps.iceServers(account), sdp))
    await delivery.sendOnce(account, from, meetingAnswer, { id, sdp: own })
    if (!own) dial(peer, card)
  }

  delivery.on(meetingOffer, async (message) => {
    const { account, from, time } = message
    if (!isFresh(time) || !(await contactOf(account, from))) return
    // The offer is fresh mail too, and must not cause a second one in return.
    offered.set(account + from, { count: 0, ...offered.get(account + from), again: clock.now() + OFFER_AGAIN.first })
    tasks.run(`answer ${account} ${from}`, () => answer(message).catch(ignoreErrors()))
  })
  delivery.on(meetingAnswer, async ({ account, from, body: { id, sdp } }) => {
    const waiting = open.get(account + from)
    if (waiting?.id !== id) return
    open.delete(account + from)
    if (sdp && waiting.accept) return waiting.accept(sdp)
    const contact = await contactOf(account, from)
    if (contact) dial(contact.peer, contact.card)
  })
  delivery.onContact((account, who, mailedAt) => {
    if (mailedAt === undefined || !isFresh(mailedAt) || (offered.get(account + who)?.again ?? 0) > clock.now()) return
    tasks.run(`offer ${account} ${who}`, async () => {
      if ((offered.get(account + who)?.again ?? 0) <= clock.now()) await offer(account, who).catch(ignoreErrors())
    })
  })

  return {
    async meet(account, who) {
      const contact = await contactOf(account, who)
      // A node with a web address is reached there.
      if (!contact || contact.card.urls.length > 0) return
      const { peer, card, id } = contact
      dial(peer, card)
      for (let waited = 0; waited < WAIT_MS && !peer.isConnected(id) && !peer.stopped.aborted; waited += 100) {
        // A dial that works is usually done by then, and saves the mail.
        if (waited === 1000) tasks.run(`offer ${account} ${who}`, () => offer(account, who).catch(ignoreErrors()))
        await delay(100)
      }
    },
  }
}
