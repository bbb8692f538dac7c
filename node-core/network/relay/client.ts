/** A node's use of relays: reservations, its own mailboxes, other people's mailboxes and directories. */

import type { ContextWith } from '../../base/feature.ts'
import type { RelayStatus } from '../../contract/api/network.ts'
import { backoff } from '../../contract/backoff.ts'
import { HOUR } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { Peer, PeerTarget } from '../../ports/p2p.ts'
import type { Contact, TransportHost } from '../delivery/index.ts'
import { activeRelays, callRpc, type PeerHost, serveRpc } from '../p2p/index.ts'
import { openMail, sealMail } from './mail-cipher.ts'
import { collect, deposit, lookUp, MAX_LISTED_CARDS, notify, register, relayInfo } from './protocol.ts'

const CHECK_MS = 60_000
/** How long other work waits for a relay's first connection, and for its mailbox to be read. */
const WAIT_MS = { connecting: 10_000, reading: 60_000 }
const REFUSAL_DELAYS = { first: CHECK_MS / 2, most: 6 * HOUR }

export function createRelayClient(
  { after: startTimer, instance, clock, scheduler }: ContextWith<'after' | 'clock' | 'instance' | 'scheduler'>,
  host: PeerHost,
  delivery: Pick<TransportHost, 'addTransport' | 'noteTime' | 'onCard' | 'receive'>,
): { status(): RelayStatus[] } {
  const cards = new Map<Did, Uint8Array>()
  const links = new Map<string, { status: RelayStatus; check(): void }>()
  /** Anyone can fill a mailbox with messages that are refused. They are skipped for a growing time, to save bandwidth. */
  const refusals = new Map<string, { after: number; count: number; until: number }>()
  const readings = new Set<Promise<void>>()

  /** Makes `collected` wait until the returned function is called, or the time is up. */
  function beginReading(milliseconds: number): () => void {
    const { promise, resolve } = Promise.withResolvers<void>()
    const cancel = startTimer(milliseconds, end)
    function end(): void {
      cancel()
      readings.delete(promise)
      resolve()
    }
    readings.add(promise)
    return end
  }
  /** A relay that cannot be reached does not count against the result, since a helping friend is often offline. */
  async function collected(): Promise<boolean> {
    if (activeRelays(host.settings()).length > 0) await host.settled()
    // The second turn covers a reading that began during the wait for a connection.
    for (let turn = 0; turn < 2 && readings.size > 0; turn++) await Promise.all(readings)
    return true
  }

  /** `done`: handled, or it never can be. `refused`: may be accepted later, for example once a clock is right. */
  async function receive(message: Uint8Array): Promise<'done' | 'refused' | 'failed'> {
    try {
      await delivery.receive(await openMail(message, instance.privateKey), 'mailbox')
      return 'done'
    } catch (error) {
      if (!isVivimError(error) || error.status >= 500 || ['too-many-requests', 'cancelled'].includes(error.code)) return 'failed'
      return error.retryable ? 'refused' : 'done'
    }
  }

  /** Error: `unavailable` if messages were left for another attempt. */
  async function emptyMailbox(peer: Peer, relay: PeerTarget): Promise<void> {
    const paused = refusals.get(relay.id)
    const isPaused = paused !== undefined && clock.monotonic() < paused.until
    let after = isPaused ? paused.after : 0
    const outcomes = new Set<string>()
    const done: number[] = []
    for (;;) {
      const batch = await callRpc(peer, relay, collect, { after, done: done.splice(0) })
      if (batch.length === 0) break
      for (const { id, message } of batch) {
        if (id <= after) throw new VivimError('bad-request', 'The relay repeated a message.')
        after = id
        const outcome = await receive(message)
        outcomes.add(outcome)
        if (outcome === 'done') done.push(id)
      }
    }
    if (outcomes.has('failed')) throw new VivimError('unavailable')
    if (isPaused) paused.after = after
    else if (outcomes.has('refused')) {
      const count = (paused?.count ?? 0) + 1
      refusals.set(relay.id, { after, count, until: clock.monotonic() + backoff(REFUSAL_DELAYS, count) })
    } else refusals.delete(relay.id)
  }

  async function checkRelay(peer: Peer, status: RelayStatus): Promise<void> {
    const relay = targetOf(status.address)
    const failure = await peer.reserve(status.address).catch((error: unknown) => error)
    const connected = peer.isConnected(relay.id)
    const listed = host.settings().listed ? [...cards.values()].slice(0, MAX_LISTED_CARDS) : []
    // A plain circuit relay has no mailboxes.
    status.mailbox =
      connected &&
      (await callRpc(peer, relay, register, { cards: listed }).then(
        () => true,
        () => false,
      ))
    status.state = !failure ? 'connected' : connected ? 'refused' : 'unreachable'
    if (status.mailbox) {
      const { time } = await callRpc(peer, relay, relayInfo, null).catch(() => ({ time: undefined }))
      if (time) delivery.noteTime(relay.id, time)
    }
    // A node that is no longer a member can still collect what was stored for it.
    if (status.mailbox || status.state === 'refused') await emptyMailbox(peer, relay).finally(beginReading(WAIT_MS.reading))
    if (failure) throw failure
  }

  async function leaveMessage(to: Contact, envelope: Uint8Array, signal: AbortSignal): Promise<undefined> {
    const peer = await host.peer()
    const request = { to: peerIdOf(to.instance), message: await sealMail(envelope, to.instance) }
    let cause: unknown
    // A node that helps its friends lists itself, but is no mailbox for itself.
    for (const relay of to.relays.filter((one) => !one.endsWith(request.to))) {
      try {
        await callRpc(peer, targetOf(relay), deposit, request, signal)
        return
      } catch (error) {
        if (!isVivimError(cause, 'mailbox-full')) cause = error
      }
    }
    // Only the recipient may reject a message permanently, so no other code from a relay is passed on.
    throw isVivimError(cause, 'mailbox-full') ? cause : new VivimError('peer-unreachable', undefined, { cause })
  }

  delivery.addTransport({
    name: 'mailbox',
    mailbox: true,
    reaches: (to) => host.state() !== 'off' && to.relays.length > 0,
    send: leaveMessage,
    collected,
    async resolve(account, signal) {
      const peer = await host.settled()
      if (!peer) return undefined
      const lookups = activeRelays(host.settings()).map((relay) =>
        callRpc(peer, targetOf(relay), lookUp, account, signal).catch(() => null),
      )
      return (await Promise.all(lookups)).find((card) => card !== null)
    },
  })
  delivery.onCard(({ account, bytes }) => {
    cards.set(account, bytes)
    if (host.settings().listed) for (const { check } of links.values()) check()
  })

  host.use(async (peer) => {
    peer.stopped.addEventListener('abort', () => links.clear())
    const checkPeer = (id: string): void => {
      for (const [address, { check }] of links) if (targetOf(address).id === id) check()
    }
    peer.onDisconnect(checkPeer)
    await serveRpc(peer, notify, (_, from) => {
      checkPeer(from)
      return null
    })
    // The status shows a relay's failure, so it is not logged.
    const tasks = scheduler.scope(() => {}, peer.stopped)
    for (const address of activeRelays(host.settings())) {
      const status: RelayStatus = { address, state: 'connecting', mailbox: false }
      const endFirst = beginReading(WAIT_MS.connecting)
      peer.stopped.addEventListener('abort', endFirst)
      const check = tasks.repeat(address, { everyMs: CHECK_MS }, () => checkRelay(peer, status).finally(endFirst))
      links.set(address, { status, check })
    }
  })

  return {
    status: () =>
      host.settings().relays.map((address) => ({ address, state: 'unused', mailbox: false, ...links.get(address)?.status })),
  }
}
