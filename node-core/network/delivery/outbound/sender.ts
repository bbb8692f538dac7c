/** One attempt to reach one recipient, over whichever transport works. */
import { z } from 'zod'
import type { ContextWith } from '../../../base/feature.ts'
import { isVivimError, toProblem, VivimError } from '../../../contract/errors.ts'
import { type Did, toBase32 } from '../../../contract/ids.ts'
import type { Contacts } from '../contacts.ts'
import type { Discovery } from '../discovery.ts'
import type { Gate } from '../gate.ts'
import type { Identities } from '../identities.ts'
import type { Inbox } from '../inbox.ts'
import type { DeliveryMetrics } from '../metrics.ts'
import type { Bridge, Delivery, Transport } from '../types.ts'
import type { Card } from '../wire/card.ts'
import { encodeBody, fromCbor, toCbor } from '../wire/encoding.ts'
import { MAX_REQUEST_BYTES, openReply, type Payload, sealEnvelope } from '../wire/envelope.ts'
import { type ActorId, isDid } from '../wire/message.ts'
import { isFinal, remoteError } from './failures.ts'
import { answerMessage, requestName, type StoredAnswers } from './stored-answers.ts'

interface SenderDeps {
  identities: Identities
  contacts: Contacts
  discovery: Discovery
  gate: Gate
  inbox: Inbox
  answers: StoredAnswers
  metrics: DeliveryMetrics
  transports: readonly Transport[]
  bridges: readonly Bridge[]
  stopping: AbortSignal
}
interface Route {
  mailbox: boolean
  answers?: readonly { type: string; body: Uint8Array }[] | undefined
}
interface Sent {
  /** A mailbox took the message, not its recipient. */
  mailed?: boolean | undefined
  reply?: Uint8Array | undefined
}
export interface Sender extends Pick<Delivery, 'request'> {
  transmit(account: Did, to: ActorId, payload: Payload, signal: AbortSignal, route?: Route): Promise<Sent>
}

export function createSender({ clock, random }: ContextWith<'clock' | 'random'>, deps: SenderDeps): Sender {
  const { identities, contacts, discovery, gate } = deps

  async function counted<T>(transport: string, attempt: Promise<T>): Promise<T> {
    try {
      const result = await attempt
      deps.metrics.sent.inc({ transport, result: 'ok' })
      return result
    } catch (error) {
      deps.metrics.sent.inc({ transport, result: toProblem(error).code })
      throw error
    }
  }

  /** Stores the replies first, so that they are there when the message is handled. A file that does not fit is fetched later. */
  async function mailAnswers(
    account: Did,
    to: Card,
    mailbox: Transport,
    { answers = [] }: Route,
    signal: AbortSignal,
  ): Promise<void> {
    try {
      for (const { type, body } of answers) {
        if (!deps.answers.hasRoom(account, to.account)) return
        const reply = await deps.inbox.answerFor(account, to.account, type, body)
        const answer = toCbor({ request: requestName(type, body), reply })
        const payload = { id: toBase32(random(16)), type: answerMessage.type, time: clock.now(), body: answer }
        await mailbox.send(to, await sealEnvelope(await identities.signer(account), to, payload, clock.now()), signal)
        deps.answers.count(account, to.account, reply.length)
      }
    } catch (error) {
      if (!isVivimError(error)) throw error
    }
  }

  async function viaTransports(account: Did, to: Card, payload: Payload, signal: AbortSignal, route: Route): Promise<Sent> {
    await gate.checkHost(to)
    const usable = deps.transports
      .filter((transport) => (route.mailbox || !transport.mailbox) && transport.reaches(to))
      .sort((a, b) => Number(a.mailbox ?? false) - Number(b.mailbox ?? false))
    if (usable.length === 0) throw new VivimError('peer-unreachable', 'The account has no address that this node can use.')
    const envelope = await sealEnvelope(await identities.signer(account), to, payload, clock.now())
    let failure: VivimError | undefined
    for (const transport of usable) {
      // The mailbox of a former home node would swallow the message.
      if (transport.mailbox && failure?.code === 'not-home') break
      try {
        if (transport.mailbox) await mailAnswers(account, to, transport, route, signal)
        return { reply: await counted(transport.name, transport.send(to, envelope, signal)), mailed: transport.mailbox }
      } catch (cause) {
        if (isVivimError(cause, 'message-parked')) throw cause
        if (isFinal(cause)) throw remoteError(cause.code, cause.detail)
        if (!failure || failure.code === 'peer-unreachable')
          failure = isVivimError(cause) ? cause : new VivimError('peer-unreachable', undefined, { cause })
      }
    }
    throw failure
  }

  async function viaBridge(
    account: Did,
    to: ActorId,
    { id, type, time, body, replyKey }: Payload,
    signal: AbortSignal,
  ): Promise<Sent> {
    const bridge = deps.bridges.find((one) => one.reaches(to))
    if (!bridge || replyKey) throw new VivimError('bad-request', 'That account is not on a VIVIM node.')
    await gate.checkHost(to)
    await counted('activitypub', bridge.deliver({ account, id, type, time, body: fromCbor(z.unknown(), body) }, to, signal))
    return {}
  }

  const transmit: Sender['transmit'] = async (account, to, payload, signal, route = { mailbox: !payload.replyKey }) => {
    await gate.filter({ account, peer: to, direction: 'out', type: payload.type })
    if (!isDid(to)) return viaBridge(account, to, payload, signal)
    if (await identities.isHome(to)) return { reply: await counted('local', deps.inbox.receiveLocal(to, account, payload)) }
    const card = await contacts.get(account, to)
    try {
      if (!card) throw new VivimError('peer-unreachable', 'No address is known for that account.')
      return await viaTransports(account, card, payload, signal, route)
    } catch (error) {
      if (signal.aborted || !isVivimError(error, 'peer-unreachable', 'not-home')) throw error
      // The account may have moved. Its former home node, if it still answers, knows where to.
      const moved = await discovery.refresh(account, to, card && error.code === 'not-home' ? card.urls : [], signal)
      if (!moved) throw error
      return viaTransports(account, moved, payload, signal, route)
    }
  }

  return {
    transmit,
    async request(account, to, { type, schema, reply: replySchema, storable }, value, signal = deps.stopping) {
      await identities.required(account)
      const replyKey = random(32)
      const body = encodeBody(schema, value, MAX_REQUEST_BYTES)
      const stored = storable && (await deps.answers.get(account, to, requestName(type, body)))
      if (stored) return fromCbor(replySchema, stored)
      const { reply: sealed } = await transmit(
        account,
        to,
        { id: toBase32(random(16)), type, time: clock.now(), body, replyKey },
        signal,
      ).catch((cause: unknown) => {
        // The first copy arrived but its reply was lost.
        throw isVivimError(cause, 'envelope-replayed') ? new VivimError('peer-unreachable', undefined, { cause }) : cause
      })
      const reply = openReply(replyKey, sealed ?? new Uint8Array())
      if ('code' in reply) throw remoteError(reply.code, reply.detail)
      return fromCbor(replySchema, reply.body)
    },
  }
}
