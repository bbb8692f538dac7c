/** Puts answers into other people's mailboxes, so that a file can be opened while its sender is offline. */

import { LRUCache } from 'lru-cache'
import { createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import { HOUR, relayRetention } from '../../../contract/durations.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../../contract/errors.ts'
import { type Did, toBase32 } from '../../../contract/ids.ts'
import { createLocks } from '../../../util/lock.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import type { Contacts } from '../contacts.ts'
import type { Gate } from '../gate.ts'
import type { Identities } from '../identities.ts'
import type { Inbox } from '../inbox.ts'
import { earlierKeyTime } from '../outbound/key-time.ts'
import type { Contact, Cryptography, Transport } from '../types.ts'
import { toCbor } from '../wire/encoding.ts'
import { pad, sealEnvelope } from '../wire/envelope.ts'
import type { ActorId } from '../wire/message.ts'
import type { Charge } from './upload-limit.ts'
import { type Answer, answerMessage, type EncodedRequest, listName, requestName } from './wire.ts'

/** Files up to this size go ahead to any mailbox. Larger ones need a transport with `sendToMany`, or the recipient asks for them. */
export const MAX_MAILED_FILE_BYTES = 4 * 1024 * 1024
/** For the encoding and encryption of each piece. */
const OVERHEAD_BYTES = 16 * 1024
/** With its encoding, this leaves room for text in a sender's 16 MiB of a relay's default mailbox. */
const BYTES_PER_SMALL_MAILBOX = 10 * 1024 * 1024

interface MailerDeps {
  identities: Identities
  contacts: Contacts
  gate: Gate
  answerFor: Inbox['answerFor']
  sign: Cryptography['sign']
  charge: Charge
}
/** The requests whose answers are mailed with a message, ahead of being asked for, and everyone who still lacks those files. */
export interface Ahead {
  requests: readonly EncodedRequest[]
  recipients(): Promise<ActorId[]>
  /** The recipient has caused this copy, so it counts against their daily limit. */
  isAsked: boolean
}

export type AnswerMailer = ReturnType<typeof createAnswerMailer>

export function createAnswerMailer(context: ContextWith<'clock' | 'random' | 'storage'>, deps: MailerDeps) {
  const { clock, random } = context
  /** The bytes of answers in each recipient's small mailbox, as far as this node knows. */
  const filled = new LRUCache<string, number>({ ...entryLimit(10_000), ttl: relayRetention.largeMail })
  /** How many of a list's answers were uploaded for a recipient. An upload resumes there after a restart, a retry or an edit. */
  const uploaded = createCache<{ count: number; time: number }>(context, {
    name: 'delivery.uploaded',
    source: 'none',
    subject: 'none',
    time: ({ time }) => time,
    limits: () => ({ items: 50_000, bytes: Infinity, age: relayRetention.largeMail }),
  })
  const locked = createLocks()
  /** When each answer was last sent because it was missing. A node that was away is asked for it in several ways at once. */
  const repeated = new LRUCache<string, number>(entryLimit(10_000))
  const wasRepeated = (account: Did, to: Did, request: EncodedRequest): boolean =>
    Math.abs(clock.now() - (repeated.get(account + to + requestName(request)) ?? -Infinity)) < HOUR
  const noteRepeated = (account: Did, to: Did, request: EncodedRequest): void =>
    void repeated.set(account + to + requestName(request), clock.now())

  const answerTo = async (account: Did, who: Did, request: EncodedRequest): Promise<Answer> => ({
    request: requestName(request),
    type: request.type,
    reply: await deps.answerFor(account, who, request.type, request.body),
  })

  /** Error: `mailbox-full`, and those of the transport. */
  async function send(account: Did, to: Contact, mailbox: Transport, answer: Answer, signal: AbortSignal): Promise<void> {
    if (earlierKeyTime(to, clock)) throw new VivimError('peer-unreachable', 'This computer’s clock is not confirmed yet.')
    const bytes = filled.get(account + to.account) ?? 0
    if (!mailbox.sendToMany && bytes >= BYTES_PER_SMALL_MAILBOX) throw new VivimError('mailbox-full')
    const payload = { id: toBase32(random(16)), type: answerMessage.type, time: clock.now(), body: toCbor(answer) }
    await mailbox.send(to, await sealEnvelope(await deps.identities.signer(account), to, payload, clock.now()), signal, {
      account,
      purpose: 'repair',
    })
    if (!mailbox.sendToMany) filled.set(account + to.account, bytes + answer.reply.length)
  }

  async function sendIfSmall(account: Did, to: Contact, mailbox: Transport, { requests, isAsked }: Ahead, signal: AbortSignal) {
    const answers: Answer[] = []
    let bytes = 0
    for (const request of requests) {
      const answer = await answerTo(account, to.account, request)
      bytes += answer.reply.length
      if (bytes > MAX_MAILED_FILE_BYTES + OVERHEAD_BYTES) return
      answers.push(answer)
    }
    if (isAsked && bytes > 0) await deps.charge(account, to.account, bytes, 'file')
    for (const answer of answers) await send(account, to, mailbox, answer, signal)
  }

  /** For one recipient who has lost the message, and so probably its files too. */
  async function sendAgain(account: Did, to: Contact, mailbox: Transport, { requests }: Ahead, signal: AbortSignal) {
    for (const request of requests) {
      const answer = await answerTo(account, to.account, request)
      await deps.charge(account, to.account, answer.reply.length, 'file')
      await send(account, to, mailbox, answer, signal)
      noteRepeated(account, to.account, request)
    }
  }

  async function countUploaded(account: Did, who: ActorId, list: string): Promise<number> {
    const progress = await uploaded.get(account, `${who} ${list}`)
    return progress && progress.time > clock.now() - relayRetention.largeMail ? progress.count : 0
  }

  /** The card of `who`, if the mailbox reaches them and they may have the answer to `request`. */
  async function entitled(account: Did, who: ActorId, mailbox: Transport, request: EncodedRequest): Promise<Contact | undefined> {
    const card = await deps.contacts.get(account, who)
    if (!card || !mailbox.reaches(card) || (await deps.contacts.isLocal(account, card.account))) return undefined
    await deps.gate.filter({ account, peer: who, direction: 'out', type: request.type })
    await deps.gate.checkHost(card)
    await answerTo(account, card.account, request)
    return card
  }

  async function uploadOnce(account: Did, to: Contact, mailbox: Transport, ahead: Ahead, signal: AbortSignal): Promise<void> {
    const { requests, recipients } = ahead
    const last = requests.at(-1)
    const list = listName(requests)
    if (!last || (await countUploaded(account, to.account, list)) === requests.length) return
    await locked(account + list, async () => {
      const start = await countUploaded(account, to.account, list)
      if (start === requests.length) return
      const cards: Contact[] = []
      for (const who of new Set([to.account, ...(await recipients())])) {
        if ((await countUploaded(account, who, list)) !== start) continue
        const card = await entitled(account, who, mailbox, last).catch(ignoreErrors())
        if (card) cards.push(card)
      }
      const [first] = cards
      if (!first) return
      let count = start
      try {
        for (const request of requests.slice(start)) {
          const signed = await deps.sign(account, answerMessage, await answerTo(account, first.account, request))
          await mailbox.sendToMany?.(account, cards, pad(signed), signal)
          count++
        }
      } finally {
        if (count > start)
          for (const card of cards) await uploaded.put(account, `${card.account} ${list}`, { count, time: clock.now() })
      }
    })
  }

  return {
    send,
    answerTo,
    wasRepeated,
    noteRepeated,
    trim: uploaded.trim,
    /** Call it once the message itself is mailed. The recipient asks later for whatever could not be sent. */
    async sendAhead(account: Did, to: Contact, mailbox: Transport, ahead: Ahead, signal: AbortSignal): Promise<void> {
      if (ahead.requests.some((request) => wasRepeated(account, to.account, request))) return
      try {
        await (mailbox.sendToMany ? (ahead.isAsked ? sendAgain : uploadOnce) : sendIfSmall)(account, to, mailbox, ahead, signal)
      } catch (error) {
        if (!isVivimError(error)) throw error
      }
    },
    /** Call it when `by` has evidently emptied their mailbox. */
    collected: (account: Did, by: Did): void => void filled.delete(account + by),
  }
}
