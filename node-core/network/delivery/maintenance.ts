/** Keeps each account's home record, card and tables up to date while the node is serving. */

import { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import { erasingTime } from '../../base/clock-check.ts'
import type { ContextWith } from '../../base/feature.ts'
import { changes } from '../../base/records/index.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { DAY, HOUR } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { OwnComputers } from './computer-types.ts'
import type { Contacts } from './contacts.ts'
import type { Gate } from './gate.ts'
import type { HomeRole } from './home-role.ts'
import { type Identities, identityCollections } from './identities.ts'
import type { Outbox } from './outbound/outbox.ts'
import { outboxMessages } from './outbound/outbox-records.ts'
import type { PeriodKeyStore } from './period-keys.ts'
import { sweepStatements } from './tables.ts'
import type { Contact } from './types.ts'
import { type ActorId, CARD_CHANGED, control, defineMessage } from './wire/message.ts'

/** Announces a changed contact card. The body is empty, because every envelope carries the card. @since 0.1.0 */
export const cardChanged = defineMessage(CARD_CHANGED, control.noContent, z.object({}))
/** After a long absence, expired keys are deleted this soon after another clock has confirmed the date. */
const CLOCK_POLL_MS = 10_000
/** Friends may need this long to read a claim to be the home node. The gap also limits how often a contact can cause a claim. */
const CLAIM_GAP_MS = 7 * DAY
const ROWS_BETWEEN_SWEEPS = 10_000

interface MaintenanceDeps {
  identities: Identities
  periodKeys: PeriodKeyStore
  computers: Pick<OwnComputers, 'otherComputers'>
  compareClock(account: Did): void
  role: HomeRole
  contacts: Contacts
  gate: Pick<Gate, 'filter'>
  outbox: Outbox
  tasks: Scheduler
  /** Expires and retries what the inbox has stored. */
  tidy(account: Did): Promise<void>
}
export interface Maintenance {
  start(): void
  /** Reacts to a change in the account's log or in this node's addresses. */
  review(account: Did): void
  /** A review may be about to queue messages, such as the news of a revocation. */
  isReviewing(): boolean
  /** Makes this node the home node, and tells the account's contacts. */
  becomeHome(account: Did): Promise<void>
  keepHomeRole(account: Did, former: Did): Promise<void>
  /**
   * Claims the home role again. Call it when a contact's envelope of this date could not be decrypted. Another computer may have
   * taken the role unnoticed, so that contacts use its card and keys. A new claim outranks that card.
   */
  repeatClaim(account: Did, time: number): Promise<void>
  /** Counts new rows, and enforces the limits of the tables when there are many. */
  grew(account: Did, rows: number): void
  /** Stops the work for an account that is closing. */
  forget(account: Did): void
  onCard(listener: (card: Contact) => void): void
}

const cannotSendMessage =
  'Contacts do not accept this computer’s key. If the computer that added it was revoked, run “vivim account root --warm” here.'

export function createMaintenance(
  context: ContextWith<'accountOf' | 'accounts' | 'clock' | 'onCommit' | 'records' | 'writer'>,
  { identities, periodKeys, computers, compareClock, role, contacts, gate, outbox, tasks, tidy }: MaintenanceDeps,
): Maintenance {
  const listeners: ((card: Contact) => void)[] = []
  const published = new Map<Did, Contact>()
  const added = new Map<Did, number>()
  let started = false
  let reviewing = 0

  /** The gate refuses a card for a blocked person, which would then be listed as a failed delivery. */
  const isRefused = (account: Did, peer: ActorId): Promise<boolean> =>
    gate.filter({ account, peer, direction: 'out', type: CARD_CHANGED }).then(
      () => false,
      (error: unknown) => isVivimError(error, 'forbidden'),
    )
  const claimHome = (account: Did): Promise<void> =>
    context.records(account).update(async (batch) => {
      await identities.claim(batch, account)
      const to: ActorId[] = []
      for (const who of await contacts.savedIds(account)) if (!(await isRefused(account, who))) to.push(who)
      outbox.send(batch, account, cardChanged, {}, to)
    })

  async function deletePeriodKeys(account: Did): Promise<void> {
    if (!(await identities.get(account)) || (await periodKeys.deleteExpired(account))) return
    compareClock(account)
    tasks.later(`period keys ${account}`, CLOCK_POLL_MS, () => deletePeriodKeys(account).catch(ignoreErrors()))
  }
  async function renewPeriodKeys(account: Did): Promise<void> {
    await deletePeriodKeys(account)
    // A computer needs period keys only if it is the home node, or gets mail from the account's other computers.
    const isNeeded = (await identities.isHome(account)) || (await computers.otherComputers(account)).length > 0
    if (isNeeded && (await identities.canSign(account)) && !(await periodKeys.isAnnounced(account)))
      await context.records(account).update((batch) => periodKeys.announce(batch, account))
  }

  async function update(account: Did): Promise<void> {
    await role.ownMailRead(account)
    if (!(await identities.get(account))) {
      if (await identities.hasLostHome(account)) await withAllowance('protective', () => claimHome(account))
      return
    }
    // This replaces the keys that a revoked device knew.
    if (await identities.needsClaim(account)) await withAllowance('protective', () => claimHome(account))
    // After a failure, such as a full disk, the hourly review tries again.
    await withAllowance('protective', () => renewPeriodKeys(account)).catch(ignoreErrors())
    const isHome = await identities.isHome(account)
    await outbox.review(account, isHome)
    tasks.later(`sweep ${account}`, HOUR, () => sweep(account))
    if (!isHome) return
    const { card } = await identities.signer(account)
    if (published.get(account) === card) return
    if (!published.has(account)) tasks.run(`tidy ${account}`, () => tidy(account))
    published.set(account, card)
    for (const listener of listeners) listener(card)
  }
  function review(account: Did): void {
    if (!started) return
    tasks.run(`review ${account}`, async () => {
      reviewing++
      await update(account).finally(() => reviewing--)
    })
  }

  async function sweep(account: Did): Promise<void> {
    added.delete(account)
    if (!context.accounts().some(({ did }) => did === account)) return
    const { abandon, evict } = sweepStatements(context.accountOf(account).id, erasingTime(context.clock))
    for (const { rows } of await context.writer.execute(abandon))
      for (const { message } of rows) outbox.progressed(account, String(message))
    // Finished rows may go only once the log has their result.
    await outbox.checkpoint(account)
    await context.writer.execute(evict)
    await tidy(account)
    review(account)
  }

  context.onCommit((id, _, records) => {
    if (changes(records, [outboxMessages])) outbox.invalidate()
    if (!changes(records, identityCollections)) return
    const account = context.accounts().find((open) => open.id === id)?.did
    if (!account) return
    identities.invalidate(account)
    review(account)
  })

  return {
    review,
    isReviewing: () => reviewing > 0,
    async becomeHome(account) {
      await role.ownMailRead(account)
      const { here } = await identities.required(account)
      if (!(await identities.canSign(account))) throw new VivimError('keys-missing', cannotSendMessage)
      if (!here) await outbox.review(account, false)
      // A node that has not read its mail may have lost the role without knowing it.
      if (!(await role.isHome(account))) await claimHome(account)
    },
    async keepHomeRole(account, former) {
      identities.invalidate(account)
      // A revoked node is still pairing by mail, which the other computer answers only while it is the home node.
      if (await identities.isRevoked(account, former)) return review(account)
      if ((await identities.describeHome(account)).device === former && (await identities.canSign(account)))
        await withAllowance('protective', () => claimHome(account))
    },
    async repeatClaim(account, time) {
      const identity = await identities.get(account)
      if (identity?.here && time > identity.home.term + CLAIM_GAP_MS) await withAllowance('control', () => claimHome(account))
    },
    start() {
      started = true
      role.start()
      outbox.queue.start()
      for (const { did } of context.accounts()) review(did)
    },
    grew(account, rows) {
      const total = (added.get(account) ?? 0) + rows
      added.set(account, total)
      if (total >= ROWS_BETWEEN_SWEEPS) tasks.run(`sweep ${account}`, () => sweep(account))
    },
    forget(account) {
      published.delete(account)
      identities.forget(account)
      outbox.forget(account)
    },
    onCard(listener) {
      listeners.push(listener)
      for (const card of published.values()) listener(card)
    },
  }
}
