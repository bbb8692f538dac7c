/** Answers the requests that came through a mailbox. Uploads cost the user and the relays, so each asker has a daily limit. */
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../../base/feature.ts'
import type { Scheduler } from '../../../base/scheduler.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import type { Contacts } from '../contacts.ts'
import type { Gate } from '../gate.ts'
import type { Inbox } from '../inbox.ts'
import { isFinal } from '../outbound/failures.ts'
import type { Sender } from '../outbound/sender.ts'
import { DAY, fromCbor, HOUR, toCbor } from '../wire/encoding.ts'
import { isDid } from '../wire/message.ts'
import type { AnswerMailer } from './mailer.ts'
import { type Answer, askMessage, type EncodedRequest, listName, requestName } from './wire.ts'

/** Each answer counts as a whole number of these. */
const UNIT_BYTES = 32 * 1024
/** For each person whom the account has written to, and for all others together. */
const DAILY_BYTES = { contact: 100 * 1024 * 1024, strangers: 5 * 1024 * 1024 }
const ASKS_PER_HOUR = { contact: 200, strangers: 200 }

interface ResponderDeps {
  inbox: Pick<Inbox, 'on' | 'storableKind'>
  contacts: Contacts
  gate: Gate
  mailer: AnswerMailer
  sender: Sender
  tasks: Scheduler
}

export function answerMailedRequests({ clock }: ContextWith<'clock'>, deps: ResponderDeps): void {
  const { inbox, contacts, gate, mailer, sender, tasks } = deps
  const limitsOf = (group: 'contact' | 'strangers') => ({
    asks: createRateLimiter(clock, ASKS_PER_HOUR[group]),
    units: createRateLimiter(clock, DAILY_BYTES[group] / UNIT_BYTES, DAY),
  })
  const limits = { contact: limitsOf('contact'), strangers: limitsOf('strangers') }
  /** When each request was answered. A node that was away finds the same request several times in its mailbox. */
  const answered = new LRUCache<string, number>(entryLimit(10_000))

  /** The answer, after those to the requests that it leads to. */
  async function* answersTo(account: Did, from: Did, request: EncodedRequest): AsyncIterable<Answer> {
    const kind = inbox.storableKind(request.type)
    if (!kind) return
    try {
      await gate.filter({ account, peer: from, direction: 'in', type: request.type })
      const answer = await mailer.answerTo(account, from, request)
      for (const next of kind.leadsTo?.(fromCbor(kind.schema, request.body), fromCbor(kind.reply, answer.reply)) ?? [])
        yield await mailer.answerTo(account, from, { type: next.kind.type, body: toCbor(next.body) })
      yield answer
    } catch (error) {
      if (!isFinal(error)) throw error
      yield { request: requestName(request), type: request.type, reply: new Uint8Array(), error: error.code }
    }
  }

  async function respond(account: Did, from: Did, requests: readonly EncodedRequest[], mayUse: () => boolean): Promise<void> {
    const card = await contacts.get(account, from)
    const mailbox = card && sender.mailboxOf(card)
    if (!card || !mailbox) return
    for (const request of requests) {
      const key = `${account} ${from} ${requestName(request)}`
      if (Math.abs(clock.now() - (answered.get(key) ?? -Infinity)) < HOUR) continue
      for await (const answer of answersTo(account, from, request)) {
        for (let counted = 0; counted <= answer.reply.length; counted += UNIT_BYTES)
          if (!mayUse()) throw new VivimError('too-many-requests')
        await gate.filter({ account, peer: from, direction: 'out', type: request.type })
        await mailer.send(account, card, mailbox, answer, tasks.signal)
        // One refusal is enough for the asker to give up on the whole list.
        if (answer.error) return
      }
      answered.set(key, clock.now())
    }
  }

  inbox.on(askMessage, async ({ account, from, body: { requests } }) => {
    if (!isDid(from)) return
    const [{ asks, units }, key] = (await contacts.isSaved(account, from)) ? [limits.contact, from] : [limits.strangers, '']
    if (!asks(account, key)) return
    mailer.collected(account, from)
    // In the background, so that an upload does not hold up the rest of the mailbox.
    tasks.run(`answer ${account} ${from} ${listName(requests)}`, () =>
      respond(account, from, requests, () => units(account, key)).catch(ignoreErrors()),
    )
  })
}
