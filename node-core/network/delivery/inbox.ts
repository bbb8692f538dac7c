/** The one inbox. A message is acknowledged, and remembered as seen, only after its handlers have returned. */

import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { ignoreErrors, isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { OwnComputers, PeriodKeys } from './computer-types.ts'
import type { Contacts } from './contacts.ts'
import type { Gate } from './gate.ts'
import type { HomeRole } from './home-role.ts'
import type { Identities } from './identities.ts'
import type { DeliveryMetrics } from './metrics.ts'
import { isFinal } from './outbound/failures.ts'
import { createParking, NO_ROOM, Parked } from './parking.ts'
import type { PeerClocks } from './peer-clocks.ts'
import type { SendGate, TransportHost } from './types.ts'
import type { Card } from './wire/card.ts'
import { CLOCK_SKEW_MS, encodeBody, fromCbor, parseObject, sha256, toText } from './wire/encoding.ts'
import {
  dateOf,
  MAX_ENVELOPE_BYTES,
  MAX_REQUEST_BYTES,
  type Payload,
  type Reply,
  sealReply,
  unpackPayload,
  verifyEnvelope,
} from './wire/envelope.ts'
import { type ActorId, control, type Incoming, isDid, type MessageKind, type RequestKind } from './wire/message.ts'
import type { WitnessExchange } from './witness.ts'

const MAX_IN_FLIGHT = 512

interface InboxDeps {
  identities: Identities
  periodKeys: Pick<PeriodKeys, 'held'>
  computers: Pick<OwnComputers, 'otherComputers'>
  role: Pick<HomeRole, 'ownMailRead'>
  contacts: Contacts
  gate: Gate
  metrics: DeliveryMetrics
  grew(account: Did, rows: number): void
  /** `mailed` is the date of an envelope that came through a mailbox. */
  heardFrom(account: Did, who: ActorId, mailed?: number): Promise<void>
  confirm(account: Did, to: Did, result: { id: string; error?: string | undefined }, isUnseen?: boolean): void
  unreadable(account: Did, from: Did, time: number): void
  clocks: PeerClocks
  witness: Pick<WitnessExchange, 'marksFor' | 'take'>
  tasks: Scheduler
  sendGate: Pick<SendGate, 'verdict'>
  stopping: AbortSignal
}
export interface Inbox extends Pick<TransportHost, 'on' | 'answer' | 'receive' | 'receiveCarried' | 'accept'> {
  /** Like `receive`, for an envelope that is already parsed. */
  receiveJson(json: unknown, via?: 'mailbox'): Promise<Uint8Array | undefined>
  readonly parking: ReturnType<typeof createParking>
  /** The reply that `from` would get to a request. */
  answerFor(account: Did, from: Did, type: string, body: Uint8Array): Promise<Uint8Array>
  storableKind(type: string): RequestKind<unknown, unknown> | undefined
  /** The local transport: both accounts are on this node, so the payload needs no envelope. */
  receiveLocal(account: Did, from: Did, payload: Payload): Promise<Uint8Array | undefined>
}

function validated<Body>({ schema }: MessageKind<Body>, message: Incoming<unknown>): Incoming<Body> {
  const result = schema.safeParse(message.body)
  if (!result.success) throw new VivimError('envelope-invalid', 'The body does not match its type.')
  return { ...message, body: result.data }
}
const incoming = (account: Did, from: Did, { id, time, body }: Payload): Incoming<unknown> => ({
  account,
  from,
  id,
  time,
  body: fromCbor(z.unknown(), body),
})
const unknownType = (): VivimError => new VivimError('envelope-invalid', 'This node does not know that type of message.')

export function createInbox(
  context: ContextWith<'accounts' | 'clock' | 'failed' | 'random' | 'storage'>,
  deps: InboxDeps,
): Inbox {
  const { clock, reader, writer } = context
  const { identities, contacts, gate } = deps
  const handlers = new Map<string, ((message: Incoming<unknown>) => void | Promise<void>)[]>()
  const responders = new Map<string, (request: Incoming<unknown>) => Promise<Uint8Array>>()
  const storable = new Map<string, RequestKind<unknown, unknown>>()
  /** Their senders are done with them once they are mailed. */
  const optionalTypes = new Set<string>()
  /** Member lists and keys. No screen shows whether they have arrived. */
  const unseenTypes = new Set<string>()
  const answered = new LRUCache<string, true>({ maxSize: 50_000, sizeCalculation: () => 1 })
  const mayCorrect = createRateLimiter(clock, 1)
  const locked = createLocks()
  const parking = createParking(context, {
    tasks: deps.tasks,
    async handle(account, from, payload) {
      // The sender may have been blocked meanwhile.
      await gate.filter({ account, peer: from, direction: 'in', type: payload.type })
      await handle(payload.type, { ...incoming(account, from, payload), wasParked: true })
    },
    finished: (account, from, { id, receipt }, error) => receipt && deps.confirm(account, from, { id, error }),
  })
  let inFlight = 0

  /** A handler's trouble is logged here, and must not look like a network failure to the sender. */
  function handlerError(error: unknown): VivimError {
    if (isVivimError(error) && error.status < 499) return error
    if (!deps.stopping.aborted && !isVivimError(error, 'peer-unreachable', 'peer-failed'))
      context.failed('handling a message')(error)
    return new VivimError('peer-failed')
  }

  /** Returns false for a duplicate. */
  function handle(type: string, message: Incoming<unknown>, again = false): Promise<boolean> {
    const { id } = context.accountOf(message.account)
    const name = context.keysOf(id).keyed('delivery-seen', JSON.stringify([message.from, type, message.id]))
    return locked(toText(name), async () => {
      if (!again && (await reader.get('SELECT 1 FROM delivery_seen WHERE account = ? AND name = ?', [id, name]))) return false
      const listeners = handlers.get(type)
      if (!listeners) throw unknownType()
      const time = message.time > clock.now() + CLOCK_SKEW_MS ? clock.now() : message.time
      try {
        for (const listener of listeners) await listener({ ...message, time })
      } catch (cause) {
        if (cause instanceof Parked) throw cause
        // A refusal would hold up the sender's later messages, which may take something back.
        if (isVivimError(cause, 'quota-exceeded') && isDid(message.from)) throw new Parked(NO_ROOM)
        // The error travels unencrypted, so its detail stays here.
        throw new VivimError(handlerError(cause).code, undefined, { cause })
      }
      const sql = 'INSERT INTO delivery_seen (account, name, created) VALUES (?, ?, ?) ON CONFLICT DO NOTHING'
      await writer.execute([{ sql, parameters: [id, name, clock.now()] }])
      deps.grew(message.account, 1)
      return true
    })
  }

  async function respond(type: string, request: Incoming<unknown>): Promise<Reply> {
    if (Math.abs(request.time - clock.now()) > CLOCK_SKEW_MS) throw new VivimError('envelope-expired')
    const key = toText(sha256(`${request.from} ${request.id}`))
    if (answered.has(key)) throw new VivimError('envelope-replayed')
    answered.set(key, true)
    try {
      const responder = responders.get(type)
      if (!responder) throw unknownType()
      return { body: await withAllowance('control', () => responder(request)) }
    } catch (error) {
      // A full account is no fault of the node, and none of the sender's business.
      if (isVivimError(error, 'quota-exceeded')) return { code: 'peer-failed' }
      const { code, detail } = handlerError(error)
      return { code, detail }
    }
  }

  async function dispatch(account: Did, from: Did, payload: Payload): Promise<Uint8Array | undefined> {
    const { type, replyKey } = payload
    const message = incoming(account, from, payload)
    if (replyKey) {
      const reply = await respond(type, message)
      const { seen } = await deps.witness.marksFor(account, from)
      return sealReply(replyKey, context.random(12), seen && 'body' in reply ? { ...reply, seen } : reply)
    }
    try {
      if (!(await handle(type, message))) throw new VivimError('envelope-replayed')
    } catch (error) {
      if (!(error instanceof Parked)) throw error
      if (error.isKept) await parking.park(account, { from, reason: error.reason, payload }, error.isKept === 'if-room')
      // A sender that takes no receipts would hold back all its later messages.
      if (payload.receipt) throw new VivimError('message-parked')
    }
    return undefined
  }

  /** Nobody waits for the result of a mailbox's message, so the sender gets it as a receipt. */
  async function dispatchMail(account: Did, from: Did, payload: Payload, isNewRun = false): Promise<undefined> {
    const confirm = (error?: string): void => {
      if (payload.receipt && !optionalTypes.has(payload.type))
        deps.confirm(account, from, { id: payload.id, error }, unseenTypes.has(payload.type))
    }
    try {
      await dispatch(account, from, payload)
      confirm()
    } catch (error) {
      if (isFinal(error)) confirm(error.code === 'envelope-replayed' ? undefined : error.code)
      if (!isVivimError(error, 'message-parked')) throw error
      // A sender that was rolled back uses keys that are spent. An empty receipt returns its marks.
      if (isNewRun) deps.confirm(account, from, { id: '' })
    }
  }

  /** Only contacts count, so that strangers cannot raise a false alarm. Mail tells the time only if it is dated ahead. */
  async function noteDate(dated: ReturnType<typeof dateOf>, via?: 'mailbox'): Promise<void> {
    if (!dated || (via && dated.time < clock.now()) || !(await identities.isHome(dated.to))) return
    const { account, instance, urls, peers } = dated.sender
    const peerIds = peers.flatMap((address) => address.split('/p2p/').slice(1).slice(-1))
    if (await contacts.isSaved(dated.to, account)) deps.clocks.note(instance, dated.time, [...urls, ...peerIds])
  }

  async function verified(json: unknown, via?: 'mailbox'): Promise<ReturnType<typeof verifyEnvelope>> {
    try {
      const envelope = verifyEnvelope(json, clock.now())
      await noteDate(envelope, via)
      return envelope
    } catch (error) {
      if (isVivimError(error, 'envelope-expired', 'record-expired')) await noteDate(dateOf(json), via)
      throw error
    }
  }

  async function admitted<T>(work: () => Promise<T>): Promise<T> {
    inFlight++
    try {
      if (deps.stopping.aborted) throw new VivimError('unavailable')
      if (inFlight > MAX_IN_FLIGHT) throw new VivimError('too-many-requests')
      const result = await work()
      deps.metrics.received.inc({ result: 'ok' })
      return result
    } catch (error) {
      deps.metrics.received.inc({ result: toProblem(error).code })
      throw error
    } finally {
      inFlight--
    }
  }

  /** Answers an envelope for a key that this node lacks, as after a restore. An empty receipt gives its sender the current card. */
  async function correctKey(account: Did, sender: Card, time: number, via?: 'mailbox'): Promise<void> {
    await gate.filter({ account, peer: sender.account, direction: 'in', type: '' })
    await contacts.learn(account, sender)
    // Only a mailed envelope must be requested again. Over a connection, the sender has already seen the failure.
    if (via) deps.unreadable(account, sender.account, time)
    if (!mayCorrect(account, sender.account)) return
    deps.confirm(account, sender.account, { id: '' })
    await deps.heardFrom(account, sender.account, via && time)
  }

  const receiveJson: Inbox['receiveJson'] = (json, via) =>
    admitted(async () => {
      const { sender, to: account, time, open } = await verified(json, via)
      await deps.role.ownMailRead(account)
      const identity = await identities.get(account)
      if (!identity?.here) throw new VivimError('not-home')
      gate.count(sender)
      await gate.checkHost(sender)
      const keys = [...(await deps.periodKeys.held(account)), ...identity.keys]
      const opened = await open(keys).catch(async (error: unknown) => {
        if (!isVivimError(error, 'not-home')) throw error
        await correctKey(account, sender, time, via)
        // Mail is kept for another try only if one of the account's other computers may still send the key.
        if (!via || (await deps.computers.otherComputers(account)).length > 0) throw error
      })
      if (!opened) return undefined
      const { mark, seen, ...payload } = opened
      await gate.filter({ account, peer: sender.account, direction: 'in', type: payload.type }).catch((error: unknown) => {
        // Otherwise a blocked sender would show it as on its way, and keep mailing it.
        if (via && payload.receipt && isFinal(error)) deps.confirm(account, sender.account, { id: payload.id, error: error.code })
        throw error
      })
      // A full disk must not keep out a revocation. The card is checked before it is stored.
      await contacts.learn(account, sender).catch(ignoreErrors('storage-full'))
      clock.check?.saw(time, false)
      const isNewRun = await deps.witness.take(account, sender.account, { mark, seen })
      try {
        return await (via ? dispatchMail(account, sender.account, payload, isNewRun) : dispatch(account, sender.account, payload))
      } finally {
        await deps.heardFrom(account, sender.account, via && time)
      }
    })

  return {
    receiveJson,
    parking,
    async answerFor(account, from, type, body) {
      const responder = responders.get(type)
      if (!responder) throw unknownType()
      return await responder(incoming(account, from, { id: '', type, time: clock.now(), body }))
    },
    async receive(envelope, via) {
      if (envelope.length > MAX_ENVELOPE_BYTES) throw new VivimError('too-large')
      return await receiveJson(parseObject(envelope), via)
    },
    receiveCarried: (account, from, bytes) =>
      admitted(async () => {
        const payload = unpackPayload(bytes)
        const sender = await contacts.get(account, from)
        if (!sender || payload.replyKey) throw new VivimError('envelope-invalid')
        gate.count(sender)
        await gate.checkHost(sender)
        await gate.filter({ account, peer: from, direction: 'in', type: payload.type })
        await dispatchMail(account, from, payload)
      }),
    receiveLocal: (account, from, payload) =>
      admitted(async () => {
        await gate.filter({ account, peer: from, direction: 'in', type: payload.type })
        return dispatch(account, from, payload)
      }),
    accept: ({ type }, message, options) =>
      admitted(async () => {
        const { account, from } = message
        // An HTTP signature proves a URL, never a DID.
        if (isDid(from)) throw new VivimError('proof-invalid')
        if (!(await identities.isHome(account))) throw new VivimError('not-home')
        gate.count(from)
        await gate.checkHost(from)
        await gate.filter({ account, peer: from, direction: 'in', type })
        await deps.heardFrom(account, from)
        return handle(type, message, options?.again)
      }),
    on(kind, handler) {
      if (kind.optional) optionalTypes.add(kind.type)
      if (kind.audience === control.members && kind.allowance !== 'protective') unseenTypes.add(kind.type)
      const listener = (message: Incoming<unknown>): Promise<void> =>
        withAllowance(kind.allowance ?? 'incoming', () => handler(validated(kind, message)))
      handlers.getOrInsert(kind.type, []).push(listener)
    },
    storableKind: (type) => storable.get(type),
    answer(kind, handler, ...[replyGate]) {
      if (kind.storable) storable.set(kind.type, kind)
      responders.set(kind.type, async (given) => {
        const request = validated(kind, given)
        const group = await replyGate?.groupOf(request)
        const isRefused = replyGate && group && (await deps.sendGate.verdict(request.account, group, request.from)) !== 'send'
        return encodeBody(kind.reply, isRefused ? replyGate.refuse() : await handler(request), MAX_REQUEST_BYTES)
      })
    },
  }
}
