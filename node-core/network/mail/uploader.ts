/** Encrypts mails and submits them one at a time, within the relays' rates and the day's limit. */
import { setTimeout } from 'node:timers/promises'
import type { ContextWith } from '../../base/feature.ts'
import type { MailStatus } from '../../contract/api/mail.ts'
import { VivimError } from '../../contract/errors.ts'
import { failureOf, MailError, type MailNetwork } from '../../ports/mail.ts'
import { collect } from '../../util/collect.ts'
import { createLock } from '../../util/lock.ts'
import type { Mailboxes } from '../delivery/index.ts'
import { composeMail, type Item, packItems } from './format.ts'
import type { Link } from './link.ts'
import { DAY, type Notebook } from './state.ts'

/** A relay that asks for a longer pause counts as failed, so that the outbox takes the message back. */
const MAX_WAIT_MS = 20_000
const MAX_ATTEMPTS = 6
/** Larger mails may use only this part of the day's limit, so that files cannot hold up chats and revocations. */
const LARGE = { bytes: 128 * 1024, share: 0.9 }

interface UploaderDeps {
  network: MailNetwork
  notebook: Notebook
  /** The mailboxes to send from, the preferred one first. */
  links(): readonly Link[]
  dailyBytes: number
}
export interface Uploader {
  /** Resolves when a relay has accepted the mail. Errors: `peer-unreachable`; with `via`, a `MailError`. */
  upload(to: readonly Mailboxes[], items: readonly Item[], signal: AbortSignal, via?: Link): Promise<void>
  today(): MailStatus['today']
}

export function createUploader(
  { clock }: ContextWith<'clock'>,
  { network, notebook: { notes, changed }, links, dailyBytes }: UploaderDeps,
): Uploader {
  const inTurn = createLock()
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
  async function sendThrough(link: Link, to: readonly string[], mail: Uint8Array, signal: AbortSignal): Promise<void> {
    const wait = link.waitFor(mail.length)
    if (wait > 0 && wait <= MAX_WAIT_MS) await setTimeout(wait, undefined, { signal })
    await link.send(to, mail)
    usage().mails++
    usage().bytes += mail.length
    changed()
  }

  /** Stays with one relay while it is free, which keeps mails in order. */
  function choose(size: number): Link | undefined {
    const cost = (link: Link): number => link.waitFor(size) + (link.inbox() ? 0 : MAX_WAIT_MS)
    return links()
      .filter((link) => link.waitFor(size) <= MAX_WAIT_MS)
      .sort((a, b) => cost(a) - cost(b))[0]
  }

  const upload: Uploader['upload'] = (to, items, signal, via) =>
    inTurn(async () => {
      signal.throwIfAborted()
      let cause: unknown
      const failure = () => new VivimError('peer-unreachable', 'No mail relay takes the message now.', { cause })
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
      const mail = composeMail(armoured, lastTime)
      assertRoom(mail.length)
      // Every address gets a copy, because the sender cannot tell that a recipient's relay has died.
      const addresses = [...new Set(to.flatMap((one) => one.addresses))]
      if (via) return await sendThrough(via, addresses, mail, signal)
      for (
        let attempts = 0, link = choose(mail.length);
        link && attempts < MAX_ATTEMPTS;
        attempts++, link = choose(mail.length)
      ) {
        try {
          return await sendThrough(link, addresses, mail, signal)
        } catch (error) {
          cause = error
          if (signal.aborted || failureOf(error) === 'no-recipient') break
        }
      }
      throw failure()
    })

  return {
    upload,
    today: () => ({ mails: usage().mails, bytes: usage().bytes, limit: dailyBytes, limitReached: limitedOn === usage().day }),
  }
}
