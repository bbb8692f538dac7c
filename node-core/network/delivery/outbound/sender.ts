/** One attempt to reach one recipient, over whichever transport works. */

import { z } from 'zod'
import type { ContextWith } from '../../../base/feature.ts'
import { isVivimError, toProblem, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { isPhoneFriend } from '../../../contract/social/phone-friend.ts'
import type { Ahead, AnswerMailer } from '../answers/mailer.ts'
import type { Contacts } from '../contacts.ts'
import type { Discovery } from '../discovery.ts'
import type { Gate } from '../gate.ts'
import type { HomeRole } from '../home-role.ts'
import type { Identities } from '../identities.ts'
import type { Inbox } from '../inbox.ts'
import type { DeliveryMetrics } from '../metrics.ts'
import type { Path, Paths } from '../paths.ts'
import type { Batching, Bridge, Carrier, Contact, Subject, Transport } from '../types.ts'
import type { Card } from '../wire/card.ts'
import { fromCbor } from '../wire/encoding.ts'
import { type Payload, packPayload, sealEnvelope } from '../wire/envelope.ts'
import { type ActorId, isDid } from '../wire/message.ts'
import { keyAt } from '../wire/periods.ts'
import type { WitnessExchange } from '../witness.ts'
import { isFinal, remoteError } from './failures.ts'
import { earlierKeyTime } from './key-time.ts'

interface SenderDeps {
  identities: Identities
  role: Pick<HomeRole, 'ownMailRead'>
  contacts: Contacts
  discovery: Discovery
  gate: Gate
  inbox: Inbox
  mailer: AnswerMailer
  witness: Pick<WitnessExchange, 'marksFor'>
  metrics: DeliveryMetrics
  paths: Pick<Paths, 'sent'>
  transports: readonly Transport[]
  bridges: readonly Bridge[]
  carriers: readonly Carrier[]
  /** Called when a recipient's own node has answered. */
  reached(account: Did, who: ActorId): void
  compareClock(account: Did): void
  /** Looks for a newer card of the recipient in the background. */
  lookUpLater(account: Did, who: Did): void
  /** Aborts shortly before the node stops. Direct attempts then give way to the recipient's mailbox. */
  mailOnly: AbortSignal
}
interface Route extends Batching {
  mailbox: boolean | 'only'
  ahead?: Ahead | undefined
  isWithdrawal?: boolean
  /** Called before an envelope leaves under the recipient's lasting key. */
  onLastingKey?: () => void
}
interface Sent {
  path: Path
  /** A mailbox took the message, not its recipient. */
  mailed?: boolean | undefined
  periodKey?: Uint8Array | undefined
  reply?: Uint8Array | undefined
}
export interface Sender {
  /** What a message is about, according to the bridge that reaches `to`. */
  subjectOf(account: Did, to: ActorId, message: Pick<Payload, 'id' | 'type' | 'time' | 'body'>): Subject | undefined
  /** The mailbox with the most room among those that reach `to`. */
  mailboxOf(to: Contact): Transport | undefined
  /** Whether each of the two accounts can leave mail for the other. */
  sharesMailboxes(account: Did, to: ActorId): Promise<boolean>
  /** Whether a receipt is being sent. Receipts are not in the queue. */
  isConfirming(): boolean
  transmit(account: Did, to: ActorId, payload: Payload, signal: AbortSignal, route?: Route): Promise<Sent>
}

export function createSender({ clock }: ContextWith<'clock'>, deps: SenderDeps): Sender {
  const { identities, contacts, discovery, gate } = deps
  let confirming = 0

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

  async function viaTransports(account: Did, to: Card, payload: Payload, signal: AbortSignal, route: Route): Promise<Sent> {
    await gate.checkHost(to)
    const earlier = earlierKeyTime(to, clock)
    if (earlier) deps.compareClock(account)
    const usable = deps.transports
      .filter((transport) => (transport.mailbox ? route.mailbox && !earlier : route.mailbox !== 'only') && transport.reaches(to))
      .sort((a, b) => Number(a.mailbox ?? false) - Number(b.mailbox ?? false))
    if (usable.length === 0) throw new VivimError('peer-unreachable', 'The account has no address that this node can use.')
    const marks = await deps.witness.marksFor(account, to.account)
    const [signer, now] = [await identities.signer(account), clock.now()]
    const envelope = await sealEnvelope(signer, to, { ...payload, ...marks }, now, earlier)
    const periodKey = keyAt(to.periods, earlier ?? now)?.key
    if (!periodKey) route.onLastingKey?.()
    const hasMailbox = !payload.replyKey && mailboxOf(to) !== undefined
    const { purpose, stream, recipients, isUnseen } = route
    const about = { account, purpose, stream, recipients, isUnseen, hasMailbox }
    let failure: VivimError | undefined
    for (const transport of usable) {
      // The mailbox of a former home node would swallow the message.
      if (transport.mailbox && failure?.code === 'not-home') break
      try {
        const until = hasMailbox && !transport.mailbox ? AbortSignal.any([signal, deps.mailOnly]) : signal
        until.throwIfAborted()
        const reply = await counted(transport.name, transport.send(to, envelope, until, about))
        // The files go last, so that they cannot take the message's room in a mailbox that is nearly full.
        if (transport.mailbox && route.ahead) await deps.mailer.sendAhead(account, to, transport, route.ahead, signal)
        const path = transport.mailbox ? 'mail' : transport.isRelayed?.(to) ? 'relay' : 'direct'
        return { path, reply, periodKey, mailed: transport.mailbox }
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
    return { path: isPhoneFriend(to) ? 'mail' : 'direct' }
  }

  /** False if no carrier takes the message. */
  async function viaCarrier(account: Did, to: Did, payload: Payload, route: Route): Promise<boolean> {
    for (const carrier of deps.carriers) {
      const carry = await carrier(account, to, { type: payload.type, body: () => fromCbor(z.unknown(), payload.body) })
      if (!carry) continue
      if (!route.mailbox) throw new VivimError('peer-unreachable')
      await carry(packPayload(payload))
      return true
    }
    return false
  }

  const viaAnyRoute: Sender['transmit'] = async (account, to, payload, signal, route = { mailbox: !payload.replyKey }) => {
    await deps.role.ownMailRead(account)
    await gate.filter({ account, peer: to, direction: 'out', type: payload.type, isWithdrawal: route.isWithdrawal })
    if (!isDid(to)) return viaBridge(account, to, payload, signal)
    if (await contacts.isLocal(account, to))
      return { path: 'direct', reply: await counted('local', deps.inbox.receiveLocal(to, account, payload)) }
    if (payload.receipt && (await viaCarrier(account, to, payload, route))) return { path: 'mail', mailed: true }
    const card = await contacts.get(account, to)
    try {
      if (!card) throw new VivimError('peer-unreachable', 'No address is known for that account.')
      return await viaTransports(account, card, payload, signal, route)
    } catch (error) {
      if (signal.aborted || !isVivimError(error, 'peer-unreachable', 'not-home')) throw error
      // This message is in their mailbox already, and a look-up would delay the new ones behind it.
      if (!route.mailbox && payload.receipt && error.code === 'peer-unreachable') {
        deps.lookUpLater(account, to)
        throw error
      }
      // The account may have moved. Its former home node, if it still answers, knows where to.
      const moved = await discovery.refresh(account, to, card && error.code === 'not-home' ? card.urls : [], signal)
      if (!moved) throw error
      return viaTransports(account, moved, payload, signal, route)
    }
  }

  const transmit: Sender['transmit'] = async (account, to, payload, signal, route) => {
    const receipts = Number(route?.purpose === 'receipt')
    confirming += receipts
    const sent = await viaAnyRoute(account, to, payload, signal, route).finally(() => {
      confirming -= receipts
    })
    // Only queued messages ask for a receipt. Presence and other requests do not.
    if (payload.receipt) deps.paths.sent(account, to, sent.path)
    if (!sent.mailed) deps.reached(account, to)
    return sent
  }

  function mailboxOf(to: Contact): Transport | undefined {
    const mailboxes = deps.transports.filter((transport) => transport.mailbox && transport.reaches(to))
    return mailboxes.find(({ sendToMany }) => sendToMany) ?? mailboxes[0]
  }

  return {
    transmit,
    subjectOf: (account, to, { id, type, time, body }) =>
      deps.bridges.find((one) => one.reaches(to))?.subjectOf?.({ account, id, type, time, body: fromCbor(z.unknown(), body) }),
    mailboxOf,
    isConfirming: () => confirming > 0,
    async sharesMailboxes(account, to) {
      const card = await contacts.get(account, to)
      if (!card || !mailboxOf(card) || !(await identities.isHome(account))) return false
      return mailboxOf((await identities.signer(account)).card) !== undefined
    },
  }
}
