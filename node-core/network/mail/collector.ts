/**
 * Empties an account's mailboxes. A mail is deleted once its items are stored here or can never be. Mail is handled in the order
 * in which it was sent, so that nothing overtakes the revocation of its signer. Only a flood from strangers waits for contacts' mail.
 * Junk is deleted by its size and headers without being downloaded.
 */

import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { backoff } from '../../contract/backoff.ts'
import { HOUR, MINUTE } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import { MailError, type MailInbox } from '../../ports/mail.ts'
import { foreground } from '../../util/foreground.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import {
  bouncedIn,
  cipherTextIn,
  digestOf,
  HEADER_FIELDS,
  type Item,
  MAX_MAIL_BYTES,
  type Summary,
  summarize,
  unpackItems,
} from './format.ts'
import type { Link } from './link.ts'

const MAILS_PER_LISTING = 20_000
const MAILS_PER_COMMAND = 200
/** Per mailbox. Further mail from strangers is deleted unread, and further mail from contacts is listed later. */
const MAX_WAITING = { strangers: 2000, all: 20_000 }
/** With fewer mails than this waiting, it does not matter who goes first. */
const FEW = 16
/** New mail from a contact waits for no more than one such turn of strangers' mail. */
const STRANGERS_TURN_MS = 500
/** A mail's date is its sender's claim, so it counts as at most this long before the relay stored the mail. */
const MAX_TRANSIT_MS = MINUTE
const RETRY_DELAYS = { first: 2000, most: HOUR }
/** A mail that this node keeps refusing is dropped after about an hour. Its sender gets no receipt, and sends it again. */
const MAX_REFUSALS = 12
const MAX_POSTPONED = 500

interface Waiting {
  uid: number
  summary: Summary
  arrived: number
  attempts: number
  due: number
  hasFailed?: boolean
}
/** What is known of one IMAP session's mailbox. */
interface Listing {
  lastUid: number
  waiting: Map<number, Waiting>
  latest?: number
}
/** `kept`: it stays in the mailbox. `latest`: the same, until the next such mail. `refused`: may be accepted later, for example once a clock is right. `failed`: this node's own trouble. */
type Outcome = 'done' | 'kept' | 'latest' | 'refused' | 'failed'

/** `leave`: the mail is for another collector, on this computer or another. */
export type Sorter = (summary: Summary, uid: number) => 'take' | 'leave' | 'delete'

interface CollectorDeps {
  links(): readonly Link[]
  tasks: Scheduler
  /** False once another node has become the home node. */
  mayCollect(): Promise<boolean>
  sorter(inbox: MailInbox): Promise<Sorter>
  /** Everything else waits for this mail, so contacts always go first, and without pauses. */
  isUrgent?: boolean
  decrypt(cipherText: Uint8Array): Promise<Uint8Array | undefined>
  /** Errors count as those of `Delivery.receive`. `arrived` is when the relay stored the mail. */
  receive(item: Item, arrived: number): Promise<unknown>
  /** For a mail with a mark. True if it is this device's own, which its next one replaces. */
  examineMark?(mark: Uint8Array): Promise<boolean>
  contactAddresses(): Promise<ReadonlySet<string>>
  /** Called for each mail or item that is deleted because it cannot be read. */
  onSkipped(): void
  onBounce(failures: ReturnType<typeof bouncedIn>): Promise<void>
}

