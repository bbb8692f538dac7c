/** Keeps an account on two relays: signs up, replaces mailboxes that are lost, and rotates the key after a revocation. */

import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { MailProblem } from '../../contract/api/mail.ts'
import { backoff } from '../../contract/backoff.ts'
import { DAY, HOUR } from '../../contract/durations.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { addressOn } from '../../contract/mail.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { failureOf, type MailNetwork } from '../../ports/mail.ts'
import type { TransportHost } from '../delivery/index.ts'
import { MAX_MAIL_BYTES } from './format.ts'
import { activeOf, MAILBOXES, type Mailbox, type Notebook, readSetup, SETUP, type Setup, setups } from './state.ts'

/** Contacts who have not heard of a replacement still write to the old address. */
const RETIRED_MS = 30 * DAY
const MAX_RETIRED = 4
const MAX_KEYS = 3
/** Relays accept only names of this length. */
export const NAME_LENGTH = 9
/** An unreachable relay often means that this computer is offline, so it is tried again much sooner than one that said no. */
const UNREACHABLE_DELAYS = { first: 10_000, most: HOUR }
const REFUSAL_DELAYS = { first: HOUR, most: 7 * DAY }
/** For a relay that was replaced, or that refused an automatic sign-up. */
const LEFT_ALONE_MS = 7 * DAY
/** Delta Chat's convention. An operator opts out of automatic sign-ups by refusing passwords of that length. */
export const PASSWORD_LENGTH = { automatic: 23, named: 22 }
const AUTOMATIC_RELAYS_PER_HOUR = 3

export interface Candidates {
  readonly hosts: readonly string[]
  /** The user named them, so they are used in order, and mailboxes elsewhere are replaced. */
  readonly named: boolean
}
interface ProvisionDeps {
  account: Did
  network: Pick<MailNetwork, 'openInbox'>
  notebook: Notebook
  delivery: Pick<TransportHost, 'addressesChanged' | 'card'>
  candidates(): Candidates
  /** Why a mailbox should be replaced, if it should. */
  lossOf(address: string): MailProblem | undefined
  /** Tries the mailboxes that seem lost once more. */
  retryLost(): Promise<void>
  onSetup(setup: Setup): void
  signal: AbortSignal
}

/** A merged setup can have too many mailboxes, or two on one relay. Good ones stay, and among equals the later ones. */
function surplusOf(active: readonly Mailbox[], isGood: (one: Mailbox) => boolean): Mailbox[] {
  const ranked = active.toSorted((a, b) => Number(isGood(a)) - Number(isGood(b)))
  const kept = ranked.filter((one) => one === ranked.findLast(({ host }) => host === one.host)).slice(-MAILBOXES)
  return active.filter((one) => !kept.includes(one))
}

