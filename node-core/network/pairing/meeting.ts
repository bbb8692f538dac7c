/**
 * Connects two computers of one account, so that the library can follow. The one that lacks content mails a WebRTC offer. If the
 * other one is off, the offer waits in the mailbox. Its late answer then shows that it is back, and a new offer follows.
 */

import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { did } from '../../contract/api/fields.ts'
import { attempt } from '../../contract/attempt.ts'
import { backoff } from '../../contract/backoff.ts'
import { HOUR } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { IceServer, Peer } from '../../ports/p2p.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Computers } from '../computers/index.ts'
import type { PeerHost } from '../p2p/index.ts'

/** Gives an ordinary dial a head start, and lets several waiting offers get one answer. */
const PAUSE_MS = 1500
/** An attempt ends after a minute, so a later answer would leave too little time to connect. */
const OFFER_MS = 45_000
const MAILBOX_POLL_MS = 5000
/** Between offers that led to no connection. */
const OFFER_AGAIN = { first: 120_000, most: 6 * HOUR }
const SIGNALS_PER_HOUR = 12
const MAX_ADDRESSES = 32

const signalSchema = z.object({
  kind: z.enum(['offer', 'answer']),
  id: z.string().max(32),
  instance: did,
  addresses: z.array(z.string().max(512)).max(MAX_ADDRESSES),
  /** Null if the sender has no WebRTC. */
  sdp: z.string().max(8192).nullable(),
})
type Signal = z.output<typeof signalSchema>

interface Offer {
  readonly id: string
  readonly time: number
  /** Offers since the last connection. */
  readonly count: number
  readonly accept: ((sdp: string) => void) | undefined
  /** `missed`: the answer came too late. */
  state: 'sent' | 'answered' | 'missed'
}
interface MeetingDeps {
  readonly computers: Pick<Computers, 'onOnline' | 'onSignal' | 'signal'>
  readonly host: Pick<PeerHost, 'settled' | 'use'>
  otherComputers(account: Did): Promise<readonly { device: Did; instance?: Did | undefined }[]>
  hasMail(account: Did): boolean
  iceServers(account: Did): Promise<IceServer[]>
  lacksContent(account: Did): Promise<boolean>
  syncNow(account: Did, signal: AbortSignal): Promise<unknown>
}

export function meetOwnComputers(
  { accounts, clock, instance, random, scheduler }: ContextWith<'accounts' | 'clock' | 'instance' | 'random' | 'scheduler'>,
  { computers, host, ...deps }: MeetingDeps,
): void {
  const tasks = scheduler.scope('connecting to your other computer')
  const maySignal = createRateLimiter(clock, SIGNALS_PER_HOUR)
  /** The last offer to each peer id. */
  const offers = new Map<string, Offer>()
  /** By peer id. */
  const owners = new Map<string, Did>()

  function send(peer: Peer, account: Did, device: Did, signal: Pick<Signal, 'kind' | 'id' | 'sdp'>): Promise<void> {
    const addresses = peer.addresses().slice(0, MAX_ADDRESSES)
    return computers.signal(account, device, encode({ ...signal, instance: instance.did, addresses }))
  }

  async function offer(peer: Peer, account: Did, device: Did, target: string): Promise<void> {
    const last = offers.get(target)
    const wait = last && last.state !== 'missed' ? last.time + backoff(OFFER_AGAIN, last.count) - clock.now() : 0
    if (wait > 0) return last?.state === 'answered' ? review(account, wait) : undefined
    if (!maySignal(account, `offer ${device}`)) return review(account, maySignal.remainingMs(account))
    const [id, time] = [toBase32(random(16)), clock.now()]
    const made = await peer.webRtc?.offer(target, await deps.iceServers(account))
    offers.set(target, { id, time, count: (last?.count ?? 0) + 1, accept: made?.accept, state: 'sent' })
    await send(peer, account, device, { kind: 'offer', id, sdp: made?.sdp ?? null })
  }

  function review(account: Did, delay = PAUSE_MS): void {
    tasks.later(`offer ${account}`, delay, async () => {
      const peer = await host.settled()
      if (!peer || !accounts().some((open) => open.did === account)) return
      for (const other of await deps.otherComputers(account)) {
        if (!other.instance) continue
        const target = peerIdOf(other.instance)
        owners.set(target, account)
        if (peer.isConnected(target) || !(await deps.lacksContent(account))) continue
        if (!deps.hasMail(account)) return review(account, MAILBOX_POLL_MS)
        await offer(peer, account, other.device, target).catch(() => {
          offers.delete(target)
          review(account, OFFER_AGAIN.first)
        })
      }
    })
  }

  async function answer(account: Did, device: Did, { id, sdp, addresses, instance: from }: Signal): Promise<void> {
    const peer = await host.settled()
    if (!peer || !maySignal(account, `answer ${device}`)) return
    peer.connect({ id: peerIdOf(from), addresses }).catch(() => {})
    const own = sdp && (await peer.webRtc?.answer(peerIdOf(from), await deps.iceServers(account), sdp))
    await send(peer, account, device, { kind: 'answer', id, sdp: own ?? null })
  }

  async function accept(account: Did, { id, sdp, addresses, instance: from }: Signal): Promise<void> {
    const last = offers.get(peerIdOf(from))
    if (last?.id !== id || last.state !== 'sent') return
    last.state = clock.now() - last.time < OFFER_MS ? 'answered' : 'missed'
    if (sdp && last.state === 'answered') last.accept?.(sdp)
    const peer = await host.settled()
    peer?.connect({ id: peerIdOf(from), addresses }).catch(() => {})
    review(account)
  }

  computers.onOnline((account) => review(account))
  computers.onSignal((account, device, bytes) => {
    const signal = signalSchema.safeParse(attempt(() => decode(bytes))).data
    if (!signal) return
    owners.set(peerIdOf(signal.instance), account)
    if (signal.kind === 'answer') tasks.run(`accept ${signal.id}`, () => accept(account, signal))
    else tasks.later(`answer ${device}`, PAUSE_MS, () => answer(account, device, signal).catch(ignoreErrors()))
  })
  host.use((peer) => {
    offers.clear()
    for (const open of accounts()) review(open.did)
    peer.onConnect((id) => {
      const account = owners.get(id)
      offers.delete(id)
      if (account) tasks.run(`sync ${account}`, () => deps.syncNow(account, tasks.signal).catch(ignoreErrors()))
    })
    peer.onDisconnect((id) => {
      const account = owners.get(id)
      if (account) review(account)
    })
  })
}