export function createCollector({ clock, failed }: ContextWith<'clock' | 'failed'>, deps: CollectorDeps) {
  const { tasks } = deps
  const listings = new WeakMap<MailInbox, Listing>()
  /** Digests of finished mails, whose copies in the other mailbox need no download. */
  const finished = new LRUCache<string, true>(entryLimit(5000))
  const rounds = { requested: 0, finished: 0 }
  let roundEnded = Promise.withResolvers<void>()
  function wake(): void {
    rounds.requested++
    tasks.run('collect', round)
  }
  async function round(): Promise<void> {
    const { requested } = rounds
    await collect().finally(() => {
      rounds.finished = requested
      roundEnded.resolve()
      roundEnded = Promise.withResolvers()
    })
  }
  const isBusy = (): boolean => rounds.finished < rounds.requested

  async function remove(inbox: MailInbox, uids: number[]): Promise<void> {
    while (uids.length > 0) await inbox.remove(uids.splice(0, MAILS_PER_COMMAND))
  }

  /** Adds new mail to the listing. Returns true if there may be more. */
  async function list(
    inbox: MailInbox,
    listing: Listing,
    known: () => Promise<ReadonlySet<string>>,
    junk: number[],
  ): Promise<boolean> {
    const { waiting } = listing
    const room = Math.min(MAILS_PER_LISTING, MAX_WAITING.all - waiting.size)
    const found = room > 0 ? await inbox.list(listing.lastUid, room) : []
    const now = clock.now()
    const contacts = waiting.size + found.length > MAX_WAITING.strangers ? await known() : undefined
    let strangers = contacts ? [...waiting.values()].filter(({ summary }) => !isFrom(contacts, summary)).length : 0
    for (let at = 0; at < found.length; at += MAILS_PER_COMMAND) {
      const page = found.slice(at, at + MAILS_PER_COMMAND)
      const readable = page.filter(({ size }) => size <= MAX_MAIL_BYTES).map(({ uid }) => uid)
      const headers = readable.length > 0 ? await inbox.headers(readable, HEADER_FIELDS) : undefined
      const sort = await deps.sorter(inbox)
      for (const { uid, arrived = Infinity } of page) {
        const summary = summarize(headers?.get(uid) ?? '')
        const choice = sort(summary, uid)
        listing.lastUid = uid
        // The relay's date also confirms the clock of a computer that gets no mail itself.
        if (arrived < Infinity) clock.check?.saw(arrived, false)
        if (choice === 'leave') continue
        const isExcess = choice === 'take' && contacts && !isFrom(contacts, summary) && ++strangers > MAX_WAITING.strangers
        if (isExcess || summary.kind === 'junk') deps.onSkipped()
        if (choice === 'delete' || isExcess) junk.push(uid)
        else waiting.set(uid, { uid, summary, arrived: Math.min(arrived, now), attempts: 0, due: 0 })
      }
    }
    return room > 0 && found.length === room
  }

  async function receiveAll(items: readonly Item[], arrived: number): Promise<Outcome> {
    let outcome: Outcome = 'done'
    for (const item of items) {
      try {
        await deps.receive(item, arrived)
      } catch (error) {
        if (!isVivimError(error)) failed('handling mail')(error)
        if (!isVivimError(error) || error.status >= 499 || error.code === 'too-many-requests') outcome = 'failed'
        else if (error.retryable && outcome === 'done') outcome = 'refused'
        else if (isVivimError(error, 'bad-request', 'envelope-invalid')) deps.onSkipped()
      }
    }
    return outcome
  }

  async function open(inbox: MailInbox, { uid, summary, arrived }: Waiting): Promise<Outcome> {
    if (summary.kind === 'mail' && finished.has(summary.digest)) return 'done'
    const mail = await inbox.download(uid)
    if (!mail) return 'done'
    if (summary.kind !== 'mail') return await deps.onBounce(bouncedIn(mail)).then(() => 'done')
    const cipherText = cipherTextIn(mail)
    if (!cipherText || digestOf(cipherText) !== summary.digest) {
      deps.onSkipped()
      return 'done'
    }
    const packed = await deps.decrypt(cipherText)
    if (!packed) deps.onSkipped()
    const items = packed ? await unpackItems(packed, deps.onSkipped) : []
    // Only the account's own computers can tag a mail that this collector takes.
    if (items[0]?.kind === 'mark' && summary.tag && deps.examineMark)
      return (await deps.examineMark(items[0].bytes)) ? 'latest' : 'kept'
    const outcome = await receiveAll(items, arrived)
    if (outcome === 'done') finished.set(summary.digest, true)
    return outcome
  }

  /** A session that fails closes itself, and its mail is listed again after reconnecting. */
  const unlessClosed = (error: unknown): undefined => {
    if (!(error instanceof MailError)) throw error
  }

  async function collect(): Promise<void> {
    if (!(await deps.mayCollect())) return
    let addresses: Promise<ReadonlySet<string>> | undefined
    const known = (): Promise<ReadonlySet<string>> => {
      addresses ??= deps.contactAddresses()
      return addresses
    }
    const sessions = deps.links().flatMap((link) => {
      const inbox = link.inbox()
      if (!inbox) return []
      const listing = listings.getOrInsertComputed(inbox, () => ({ lastUid: 0, waiting: new Map() }))
      return [{ inbox, listing, done: [] as number[] }]
    })
    const more = await Promise.all(
      sessions.map(({ inbox, listing, done }) => list(inbox, listing, known, done).catch(unlessClosed)),
    )
    const due = sessions.flatMap((session) =>
      [...session.listing.waiting.values()].filter((mail) => mail.due <= clock.monotonic()).map((mail) => ({ ...session, mail })),
    )
    due.sort((a, b) => sentAt(a.mail) - sentAt(b.mail) || dateOf(a.mail) - dateOf(b.mail))
    const contacts = due.length > (deps.isUrgent ? 0 : FEW) ? await known() : undefined
    const isContact = ({ summary }: Waiting): boolean => contacts !== undefined && isFrom(contacts, summary)
    // An unknown address may be a contact's new one.
    const keepsOrder = contacts && !deps.isUrgent && due.filter(({ mail }) => !isContact(mail)).length <= FEW
    const { first = [], last = [] } = Object.groupBy(due, ({ mail }) => (keepsOrder || isContact(mail) ? 'first' : 'last'))

    async function handle({ inbox, listing, done, mail }: (typeof due)[number]): Promise<void> {
      const { waiting } = listing
      if (!(await deps.mayCollect())) return
      const outcome = await open(inbox, mail).catch(unlessClosed)
      if (!outcome) return
      mail.hasFailed = outcome === 'failed'
      if (outcome === 'latest') {
        if (listing.latest !== undefined) done.push(listing.latest)
        listing.latest = mail.uid
      }
      if (outcome === 'latest' || outcome === 'kept') return void waiting.delete(mail.uid)
      const isHopeless = outcome === 'refused' && mail.attempts >= MAX_REFUSALS
      const isCrowding = (): boolean => [...waiting.values()].filter(({ attempts }) => attempts > 0).length > MAX_POSTPONED
      if (outcome === 'done' || isHopeless || (contacts && !isContact(mail) && isCrowding())) {
        waiting.delete(mail.uid)
        if (done.push(mail.uid) >= MAILS_PER_COMMAND) await remove(inbox, done).catch(unlessClosed)
      } else mail.due = clock.monotonic() + backoff(RETRY_DELAYS, ++mail.attempts)
    }
    try {
      for (const [at, one] of first.entries()) {
        if (!deps.isUrgent && first.length - at > FEW && !tasks.signal.aborted) await foreground.giveWay(clock)
        if (!tasks.signal.aborted) await handle(one)
      }
      const deadline = clock.monotonic() + STRANGERS_TURN_MS
      for (const one of last) if (!tasks.signal.aborted && clock.monotonic() <= deadline) await handle(one)
    } finally {
      await Promise.all(sessions.map(({ inbox, done }) => remove(inbox, done).catch(unlessClosed)))
    }

    const connected = sessions.filter(({ inbox }) => deps.links().some((link) => link.inbox() === inbox))
    const next = connected
      .flatMap(({ listing }) => [...listing.waiting.values()])
      .reduce((least, mail) => Math.min(least, mail.due), Infinity)
    if (more.includes(true) || next <= clock.monotonic()) wake()
    else if (next < Infinity) tasks.later('collect', next - clock.monotonic(), round)
  }

  return {
    wake,
    isBusy,
    /** Whether a mail waits for another attempt because of this node's own trouble. */
    hasFailedMail: (): boolean =>
      deps.links().some((link) => {
        const inbox = link.inbox()
        return [...((inbox && listings.get(inbox))?.waiting.values() ?? [])].some(({ hasFailed }) => hasFailed)
      }),
    /** Resolves once the contacts' mail that has arrived is handled. A flood from strangers delays it by a few turns at most. */
    async caughtUp(): Promise<void> {
      for (let turns = 0; turns < 3 && isBusy(); turns++) await roundEnded.promise
    },
  }
}

const dateOf = ({ summary }: Waiting): number => (summary.kind === 'mail' ? summary.time : 0)
const sentAt = (mail: Waiting): number => Math.max(dateOf(mail), mail.arrived - MAX_TRANSIT_MS)

const isFrom = (addresses: ReadonlySet<string>, summary: Summary): boolean =>
  summary.kind === 'mail' && addresses.has(summary.from)
