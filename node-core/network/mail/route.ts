/** The running mail route of one account. */

import { setTimeout } from 'node:timers/promises'
import type { ContextWith, Unsent } from '../../base/feature.ts'
import type { MailProblem, MailRelay, MailStatus } from '../../contract/api/mail.ts'
import type { IceServer } from '../../contract/api/social/calls.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { operatorPage } from '../../contract/mail.ts'
import { failureOf, MailError, type MailNetwork } from '../../ports/mail.ts'
import { MAX_BACKLOG_DELAY_MS } from '../../util/foreground.ts'
import type { Batching, Mailboxes, TransportHost } from '../delivery/index.ts'
import { createCollector } from './collector.ts'
import { type bouncedIn, isTaggedFor } from './format.ts'
import { createLink, type Link } from './link.ts'
import { createOwnMail, type OwnMailDeps } from './own-mail.ts'
import { type Candidates, createProvision } from './provision.ts'
import { openSpool } from './spool.ts'
import { createNotesStore, readSetup, type Setup } from './state.ts'
import { createUploader } from './uploader.ts'

const SAVE_NOTES_MS = 1000
const PROBE_TIMEOUT_MS = 30_000
/** How long stopping waits for the last upload. What is left stays in the spool. */
const LAST_UPLOAD_MS = 4000
const COLLECT_TIMEOUT_MS = 60_000 + MAX_BACKLOG_DELAY_MS
/** Senders mail to both relays, so a slow one is not waited for long. */
const SECOND_RELAY_MS = 3000
/** Long enough to tell a few hundred contacts of a revocation. */
const FORMER_SENDER_MS = 10 * MINUTE
/** Someone counts as away when they have not been heard from for this long. */
const AWAY_MS = 10 * MINUTE
const BOUNCES = { count: 20, age: 7 * DAY }

export type RouteContext = ContextWith<'clock' | 'config' | 'failed' | 'random' | 'records' | 'scheduler' | 'storage'>
export interface RouteDeps extends Omit<OwnMailDeps, 'onSkipped'> {
  network: MailNetwork
  delivery: Pick<
    TransportHost,
    | 'addressesChanged'
    | 'card'
    | 'contacts'
    | 'expectsOwnMail'
    | 'holdsHomeRole'
    | 'lastHeard'
    | 'noteTime'
    | 'otherNodes'
    | 'retryNow'
    | 'revokedNodes'
  >
  candidates(): Candidates
  examineMark(mark: Uint8Array): Promise<boolean>
  /** Called when the first mailbox connects, also after an outage. */
  onReady(): void
}
/** `lost`: the relay accepted the mail, but it did not arrive in time. */
export type Probe = { host: string } & ({ milliseconds: number } | { problem: MailProblem | 'lost' | 'daily-limit' })
export type Route = Awaited<ReturnType<typeof openRoute>>

