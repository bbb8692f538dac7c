/** Relays signals between an account's devices and the other person's node, and decides who may ring. */

import type { z } from 'zod'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { defineCollection } from '../../base/records/index.ts'
import {
  callSettings,
  type calls,
  type EndReason,
  type IceServer,
  RING_MS,
  type Signal,
  type SignalEvent,
} from '../../contract/api/social/calls.ts'
import type { ChatMessage } from '../../contract/api/social/chats.ts'
import type { PresenceEvent } from '../../contract/api/social/presence.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import { queueEvents } from '../../util/async-queue.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Notifications } from '../notifications/index.ts'
import type { PresenceService } from '../presence/index.ts'
import { type AcquaintanceDeps, isAcquaintance } from './acquaintance.ts'
import { signFingerprints, verifyFingerprints } from './fingerprints.ts'
import { answerRequest, endRequest, iceRequest, missedMessage, offerRequest } from './messages.ts'
import { type Call, createCallStore } from './store.ts'
import { createViaHome, type Step, type ViaHomeDeps } from './via-home.ts'

const MAX_RINGING_PER_PERSON = 4
const OFFERS_PER_HOUR = 120
const ICE_SIGNALS_PER_CALL = 50
const TIMEOUT_MS = 20_000

const settings = defineCollection({
  name: 'calls.settings',
  source: 'none',
  subject: 'account',
  schema: callSettings,
  merge: (a, b) => ({ enabled: a.enabled && b.enabled, relayOnly: a.relayOnly || b.relayOnly }),
  repeated: 'merged',
})

type InputOf<Name extends keyof typeof calls> = z.output<(typeof calls)[Name]['input']>

interface CallsDeps extends AcquaintanceDeps, ViaHomeDeps {
  delivery: ViaHomeDeps['delivery'] &
    Pick<Delivery, 'answer' | 'contact' | 'isHome' | 'on' | 'request' | 'send' | 'sign' | 'verify'>
  notifications: Notifications
  presence: PresenceService
  /** Adds the call to the chat's history, or updates it there. */
  logCall(account: Did, call: { id: string; peer: Did; time?: number }, state: NonNullable<ChatMessage['call']>): void
  iceServers(account: Did): Promise<IceServer[]>
  /** Tries for a while to connect to the other node, if only mail can bring that about. */
  meet(account: Did, peer: Did): Promise<void>
}

/** Blocks, strangers and disabled calls get the same answer. */
const refused = (): VivimError => new VivimError('forbidden', 'This person does not accept calls or files from you.')
const noticeOf = ({ id, peer }: Omit<Call, 'stage'>) => ({ kind: 'call' as const, from: peer, key: id })