/** Returns the work, which must not overlap itself. */
export function createProvision(
  { clock, random, records }: ContextWith<'clock' | 'random' | 'records'>,
  { account, network, notebook: { notes, changed }, delivery, ...deps }: ProvisionDeps,
): () => Promise<void> {
  let hasSaved = false

  async function save(setup: Setup): Promise<Setup> {
    await withAllowance('protective', () => records(account).update((batch) => batch.put(setups, SETUP, setup)))
    hasSaved = true
    deps.onSetup(setup)
    return setup
  }

  function avoid(host: string, problem: MailProblem, wait?: number): void {
    const failures = (notes.avoided[host]?.problem === problem ? notes.avoided[host].failures : 0) + 1
    const delay = wait ?? backoff(problem === 'sign-up-refused' ? REFUSAL_DELAYS : UNREACHABLE_DELAYS, failures)
    notes.avoided[host] = { problem, failures, until: clock.now() + delay }
    changed()
  }

  function mayAskAutomatically(host: string): boolean {
    const others = Object.entries(notes.asked ?? {}).filter(([one, time]) => one !== host && Math.abs(clock.now() - time) < HOUR)
    return others.length < AUTOMATIC_RELAYS_PER_HOUR
  }
  /** Only a relay that answered counts, so that a computer that was offline need not wait an hour. */
  function noteAsked(host: string): void {
    notes.asked = { ...notes.asked, [host]: clock.now() }
    changed()
  }

  async function signUp(host: string, accountKey: string, named: boolean): Promise<Mailbox | undefined> {
    const address = addressOn(host, toBase32(random(16)).toLowerCase().slice(0, NAME_LENGTH))
    const password = toBase32(random(16)).slice(0, PASSWORD_LENGTH[named ? 'named' : 'automatic'])
    const mailbox = { host, address, password, accountKey, retired: null }
    try {
      const inbox = await network.openInbox(mailbox, { maxMailBytes: MAX_MAIL_BYTES, onMail() {}, onClose() {} }, deps.signal)
      inbox.close()
      if (!named) noteAsked(host)
      if (delete notes.avoided[host]) changed()
      return mailbox
    } catch (error) {
      deps.signal.throwIfAborted()
      const reason = failureOf(error)
      if (reason !== 'login-refused' && reason !== 'no-recipient') avoid(host, reason)
      else if (named) avoid(host, 'sign-up-refused')
      else {
        noteAsked(host)
        avoid(host, 'sign-up-refused', LEFT_ALONE_MS)
      }
      return undefined
    }
  }

  const shuffled = (hosts: readonly string[]): string[] =>
    hosts
      .map((host) => ({ host, rank: random(4).toHex() }))
      .sort((a, b) => a.rank.localeCompare(b.rank))
      .map(({ host }) => host)

  async function withoutOldMailboxes(setup: Setup): Promise<Setup> {
    const kept = setup.mailboxes
      .filter(({ retired }) => retired !== null && retired + RETIRED_MS > clock.now())
      .sort((a, b) => Number(a.retired) - Number(b.retired))
      .slice(-MAX_RETIRED)
    const old = setup.mailboxes.filter((one) => one.retired !== null && !kept.includes(one))
    if (old.length === 0) return setup
    for (const { address } of old) for (const use of ['collect', 'send']) delete notes.failingSince[`${use} ${address}`]
    return await save({ ...setup, mailboxes: setup.mailboxes.filter((one) => !old.includes(one)) })
  }

  const retire = (setup: Setup, old: readonly Mailbox[]): Mailbox[] =>
    setup.mailboxes.map((one) => (old.includes(one) ? { ...one, retired: clock.now() } : one))

  async function provision(before: Setup): Promise<void> {
    const accountKey = (await delivery.card(account)).key.toHex()
    const { hosts, named } = deps.candidates()
    let setup = await withoutOldMailboxes(before)
    const key = setup.keys.find((one) => one.accountKey === accountKey) ?? { ...x25519Of(random(32)), accountKey }
    if (key !== setup.keys[0]) setup = await save({ ...setup, keys: [...new Set([key, ...setup.keys])].slice(0, MAX_KEYS) })
    const isUnwanted = ({ host }: Mailbox): boolean => named && !hosts.includes(host)
    const isGood = (one: Mailbox): boolean => one.accountKey === accountKey && !isUnwanted(one) && !deps.lossOf(one.address)
    /** A relay that only lost the address, or whose password is outdated, can give a new one. */
    const blocks = (one: Mailbox): boolean => isGood(one) || (deps.lossOf(one.address) ?? 'login-refused') !== 'login-refused'
    const surplus = surplusOf(activeOf(setup), isGood)
    if (surplus.length > 0) setup = await save({ ...setup, mailboxes: retire(setup, surplus) })

    for (const host of named ? hosts : shuffled(hosts)) {
      const active = activeOf(setup)
      const isNeeded = (): boolean =>
        active.filter(isGood).length < MAILBOXES && !active.some((one) => one.host === host && blocks(one))
      if (!isNeeded() || (notes.avoided[host]?.until ?? 0) > clock.now()) continue
      if (!named && !mayAskAutomatically(host)) continue
      // It may have been this computer that was offline.
      await deps.retryLost()
      if (!isNeeded()) continue
      const created = await signUp(host, accountKey, named)
      if (!created) continue
      // A mailbox stays on the card until another has taken its place.
      const old = active.find((one) => one.host === host) ?? active.find((one) => !isGood(one))
      const loss = old && deps.lossOf(old.address)
      if (old && loss && old.host !== host) avoid(old.host, loss, LEFT_ALONE_MS)
      setup = await save({ ...setup, mailboxes: [...retire(setup, old ? [old] : []), created] })
    }
    const unwanted = activeOf(setup).filter(isUnwanted)
    if (unwanted.length > 0 && activeOf(setup).some(isGood)) await save({ ...setup, mailboxes: retire(setup, unwanted) })
  }

  return async () => {
    // During a rebuild, the mailboxes look absent.
    await records(account).assertRebuilt()
    const before = await readSetup(records(account))
    await records(account).assertRebuilt()
    deps.onSetup(before)
    try {
      await provision(before)
    } finally {
      // Once for both sign-ups, because every contact gets a message.
      if (hasSaved && !deps.signal.aborted) delivery.addressesChanged()
      hasSaved = false
    }
  }
}
