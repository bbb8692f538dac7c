/** Encrypts mails and submits them one at a time, within the relays' rates and the day's limit. */

import { setTimeout } from 'node:timers/promises'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import type { MailStatus } from '../../contract/api/mail.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { MailError, type MailNetwork, type RefusedRecipient } from '../../ports/mail.ts'
import { collect } from '../../util/collect-garbage.ts'
import { createLock } from '../../util/lock.ts'
import type { Mailboxes } from '../delivery/index.ts'
import { composeMail, type Item, packItems } from './format.ts'
import type { Link } from './link.ts'
import type { Notebook } from './state.ts'

/** A relay that asks for a longer pause counts as failed, so that the outbox takes the message back. */
const MAX_WAIT_MS = 20_000
const MAX_ATTEMPTS = 6
/** Larger mails may use only this part of the day's limit, so that files cannot hold up chats and revocations. */
const LARGE = { bytes: 128 * 1024, share: 0.9 }
const ADDRESSES_OF_ONE_PERSON = 3
/** For mail that only some addresses took. After that, or after a restart, the outbox sends again for lack of a receipt. */
const RETRIES = { delays: [2000, 60_000, 900_000], bytes: 8 * 1024 * 1024, mails: 50 }

/** The addresses of one mail. */
interface Progress {
  remaining: string[]
  deferred: string[]
  accepted: string[]
}
const isTemporary = ({ status }: RefusedRecipient): boolean => status.startsWith('4')
const failure = (cause?: unknown): VivimError =>
  new VivimError('peer-unreachable', 'No mail relay takes the message now.', { cause })

/** With `tagKey`, the mail is tagged for one of the account's own computers. */
type Recipient = Mailboxes & { tagKey?: Uint8Array }

interface UploaderDeps {
  network: MailNetwork
  notebook: Notebook
  /** The mailboxes to send from, the preferred one first. */
  links(): readonly Link[]
  dailyBytes: number
  tasks: Pick<Scheduler, 'later' | 'signal'>
  onRefused(recipients: RefusedRecipient[]): Promise<void>
}
export interface Uploader {
  /** Resolves when a relay has accepted the mail for some address. Errors: `peer-unreachable`; with `via`, a `MailError`. */
  upload(to: readonly Recipient[], items: readonly Item[], signal: AbortSignal, via?: Link): Promise<void>
  /** Counts a mail that `send` submits in another way. Error: `peer-unreachable` if the day's limit is used up. */
  charge(size: number, send: () => Promise<void>): Promise<void>
  today(): MailStatus['today']
}

