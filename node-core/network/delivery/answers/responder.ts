/** Answers the requests that came through a mailbox. */
import type { ContextWith } from '../../../base/feature.ts'
import type { Scheduler } from '../../../base/scheduler.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { createLocks } from '../../../util/lock.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import type { Contacts } from '../contacts.ts'
import type { Gate } from '../gate.ts'
import type { Inbox } from '../inbox.ts'
import { isFinal } from '../outbound/failures.ts'
import type { Sender } from '../outbound/sender.ts'
import { fromCbor, toCbor } from '../wire/encoding.ts'
import { isDid } from '../wire/message.ts'
import type { AnswerMailer } from './mailer.ts'
import type { Charge } from './upload-limit.ts'
import { type Answer, askMessage, type EncodedRequest, listName, requestName } from './wire.ts'

/** For each person whom the account has written to, and for all others together. */
const ASKS_PER_HOUR = 200

interface ResponderDeps {
  inbox: Pick<Inbox, 'on' | 'storableKind'>
  contacts: Contacts
  gate: Gate
  mailer: AnswerMailer
  sender: Sender
  charge: Charge
  tasks: Scheduler
}

/** Returns the function that mails replies, for requests that came in another way. */
export function answerMailedRequests({ clock }: ContextWith<'clock'>, deps: ResponderDeps) {
  const { inbox, contacts, gate, mailer, sender, tasks } = deps
  const locked = createLocks()
  const mayAsk = createRateLimiter(clock, ASKS_PER_HOUR)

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

  async function mailReplies(account: Did, from: Did, requests: readonly EncodedRequest[]): Promise<void> {
    const card = await contacts.get(account, from)
    const mailbox = card && sender.mailboxOf(card)
    if (!card || !mailbox) return
    for (const request of requests) {
      if (mailer.wasRepeated(account, from, request)) continue
      for await (const answer of answersTo(account, from, request)) {
        await deps.charge(account, from, answer.reply.length, 'file')
        await gate.filter({ account, peer: from, direction: 'out', type: request.type })
        await mailer.send(account, card, mailbox, answer, tasks.signal)
        // One refusal is enough for the asker to give up on the whole list.
        if (answer.error) return
      }
      mailer.noteRepeated(account, from, request)
    }
  }

  /** One at a time, so that a piece that is asked for in two ways is uploaded once. */
  const respond: typeof mailReplies = (account, from, requests) =>
    locked(account + from, () => mailReplies(account, from, requests))

  inbox.on(askMessage, async ({ account, from, body: { requests } }) => {
    if (!isDid(from)) return
    if (!mayAsk(account, (await contacts.isSaved(account, from)) ? from : '')) return
    mailer.collected(account, from)
    // In the background, so that an upload does not hold up the rest of the mailbox.
    tasks.run(`answer ${account} ${from} ${listName(requests)}`, () => respond(account, from, requests).catch(ignoreErrors()))
  })
  return respond
}
