/** Empties one Delta Chat mailbox, in order. A mail that is refused or has to wait never holds up another sender's. */

import { setImmediate } from 'node:timers/promises'
import type { Scheduler } from '../../base/scheduler.ts'
import type { MailRefusal } from '../../contract/api/social/delta-chat.ts'
import { backoff } from '../../contract/backoff.ts'
import { MINUTE } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { ExtraMailbox } from '../../network/mail/index.ts'
import { MailError, type MailInbox } from '../../ports/mail.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { Addresses } from './records.ts'
import { MAX_MAIL_BYTES, senderIn } from './wire/read.ts'
import { Refusal } from './wire/refusal.ts'

const MAILS_PER_ROUND = 200
const RETRY_DELAYS = { first: 2000, most: 10 * MINUTE }
/** A mail that keeps causing an unexpected error is given up. */
const MAX_FAILURES = 10

/** `from` is the address that the sender's relay has checked, and `arrived` is by the clock of the account's relay. */
export interface Arrival {
  readonly from: string
  readonly arrived: number
}

export interface MailboxDeps {
  /** Errors: a `Refusal` deletes the mail, and any other is retried. */
  receive(mail: Buffer, arrival: Arrival): Promise<void>
  onRefused(reason: MailRefusal): Promise<void>
  /** Called when nothing is left to read. */
  onRead(): void
}
export interface Mailbox extends Pick<ExtraMailbox, 'close' | 'isLost' | 'retry' | 'send' | 'status'> {
  isConnected(): boolean
  isBusy(): boolean
}
interface Waiting extends Arrival {
  uid: number
  size: number
  failures: number
}

export function openMailbox(
  { context, delivery, mail }: DeltaChatDeps,
  account: Did,
  login: Addresses['logins'][number],
  tasks: Scheduler,
  { receive, onRefused, onRead }: MailboxDeps,
): Mailbox {
  const listings = new WeakMap<MailInbox, { lastUid: number; waiting: Waiting[] }>()
  const rounds = { requested: 0, finished: 0, failed: 0 }
  function wake(): void {
    rounds.requested++
    tasks.run('collect', round)
  }
  const box = mail.extra.open(account, login, { maxMailBytes: MAX_MAIL_BYTES, onMail: wake })

  async function handle(inbox: MailInbox, one: Waiting): Promise<'done' | 'failed'> {
    const bytes = one.size > MAX_MAIL_BYTES ? undefined : await inbox.download(one.uid)
    try {
      if (one.size > MAX_MAIL_BYTES) throw new Refusal('too-large')
      if (bytes) await receive(bytes, one)
      return 'done'
    } catch (error) {
      if (tasks.signal.aborted || (isVivimError(error) && (error.retryable || error.status >= 499))) return 'failed'
      if (!(error instanceof Refusal) && !isVivimError(error)) {
        context.failed('handling mail from Delta Chat')(error)
        if (++one.failures < MAX_FAILURES) return 'failed'
      }
      await onRefused(error instanceof Refusal ? error.reason : 'not-accepted')
      return 'done'
    }
  }

  async function collect(inbox: MailInbox): Promise<void> {
    const listing = listings.getOrInsert(inbox, { lastUid: 0, waiting: [] })
    const found = await inbox.list(listing.lastUid, MAILS_PER_ROUND)
    const uids = found.map(({ uid }) => uid)
    const headers = uids.length > 0 ? await inbox.headers(uids, ['from']) : undefined
    for (const { uid, size, arrived = Infinity } of found) {
      const from = senderIn(headers?.get(uid) ?? '')
      listing.waiting.push({ uid, size, from, arrived: Math.min(arrived, context.clock.now()), failures: 0 })
      listing.lastUid = uid
    }
    const stuck = new Set<string>()
    const done = new Set<Waiting>()
    for (const one of listing.waiting) {
      if (tasks.signal.aborted || !(await delivery.isHome(account))) break
      const outcome = stuck.has(one.from) ? 'failed' : await handle(inbox, one)
      if (outcome === 'done') done.add(one)
      else stuck.add(one.from)
      await setImmediate()
    }
    listing.waiting = listing.waiting.filter((one) => !done.has(one))
    if (done.size > 0) await inbox.remove([...done].map(({ uid }) => uid))
    rounds.failed = stuck.size > 0 ? rounds.failed + 1 : 0
    if (found.length === MAILS_PER_ROUND) wake()
    else if (stuck.size > 0) tasks.later('collect', backoff(RETRY_DELAYS, rounds.failed), round)
  }

  async function round(): Promise<void> {
    const { requested } = rounds
    const inbox = box.inbox()
    try {
      if (inbox) await collect(inbox)
    } catch (error) {
      // A session that fails closes itself, and its mail is listed again after reconnecting.
      if (!(error instanceof MailError)) throw error
    } finally {
      rounds.finished = requested
    }
    if (rounds.finished === rounds.requested) onRead()
  }

  return {
    status: box.status,
    isLost: box.isLost,
    send: box.send,
    retry: box.retry,
    isConnected: () => box.inbox() !== undefined,
    isBusy: () => box.isConnecting() || rounds.finished < rounds.requested,
    close: async () => void (await Promise.all([tasks.stop(), box.close()])),
  }
}