export function createUploader(
  { clock }: ContextWith<'clock'>,
  { network, notebook: { notes, changed }, links, dailyBytes, tasks, onRefused }: UploaderDeps,
): Uploader {
  const inTurn = createLock()
  const held = { bytes: 0, mails: 0 }
  let retries = 0
  let lastTime = 0
  let limitedOn: number | undefined

  function usage(): typeof notes.usage {
    const day = Math.floor(clock.now() / DAY)
    if (notes.usage.day !== day) notes.usage = { day, mails: 0, bytes: 0 }
    return notes.usage
  }
  function assertRoom(size: number): void {
    if (usage().bytes + size <= dailyBytes * (size > LARGE.bytes ? LARGE.share : 1)) return
    limitedOn = usage().day
    throw new VivimError('peer-unreachable', 'Today’s limit for mail is used up.')
  }
  function count(size: number): void {
    usage().mails++
    usage().bytes += size
    changed()
  }
  /** Submits the mail for the remaining addresses, in as many parts as the relay needs. */
  async function sendThrough(link: Link, progress: Progress, mail: Uint8Array, signal: AbortSignal): Promise<void> {
    const { remaining, deferred, accepted } = progress
    // Asking for the limit would make a chat message wait for a download.
    const limit = remaining.length > ADDRESSES_OF_ONE_PERSON ? await link.maxRecipients() : remaining.length
    while (remaining.length > 0) {
      assertRoom(mail.length)
      const wait = link.waitFor(mail.length)
      if (wait > 0 && wait <= MAX_WAIT_MS) await setTimeout(wait, undefined, { signal: AbortSignal.any([signal, tasks.signal]) })
      const refused = await link.send(remaining.slice(0, limit), mail)
      const taken = remaining.splice(0, limit).filter((one) => !refused.some(({ address }) => address === one))
      accepted.push(...taken)
      if (taken.length > 0) count(mail.length)
      // Beside accepted recipients, a temporary refusal usually means that there were too many.
      const again = taken.length > 0 ? remaining : deferred
      again.push(...refused.filter(isTemporary).map(({ address }) => address))
      const permanent = refused.filter((one) => !isTemporary(one))
      if (permanent.length > 0) await onRefused(permanent)
    }
  }

  /** Stays with one relay while it is free, which keeps mails in order. */
  function choose(size: number): Link | undefined {
    // The outbox stops after the mail route, so its uploads would otherwise hold up the route's stop.
    if (tasks.signal.aborted) return undefined
    const cost = (link: Link): number => link.waitFor(size) + (link.inbox() ? 0 : MAX_WAIT_MS)
    return links()
      .filter((link) => link.waitFor(size) <= MAX_WAIT_MS)
      .sort((a, b) => cost(a) - cost(b))[0]
  }

  async function sendThroughAny(progress: Progress, mail: Uint8Array, signal: AbortSignal): Promise<void> {
    let cause: unknown
    for (let attempts = 0; attempts < MAX_ATTEMPTS && !signal.aborted; attempts++) {
      const link = choose(mail.length)
      if (!link) break
      try {
        return await sendThrough(link, progress, mail, signal)
      } catch (error) {
        cause = error
      }
    }
    throw failure(cause)
  }

  function retryLater(addresses: string[], mail: Uint8Array, [delay, ...later] = RETRIES.delays): void {
    if (addresses.length === 0 || !delay || held.mails >= RETRIES.mails || held.bytes + mail.length > RETRIES.bytes) return
    held.mails++
    held.bytes += mail.length
    tasks.later(`deferred ${retries++}`, delay, async () => {
      const progress: Progress = { remaining: addresses, deferred: [], accepted: [] }
      await inTurn(() => sendThroughAny(progress, mail, tasks.signal)).catch(ignoreErrors('peer-unreachable'))
      held.mails--
      held.bytes -= mail.length
      retryLater([...progress.remaining, ...progress.deferred], mail, later)
    })
  }

  const upload: Uploader['upload'] = (to, items, signal, via) =>
    inTurn(async () => {
      signal.throwIfAborted()
      if (!via && !choose(0)) throw failure()
      // A piece of a file leaves megabytes of dead buffers outside the heap, where V8 is slow to notice them.
      if (items.some(({ bytes }) => bytes.length > LARGE.bytes)) collect('young')
      const packed = await packItems(items)
      assertRoom(packed.length)
      lastTime = Math.abs(clock.now() - lastTime) > 1000 ? clock.now() : Math.max(clock.now(), lastTime + 1)
      const keys = to.map(({ key }) => key)
      const armoured = await network.encrypt(packed, keys).catch((error: unknown) => {
        throw error instanceof MailError ? failure() : error
      })
      const mail = composeMail(armoured, lastTime, to[0]?.tagKey)
      assertRoom(mail.length)
      // Every address gets a copy, because the sender cannot tell that a recipient's relay has died.
      const addresses = [...new Set(to.flatMap((one) => one.addresses))]
      const progress: Progress = { remaining: addresses, deferred: [], accepted: [] }
      await (via ? sendThrough(via, progress, mail, signal) : sendThroughAny(progress, mail, signal))
      if (progress.accepted.length === 0) throw via ? new MailError('no-recipient') : failure()
      // A full mailbox must not make everyone else get the mail again.
      retryLater(progress.deferred, mail)
    })

  return {
    upload,
    async charge(size, send) {
      assertRoom(size)
      await send()
      count(size)
    },
    today: () => ({ mails: usage().mails, bytes: usage().bytes, limit: dailyBytes, limitReached: limitedOn === usage().day }),
  }
}