export function createCalls(
  context: ContextWith<'after' | 'clock' | 'config' | 'failed' | 'presence' | 'pubsub' | 'random' | 'records'>,
  deps: CallsDeps,
): Feature<typeof calls> {
  const { clock, random, records } = context
  const { delivery, people, notifications } = deps
  /** WebRTC would reveal the user's IP address. */
  const allowed = !context.config.torOnly
  const store = createCallStore(context)
  const mayOffer = createRateLimiter(clock, OFFERS_PER_HOUR)
  const maySendIce = createRateLimiter(clock, ICE_SIGNALS_PER_CALL)
  const settingsOf = async (account: Did) => (await records(account).get(settings, 'self')) ?? { enabled: true, relayOnly: false }
  const timeout = (): AbortSignal => AbortSignal.timeout(TIMEOUT_MS)

  const newId = (): string => toBase32(random(16))
  const viaHome = createViaHome(context, deps, { onStep: take, onSignal: mirror })

  async function emit(account: Did, call: Omit<Call, 'stage'>, fields: Partial<Signal>): Promise<void> {
    await store.emit(account, call, fields)
    await viaHome.passOn(account, { id: call.id, peer: call.peer, kind: call.kind, ...fields })
  }
  function assertAllowed(): void {
    if (!allowed) throw new VivimError('forbidden', 'Calls and direct transfers are off while the node uses only Tor.')
  }
  async function mayRing(account: Did, from: Did): Promise<boolean> {
    if (!allowed || from === account || !(await settingsOf(account)).enabled) return false
    return await isAcquaintance(deps, account, from)
  }
  /** With `from`, a call with someone else does not exist. */
  async function requireCall(account: Did, id: string, from?: string): Promise<Call> {
    const call = await store.get(account, id)
    if (!call || (from !== undefined && call.peer !== from)) throw new VivimError('not-found', 'There is no such call.')
    return call
  }
  function log(account: Did, call: Omit<Call, 'stage'> & { time?: number }, end?: EndReason): void {
    const { kind, outgoing, answered } = call
    if (kind === 'file') return
    const outcome = answered ? 'answered' : end === 'declined' ? 'declined' : 'unanswered'
    const length = answered && end ? { seconds: Math.max(0, Math.round((clock.now() - answered) / 1000)) } : {}
    const ringing = answered || end ? {} : { ringsUntil: clock.now() + RING_MS }
    deps.logCall(account, call, { video: kind === 'video', outgoing, outcome, ...length, ...ringing })
  }
  async function activate(account: Did, ringing: Call): Promise<Call> {
    const call = { ...ringing, answered: clock.now() }
    if (!(await store.advance(account, call, 'active'))) throw notRinging()
    log(account, call)
    return call
  }
  async function finish(account: Did, call: Omit<Call, 'stage'>, end: EndReason): Promise<boolean> {
    const first = await store.advance(account, call, 'ended')
    if (first) await emit(account, call, { end })
    // A muted person's call is not listed.
    if (first && (call.outgoing || call.answered || !(await people.isHidden(account, call.peer)))) log(account, call, end)
    return first
  }
  /** Ends the call if the other node does not take an offer or answer. */
  async function orFail(account: Did, call: Omit<Call, 'stage'>, sending: Promise<null>): Promise<void> {
    try {
      await sending
    } catch (cause) {
      await finish(account, call, 'failed')
      if (isVivimError(cause, 'forbidden')) throw refused()
      if (call.outgoing && (!isVivimError(cause) || cause.retryable)) await leaveMissedCall(account, call)
      throw isVivimError(cause) ? cause : new VivimError('peer-unreachable', undefined, { cause })
    }
  }
  const notRinging = (): VivimError => new VivimError('conflict', 'The call was already answered or has ended.')

  delivery.answer(offerRequest, async ({ account, from, body: { id, kind, file, sdp, proof } }) => {
    if (!isDid(from) || !(await mayRing(account, from))) throw refused()
    if ((kind === 'file') !== (file !== null)) throw new VivimError('bad-request')
    const ringing = (await store.list(account)).filter(({ peer, stage }) => peer === from && stage === 'ringing')
    if (ringing.length >= MAX_RINGING_PER_PERSON || !mayOffer(account, from)) throw new VivimError('too-many-requests')
    const fingerprints = await verifyFingerprints(delivery, account, from, { id, type: 'offer', sdp, proof })
    const call = { id, peer: from, kind, outgoing: false }
    if (!(await store.advance(account, call, 'ringing'))) throw new VivimError('already-there')
    // A muted person's call goes unanswered, so that they cannot tell.
    if (await people.isHidden(account, from)) return null
    // The notification stays as the missed call, unless the user reacts.
    if (!file) await notifications.notify(account, noticeOf(call))
    log(account, call)
    await emit(account, call, { offer: { type: 'offer', sdp, fingerprints }, ...(file && { file }) })
    return null
  })
  async function leaveMissedCall(account: Did, { id, peer, kind }: Omit<Call, 'stage'>): Promise<void> {
    if (kind === 'file') return
    // Catching up does not recover a missed call, so the message is repeated until its receipt arrives. Nodes without period keys
    // send no receipt for it.
    const message = { ...missedMessage, optional: !(await delivery.contact(account, peer))?.periods }
    await records(account).update((batch) => delivery.send(batch, account, message, { id, kind }, [peer]))
  }
  delivery.on(missedMessage, async ({ account, from, time, body }) => {
    if (!isDid(from) || !(await mayRing(account, from)) || (await people.isHidden(account, from))) return
    if ((await store.get(account, body.id)) || !mayOffer(account, from)) return
    const call = { ...body, peer: from, outgoing: false }
    await notifications.notify(account, { ...noticeOf(call), written: time })
    log(account, { ...call, time }, 'unanswered')
  })

  delivery.answer(answerRequest, async ({ account, from, body: { id, sdp, proof } }) => {
    const call = await requireCall(account, id, from)
    const fingerprints = await verifyFingerprints(delivery, account, call.peer, { id, type: 'answer', sdp, proof })
    if (!call.outgoing) throw notRinging()
    await activate(account, call)
    await emit(account, call, { answer: { type: 'answer', sdp, fingerprints } })
    return null
  })
  delivery.answer(iceRequest, async ({ account, from, body: { id, ice } }) => {
    const call = await requireCall(account, id, from)
    if (call.stage === 'ended') throw new VivimError('conflict', 'The call has ended.')
    if (!maySendIce(account, id)) throw new VivimError('too-many-requests')
    await emit(account, call, { ice })
    return null
  })
  delivery.answer(endRequest, async ({ account, from, body: { id, reason } }) => {
    await finish(account, await requireCall(account, id, from), reason)
    return null
  })

  async function offer(account: Did, { peer, sdp, kind, file: offered, id = newId() }: InputOf<'calls.offer'>): Promise<void> {
    assertAllowed()
    const file = offered ?? null
    if (peer === account) throw new VivimError('bad-request', 'You cannot call yourself.')
    if ((kind === 'file') !== (file !== null)) throw new VivimError('bad-request', 'file goes with the kind “file” only.')
    if (await people.isBlocked(account, peer)) throw new VivimError('forbidden', 'Unblock this person first.')
    if (!(await delivery.isHome(account))) throw new VivimError('not-home', 'The home node has just changed. Call again.')
    const proof = await signFingerprints(delivery, account, peer, { id, type: 'offer', sdp })
    if (!mayOffer(account, `to ${peer}`)) throw new VivimError('too-many-requests')
    const call = { id, peer, kind, outgoing: true }
    if (!(await store.advance(account, call, 'ringing'))) throw new VivimError('already-there')
    log(account, call)
    await deps.meet(account, peer)
    // The caller may have hung up meanwhile.
    if ((await store.get(account, id))?.stage !== 'ringing') return await leaveMissedCall(account, call)
    await orFail(account, call, delivery.request(account, peer, offerRequest, { id, kind, file, sdp, proof }, timeout()))
  }
  async function answer(account: Did, { id, sdp }: InputOf<'calls.answer'>): Promise<void> {
    assertAllowed()
    const call = await requireCall(account, id)
    const proof = await signFingerprints(delivery, account, call.peer, { id, type: 'answer', sdp })
    if (call.outgoing) throw notRinging()
    const active = await activate(account, call)
    await emit(account, call, { accepted: true })
    await orFail(account, active, delivery.request(account, call.peer, answerRequest, { id, sdp, proof }, timeout()))
    await notifications.retract(account, noticeOf(call))
  }
  async function sendIce(account: Did, { id, ice }: InputOf<'calls.ice'>): Promise<void> {
    assertAllowed()
    const { peer, stage, outgoing } = await requireCall(account, id)
    // Candidates reveal addresses, so none leave before the user has accepted.
    if (stage !== 'active' && !(outgoing && stage === 'ringing')) throw new VivimError('conflict', 'The call is not active.')
    await delivery.request(account, peer, iceRequest, { id, ice }, timeout())
  }
  async function hangUp(account: Did, { id, reason }: InputOf<'calls.end'>): Promise<void> {
    const call = await requireCall(account, id)
    if (!(await finish(account, call, reason))) return
    if (reason === 'declined') await notifications.retract(account, noticeOf(call))
    // If the other node is gone, its browser notices the closed connection or the ringing times out.
    await Promise.allSettled([delivery.request(account, call.peer, endRequest, { id, reason }, timeout())])
  }
  function take(account: Did, step: Step): Promise<void> {
    if ('offer' in step) return offer(account, step.offer)
    if ('answer' in step) return answer(account, step.answer)
    return 'ice' in step ? sendIce(account, step.ice) : hangUp(account, step.end)
  }
  /** A call stays with the computer that began its signalling. */
  async function route(account: Did, id: string, step: Step): Promise<Record<string, never>> {
    const via = (await store.get(account, id))?.via
    await (via ? viaHome.ask(account, via, step) : take(account, step))
    return {}
  }
  /** Shows the home node's signal to this computer's devices. */
  async function mirror(account: Did, signal: Signal, via: Did): Promise<void> {
    if (!allowed) return
    const { id, peer, kind } = signal
    const call = { id, peer, kind, via, outgoing: (await store.get(account, id))?.outgoing ?? !signal.offer }
    if (!signal.ice) await store.advance(account, call, signal.end ? 'ended' : signal.offer ? 'ringing' : 'active')
    await store.emit(account, call, signal)
  }

  return {
    handlers: {
      async 'calls.offer'({ id = newId(), ...rest }, { account }) {
        assertAllowed()
        await people.requireProfile(account)
        if (!(await delivery.isHome(account))) {
          const call = { id, peer: rest.peer, kind: rest.kind, outgoing: true, via: await viaHome.home(account) }
          if (!(await store.advance(account, call, 'ringing'))) throw new VivimError('already-there')
        }
        await route(account, id, { offer: { id, ...rest } })
        return { id }
      },
      'calls.answer': (input, { account }) => route(account, input.id, { answer: input }),
      'calls.ice': (input, { account }) => route(account, input.id, { ice: input }),
      'calls.end': (input, { account }) => route(account, input.id, { end: input }),
      async 'calls.poll'({ peer, lastEventId = '0' }, { account }) {
        const events = (await store.signals(account, lastEventId)).filter(({ data }) => data.peer === peer)
        return { items: events.map(({ data }) => data), lastEventId: events.at(-1)?.id ?? lastEventId }
      },
      'calls.signals': ({ lastEventId }, { account, signal }) => queueEvents(signal, store.source(account, lastEventId)),
      'calls.stream': ({ lastEventId }, { account, signal }) =>
        queueEvents<SignalEvent | PresenceEvent>(signal, deps.presence.source(account), store.source(account, lastEventId)),
      async 'calls.ice-servers'(_, { account }) {
        assertAllowed()
        return {
          iceServers: await deps.iceServers(account),
          iceTransportPolicy: (await settingsOf(account)).relayOnly ? 'relay' : 'all',
        }
      },
      'calls.settings': async (_, { account }) => ({ ...(await settingsOf(account)), available: allowed }),
      'calls.configure': (change, { account }) =>
        records(account).update(async (batch) => {
          const current = (await batch.get(settings, 'self')) ?? (await settingsOf(account))
          const next = { enabled: change.enabled ?? current.enabled, relayOnly: change.relayOnly ?? current.relayOnly }
          batch.put(settings, 'self', next)
          return next
        }),
    },
  }
}