export async function openRoute(context: RouteContext, deps: RouteDeps) {
  const { account, network, delivery, candidates, receive } = deps
  const { clock, records, scheduler } = context
  const work = scheduler.scope('using mail relays')
  // The status shows a relay's failure, so it is not logged.
  const quiet = scheduler.scope(() => {})
  const store = createNotesStore(context)
  const notes = await store.load(account)
  const saveNotes = (): Promise<void> => store.save(account, notes)
  const notebook = { notes, changed: () => work.later('notes', SAVE_NOTES_MS, saveNotes) }
  const links = new Map<string, Link>()
  const probes = new Map<string, (arrived: number) => void>()
  /** A relay that swallows mail is thereby not used again for the next day's resend. */
  const prefersLast = (context.random(1)[0] ?? 0) < 128
  /** Only the first sign-ups, and those that the user asked for, show as `connecting`. */
  let isProvisioning = true
  let wasReady = false

  const active = (): Link[] => [...links.values()].filter(({ mailbox }) => mailbox.retired === null)
  const isReady = (): boolean => active().some((link) => link.inbox())
  /** Whether the mail that waited at the time of connecting has been read. Later mail is no reason to say “checking” again. */
  let hasRead = false
  function isChecking(): boolean {
    hasRead = isReady() && (hasRead || !collector.isBusy())
    return isReady() ? !hasRead : active().some((link) => link.isConnecting() && link.status().problem === null)
  }
  /** News of a revocation leaves from the replaced addresses, because contacts may put off mail from one that they do not know. */
  function senders(): Link[] {
    const wasJustReplaced = ({ mailbox: { retired, accountKey } }: Link): boolean =>
      retired !== null &&
      Math.abs(clock.now() - retired) < FORMER_SENDER_MS &&
      active().some(({ mailbox }) => mailbox.accountKey !== accountKey)
    const former = [...links.values()].filter((link) => wasJustReplaced(link) && !link.status().problem)
    return former.length > 0 ? former : active()
  }
  const uploader = createUploader(context, {
    network,
    notebook,
    tasks: quiet,
    onRefused: noteBounces,
    dailyBytes: context.config.mailDailyBytes,
    links: () => (prefersLast ? senders().reverse() : senders()),
  })

  async function noteBounces(failures: ReturnType<typeof bouncedIn>): Promise<void> {
    const contacts = failures.length > 0 ? await delivery.contacts(account) : []
    for (const { address, status } of failures.slice(0, BOUNCES.count)) {
      const person = contacts.find(({ mail }) => mail?.addresses.includes(address))?.account
      const others = notes.bounces.filter((one) => one.address !== address)
      if (person) notes.bounces = [{ person, address, status, time: clock.now() }, ...others].slice(0, BOUNCES.count)
    }
    notebook.changed()
  }
  const skipped = (): MailStatus['skipped'] =>
    notes.skipped && notes.skipped.time + BOUNCES.age > clock.now() ? notes.skipped : undefined
  function onSkipped(): void {
    notes.skipped = { count: (skipped()?.count ?? 0) + 1, time: clock.now() }
    notebook.changed()
  }
  const ownMail = createOwnMail(
    context,
    { ...deps, onSkipped },
    () => [...links.values()],
    work.scope('reading mail from your other computers'),
  )
  const isHome = (): Promise<boolean> => ownMail.readLatest().then(() => delivery.holdsHomeRole(account))
  /** Whether the collector has left mail in place, because another node was the home node. */
  let hasSkipped = false
  const collector = createCollector(context, {
    tasks: work,
    links: () => [...links.values()],
    async mayCollect() {
      hasSkipped = !(await isHome())
      return !hasSkipped
    },
    async sorter() {
      const [sort, { keys }] = [await ownMail.sortForHome(), await readSetup(records(account))]
      return (summary, uid) => (keys.some(({ privateKey }) => isTaggedFor(summary, privateKey)) ? 'take' : sort(summary, uid))
    },
    examineMark: deps.examineMark,
    decrypt: async (cipherText) => network.decrypt(cipherText, (await readSetup(records(account))).keys),
    receive: async (item, arrived) =>
      item.kind === 'probe'
        ? probes.get(item.bytes.subarray(0, 16).toHex())?.(arrived)
        : item.kind !== 'computer' && item.kind !== 'mark' && receive(item, arrived),
    contactAddresses: async () => new Set((await delivery.contacts(account)).flatMap(({ mail }) => mail?.addresses ?? [])),
    onSkipped,
    onBounce: noteBounces,
  })

  function onMail(): void {
    ownMail.wake()
    collector.wake()
  }
  function onChange(): void {
    ownMail.linksChanged()
    if (isReady() && !wasReady) {
      deps.onReady()
      delivery.retryNow()
      quiet.run('retry', () => spool.retry())
    }
    wasReady = isReady()
    if (active().some((link) => link.isLost())) review()
  }
  function onSetup({ mailboxes }: Setup): void {
    for (const [address, link] of links)
      if (!mailboxes.some((one) => one.address === address) && links.delete(address)) void link.stop()
    for (const mailbox of mailboxes) {
      const link = links.getOrInsertComputed(mailbox.address, () =>
        createLink(context, mailbox, { network, notebook, tasks: quiet.scope(() => {}), onMail, onChange }),
      )
      link.mailbox = mailbox
    }
  }
  const provision = createProvision(context, {
    account,
    network,
    notebook,
    delivery,
    candidates,
    onSetup,
    signal: work.signal,
    async retryLost() {
      const lost = active().filter((link) => link.isLost())
      for (const link of lost) link.retry(false)
      await Promise.all(lost.map((link) => link.idle()))
    },
    lossOf: (address) => (links.get(address)?.isLost() && links.get(address)?.status().problem) || undefined,
  })
  function review(): void {
    work.run('provision', async () => {
      try {
        if (!(await isHome())) return onSetup(await readSetup(records(account)))
        if (hasSkipped) collector.wake()
        await provision()
      } finally {
        isProvisioning = false
      }
    })
  }

  async function probe(link: Link): Promise<Probe> {
    const { host, address } = link.mailbox
    const key = (await readSetup(records(account))).keys[0]?.publicKey
    if (!link.inbox() || !key) return { host, problem: link.status().problem ?? 'unreachable' }
    const bytes = context.random(16)
    const arrived = new Promise<boolean>((resolve) => probes.set(bytes.toHex(), () => resolve(true)))
    const waiting = new AbortController()
    try {
      const began = clock.monotonic()
      await uploader.upload([{ key, addresses: [address] }], [{ kind: 'probe', bytes }], work.signal, link)
      const timeout = setTimeout(PROBE_TIMEOUT_MS, false, { signal: AbortSignal.any([waiting.signal, work.signal]) })
      const isBack = await Promise.race([arrived, timeout.catch(() => false)])
      return isBack ? { host, milliseconds: Math.round(clock.monotonic() - began) } : { host, problem: 'lost' }
    } catch (error) {
      if (isVivimError(error)) return { host, problem: 'daily-limit' }
      if (!(error instanceof MailError)) throw error
      const reason = failureOf(error)
      return { host, problem: reason === 'no-recipient' ? 'rejected' : reason }
    } finally {
      waiting.abort()
      probes.delete(bytes.toHex())
    }
  }

  /** Ends every back-off. A relay that was replaced is still left alone, and so is one that refused an automatic sign-up. */
  function retry(isStale = false): void {
    for (const [host, avoided] of Object.entries(notes.avoided)) {
      const { named, hosts } = candidates()
      const hasOptedOut = avoided.problem === 'sign-up-refused' && !(named && hosts.includes(host))
      if (!hasOptedOut && ![...links.values()].some(({ mailbox }) => mailbox.host === host)) avoided.until = 0
    }
    for (const link of links.values()) link.retry(isStale)
    if (isStale) ownMail.linksChanged(true)
    review()
  }

  /** Relays that have no mailbox are listed only while one is missing. */
  function failedSignUps(): MailRelay[] {
    if (active().filter((link) => !link.isLost()).length >= 2) return []
    return candidates().hosts.flatMap((host) => {
      const problem = notes.avoided[host]?.problem
      if (!problem || [...links.values()].some(({ mailbox }) => mailbox.host === host)) return []
      return { host, page: operatorPage(host), address: null, state: 'failed' as const, problem, retired: false }
    })
  }

  const upload: typeof uploader.upload = (...mail) => ownMail.read().then(() => uploader.upload(...mail))
  const setup = await readSetup(records(account))
  const spool = await openSpool(context, { account, upload, tasks: quiet.scope(() => {}) })
  onSetup(setup)
  review()

  return {
    spool,
    async sendEnvelope(who: Did, to: Mailboxes, bytes: Uint8Array, signal: AbortSignal, about: Batching): Promise<void> {
      const { purpose } = about
      const item = { kind: 'envelope', bytes } as const
      // While no relay works, a message stays in the outbox, which says so and tries other routes. A receipt has no such place.
      if (!purpose || (purpose !== 'receipt' && senders().every((link) => link.status().problem)))
        return spool.send(to, item, signal)
      // A newcomer's first messages can come with their request to join, which does not count as hearing from them.
      const heard = (await delivery.lastHeard(account, who)) ?? (purpose === 'receipt' ? clock.now() : 0)
      return spool.send(to, item, signal, { ...about, isAway: heard < clock.now() - AWAY_MS })
    },
    upload: uploader.upload,
    charge: uploader.charge,
    /** A relay dates the mail that it stores. */
    async askTime(): Promise<void> {
      const link = active().find((one) => one.inbox())
      const key = (await readSetup(records(account))).keys[0]?.publicKey
      if (!link || !key) return
      const bytes = context.random(16)
      probes.set(bytes.toHex(), (arrived) => {
        probes.delete(bytes.toHex())
        delivery.noteTime(link.mailbox.host, arrived)
      })
      await uploader.upload([{ key, addresses: [link.mailbox.address] }], [{ kind: 'probe', bytes }], work.signal)
    },
    async deposit(bytes: Uint8Array): Promise<boolean> {
      const [key] = (await readSetup(records(account))).keys
      if (!key || !isReady()) return false
      const to = { key: key.publicKey, tagKey: key.privateKey, addresses: active().map(({ mailbox }) => mailbox.address) }
      return await uploader.upload([to], [{ kind: 'mark', bytes }], quiet.signal).then(() => true)
    },
    ownMailRead: ownMail.read,
    readAllOwnMail: ownMail.readAgain,
    isReady,
    /** Resolves once the waiting mail is handled, or after a minute. False if no mailbox can be reached. */
    async collected(): Promise<boolean> {
      if (hasSkipped) collector.wake()
      const deadline = AbortSignal.any([work.signal, AbortSignal.timeout(COLLECT_TIMEOUT_MS)])
      const connecting = AbortSignal.timeout(SECOND_RELAY_MS)
      const isConnecting = (): boolean => active().some((link) => link.isConnecting()) && !(isReady() && connecting.aborted)
      while ((isConnecting() || collector.isBusy()) && !deadline.aborted) await setTimeout(50)
      return isReady() || active().length === 0
    },
    review,
    retry,
    /** Connects now, and sends a mail to oneself through each relay. */
    async check(): Promise<Probe[]> {
      // The home node would take the test mails.
      if (!(await isHome())) return []
      retry()
      await work.idle()
      await quiet.idle()
      const failed = failedSignUps().map(({ host, problem }) => ({ host, problem: problem ?? 'unreachable' }))
      return [...(await Promise.all(active().map(probe))), ...failed]
    },
    iceServers: async (): Promise<IceServer[]> => (await Promise.all(active().map((link) => link.iceServers()))).flat(),
    status: (): Pick<MailStatus, 'state' | 'checking' | 'relays' | 'waiting' | 'today' | 'bounces' | 'skipped'> => ({
      state:
        isReady() && !isProvisioning
          ? 'ready'
          : isProvisioning || active().some((link) => link.isConnecting())
            ? 'connecting'
            : 'failed',
      checking: isChecking() || undefined,
      relays: [...[...links.values()].map((link) => link.status()), ...failedSignUps()],
      waiting: spool.waiting(),
      today: uploader.today(),
      bounces: notes.bounces.filter(({ time }) => time + BOUNCES.age > clock.now()),
      skipped: skipped(),
    }),
    sendWaiting(isOutboxSending: boolean): Unsent {
      // Receipts and likes must not use up the relay's rate before posts and replies, whose mails can also carry them.
      if (!isOutboxSending) quiet.run('flush', () => spool.flush())
      const messages = spool.waiting()
      const isSigningUp = isProvisioning && active().length === 0
      const isUploading = messages > 0 && active().some((link) => link.waitFor(0) < Infinity)
      // Unread mail may hold a friend's request, whose answer would otherwise wait for the next start.
      const isCollecting = isReady() ? collector.isBusy() || ownMail.isBusy() : active().some((link) => link.isConnecting())
      return { messages, isSending: isSigningUp || isUploading || isCollecting, needsTime: spool.isDraining() }
    },
    /** Stops collecting, and gives the receipts and messages that wait a last chance to leave. */
    async stop(): Promise<void> {
      const stopped = work.stop()
      const waiting = new AbortController()
      const timeout = setTimeout(LAST_UPLOAD_MS, undefined, { signal: waiting.signal }).catch(() => {})
      await Promise.race([stopped.then(spool.flush), timeout])
      waiting.abort()
      await Promise.all([quiet.stop(), stopped])
      await saveNotes().catch(context.failed('saving the state of mail relays'))
    },
  }
}
