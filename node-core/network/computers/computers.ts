/** Assembles the exchange between an account's computers, and decides when it runs. */

import { withAllowance } from '../../base/allowance.ts'
import type { Feature } from '../../base/feature.ts'
import type { computers as methods } from '../../contract/api/computers.ts'
import type { VectorClock } from '../../contract/api/sync.ts'
import { HOUR, MINUTE, relayRetention } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { everything } from '../../contract/subjects.ts'
import { computerRecords, type OwnNode } from '../delivery/index.ts'
import { createContent } from './content.ts'
import type { ComputersContext, ComputersDeps } from './deps.ts'
import { computerHandlers } from './handlers.ts'
import { createHome } from './home.ts'
import { createJournal } from './journal.ts'
import { createPairs, type Pair } from './pairs.ts'
import { createPreference } from './preference.ts'
import { createReceiving } from './receiving.ts'
import { createRevokedMail } from './revoked-mail.ts'
import { createSending } from './sending.ts'
import { FRESH_MS } from './timing.ts'
import { createUnknownComputerReply } from './unknown-computer.ts'
import type { Update } from './update.ts'

/** Changes wait for a pause of this length, so that a burst and its receipts share one mail. Those for the home node hurry. */
const PAUSE_MS = { home: 8000, other: 1500 }
const LONGEST_WAIT_MS = 5 * MINUTE
/** At a stop, the last update waits this long for messages to friends to leave. That is half of the time that a stop allows. */
const LAST_WAIT_MS = 4000

export interface Computers {
  /** Starts to mail changes to a computer that has just copied the log up to `events`. */
  add(account: Did, device: Did, events: VectorClock): Promise<void>
  /** The other computers that are known to run a release before 0.10.0, which does not enforce every restriction. */
  outdated(account: Did): Promise<OwnNode[]>
  /** Whether conversations of another computer may be missing here. */
  isIncomplete(account: Did): Promise<boolean>
  /**
   * Carries this computer's listing and roles over to its new device key. Call it before the former key is revoked, or the
   * others take the computer for lost.
   */
  deviceChanged(account: Did, former: Did): Promise<void>
  /** Reads what the other computers have mailed to this device's key. False if they may have, and no mailbox can be read. */
  readWaitingMail(account: Did): Promise<boolean>
  /** Calls `listener` when a mailbox is connected and no revoked computer's mail is awaited, also repeatedly. */
  onMailReady(listener: (account: Did) => void): void
  /** See `RevokedMail.collect`. */
  collectRevoked(account: Did): Promise<boolean>
  /** Mails a few bytes to one computer, once. Error: `peer-unreachable`. */
  signal(account: Did, device: Did, bytes: Uint8Array): Promise<void>
  /** A relay can repeat a signal. `sentAt` is by its sender's clock. */
  onSignal(listener: (account: Did, device: Did, bytes: Uint8Array, sentAt: number) => void): void
  /** Calls `listener` for each fresh update from a computer that is not stopping. */
  onOnline(listener: (account: Did, device: Did) => void): void
}

export function createComputers(context: ComputersContext, given: ComputersDeps): Computers & Feature<typeof methods> {
  const { clock, records } = context
  const { delivery, mail, log } = given
  const tasks = context.scheduler.scope('updating your other computers')
  const notices = tasks.scope((error) => {
    if (!isVivimError(error, 'peer-unreachable')) context.failed('telling a computer of its revocation')(error)
  })
  const journal = createJournal(context)
  const pairs = createPairs(context, journal.noteExisting)
  const deps = {
    ...given,
    journal,
    pairs,
    content: createContent(context, log),
    preference: createPreference(context, given),
    revokedMail: createRevokedMail(context, given),
  }
  const sending = createSending(context, deps)
  const home = createHome(context, deps)
  const signalListeners: Parameters<Computers['onSignal']>[0][] = []
  const onlineListeners: Parameters<Computers['onOnline']>[0][] = []
  const mailListeners: Parameters<Computers['onMailReady']>[0][] = []
  /** The accounts whose changes wait for a pause. */
  const bursts = new Map<Did, { since: number; hasGrown: boolean }>()
  const shownStates = new Map<Did, string>()
  /** Exchanges that have yet to begin, and the number of those that have. */
  const requested = new Set<Did>()
  let running = 0
  let stoppingSince = 0
  let phase: 'created' | 'running' | 'stopping' = 'created'

  const isOpen = (account: Did): boolean => context.accounts().some(({ did }) => did === account)
  const pairsOf = async (account: Did): Promise<Pair[]> =>
    await Promise.all((await delivery.otherComputers(account)).map((computer) => pairs.get(account, computer)))
  function refreshScreens(account: Did): void {
    context.changes.announce(account, everything)
  }

  /** Lists this computer while it uses the account's mailboxes, in place of the devices that its store had before a restore. */
  async function list(account: Did): Promise<void> {
    if (!isOpen(account)) return
    const { id, device } = context.accountOf(account)
    const instance = context.instance.did
    const listed = await records(account).get(computerRecords, device)
    const isUsed = (await mail.addresses(account)).length > 0
    if (isUsed ? listed?.instance === instance : !listed) return
    const former = await context.reader.all<{ device: Did }>('SELECT device FROM delivery_home WHERE account = ?', [id])
    const events = await log.clock(account)
    await records(account).update(async (batch) => {
      // Announce the keys now. Other computers assume that a listed computer without period keys runs an earlier release.
      if (isUsed) await delivery.periodKeys.announce(batch, account)
      for (const one of [...former, { device }]) batch.delete(computerRecords, one.device)
      if (isUsed) batch.put(computerRecords, device, { instance, events })
    })
  }

  /** A revoked computer stays listed until the home node has mailed it the revocation. */
  async function tellRevoked(account: Did): Promise<void> {
    if (!isOpen(account) || !mail.isReady(account) || !(await delivery.holdsHomeRole(account))) return
    for (const { device, key } of await delivery.revokedNodes(account)) {
      if (!(await records(account).get(computerRecords, device))) continue
      const notice = await delivery.revocationNotice(account, device)
      if (notice) await mail.sendNotice(account, key, notice)
      await withAllowance('protective', () => records(account).update((batch) => batch.delete(computerRecords, device)))
    }
  }
  function reviewRevoked(account: Did): void {
    notices.run(account, async () => {
      running++
      await tellRevoked(account).finally(() => running--)
    })
  }

  async function exchange(account: Did): Promise<void> {
    await mail.ownMailRead(account)
    if (!isOpen(account) || (await delivery.otherComputers(account)).length === 0) return
    const isStopping = phase === 'stopping'
    await home.review(account, isStopping)
    const times = [clock.now() + HOUR]
    for (const pair of mail.isReady(account) ? await pairsOf(account) : [])
      times.push((await sending.send(pair, isStopping).catch(ignoreErrors('peer-unreachable'))) ?? clock.now() + MINUTE)
    times.push(await home.review(account, isStopping))
    const { state, preferred } = await home.status(account)
    const shown = `${state} ${preferred?.id}`
    if (shownStates.get(account) !== shown) {
      refreshScreens(account)
      context.problems.changed(account)
    }
    shownStates.set(account, shown)
    const delay = Math.min(...times) - clock.now()
    if (delay <= 0) sendNow(account)
    else tasks.later(`timer ${account}`, delay, async () => sendNow(account))
  }
  function sendNow(account: Did): void {
    if (phase === 'created') return
    requested.add(account)
    tasks.run(`exchange ${account}`, async () => {
      requested.delete(account)
      running++
      await exchange(account).finally(() => running--)
    })
  }

  async function awaitPause(account: Did): Promise<void> {
    if (phase === 'stopping') return
    const burst = bursts.get(account)
    const hasOthers = (await delivery.otherComputers(account)).length > 0
    if (burst?.hasGrown && hasOthers && clock.monotonic() - burst.since < LONGEST_WAIT_MS) {
      burst.hasGrown = false
      const pause = PAUSE_MS[(await delivery.holdsHomeRole(account)) ? 'home' : 'other']
      return tasks.soon(`pause ${account}`, pause, () => awaitPause(account))
    }
    if (bursts.delete(account) && hasOthers) sendNow(account)
  }
  function changed(account: Did): void {
    if (phase === 'created' || !mail.isReady(account)) return
    const burst = bursts.get(account)
    if (burst) burst.hasGrown = true
    else {
      bursts.set(account, { since: clock.monotonic(), hasGrown: true })
      tasks.soon(`pause ${account}`, 250, () => awaitPause(account))
    }
  }

  function collectRevoked(account: Did): void {
    if (phase !== 'running' || !mail.isReady(account)) return
    tasks.run(`collect ${account}`, async () => {
      if (!isOpen(account)) return
      if (await deps.revokedMail.collect(account)) for (const listener of mailListeners) listener(account)
      else if (mail.isReady(account)) tasks.later(`collect later ${account}`, MINUTE, async () => collectRevoked(account))
    })
  }

  function review(account: Did): void {
    if (phase === 'created') return
    collectRevoked(account)
    tasks.run(`review ${account}`, async () => {
      await withAllowance('protective', () => list(account)).catch(ignoreErrors())
      await mail.ownMailRead(account)
      reviewRevoked(account)
      // The updates of a computer that was silent for this long may have expired, so it is asked.
      for (const { state, run } of await pairsOf(account))
        if (clock.now() - Math.max(state.sentAt, state.heard?.time ?? 0) > relayRetention.mail) run.question ??= 'due'
      if (isOpen(account) && (await home.status(account)).state === 'here') changed(account)
      else sendNow(account)
    })
  }

  async function isIncomplete(account: Did): Promise<boolean> {
    const { id } = context.accountOf(account)
    const followed = given.followed(id)
    // This is only a note beside a search, which a damaged grant must not stop.
    const others = await delivery.otherComputers(account).catch(ignoreErrors('storage-corrupt'))
    if (followed.length === 0 && !others?.length) return false
    // A node that reads no mail learns of new conversations only by dialling.
    const isInformed = phase !== 'created' || followed.some(({ lastEqual, trouble }) => lastEqual !== null && !trouble)
    return !isInformed || (await given.lacking(id)) > 0
  }

  context.problems.derive(async (account) => {
    const preferred = await deps.preference.get(account)
    const { device } = await delivery.describeHome(account)
    return preferred && device && device !== preferred.id ? [{ kind: 'home-replaced', subject: preferred.name }] : []
  })
  context.onCommit((id, _, changes, midImport) => {
    const account = context.accounts().find((open) => open.id === id)?.did
    if (!account) return
    // A growing session commits every few seconds. That must neither send mail each time nor prolong a burst.
    if (midImport) return tasks.later(`import ${account}`, LONGEST_WAIT_MS, async () => changed(account))
    changed(account)
    if (!changes) collectRevoked(account)
    if (!changes?.some(({ collection }) => collection === 'delivery.home')) return
    // The home node renews its claim after each revocation.
    reviewRevoked(account)
    // Until the former home node hears of this one, both act as the home node.
    if (phase === 'running') sendNow(account)
  })
  context.sharedRows.onChange(async (account, kind, key) => {
    if ((await delivery.otherComputers(account)).length === 0) return
    await journal.note(account, kind, key)
    if (!kind.isMinor) changed(account)
  })
  function received({ account, computer: { device } }: Pair, update: Update | undefined): void {
    const { signal, summary, time = 0 } = update ?? {}
    for (const listener of signalListeners) if (signal) listener(account, device, signal, time)
    if (summary && !summary.isStopping && Math.abs(clock.now() - time) < FRESH_MS)
      for (const listener of onlineListeners) listener(account, device)
    refreshScreens(account)
    changed(account)
    if (summary?.wantsReply) tasks.soon(`reply ${account}`, PAUSE_MS.other, async () => sendNow(account))
  }
  const replyToUnknown = createUnknownComputerReply(context, deps)
  // In the background, because sending waits until this mail is handled.
  const receiveUpdate = createReceiving(context, deps, received, (fragment, update) =>
    tasks.run(`unknown ${fragment.account}`, () => replyToUnknown(fragment, update).catch(ignoreErrors('peer-unreachable'))),
  )
  mail.listen({
    onChange: review,
    onUncollected: (account) => tasks.run(`ask ${account}`, async () => (await home.ask(account, true)) && sendNow(account)),
    receive: async (account, bytes) =>
      (await delivery.takeRevocationNotice(account, bytes)) ? refreshScreens(account) : await receiveUpdate(account, bytes),
  })

  return {
    handlers: computerHandlers(context, { ...deps, home, sending, sendNow, isIncomplete }),
    isIncomplete,
    async outdated(account) {
      const byMail = new Set<Did>()
      for (const { computer, state } of await pairsOf(account))
        if (state.heard && !state.heard.version) byMail.add(computer.device)
      return (await delivery.otherNodes(account)).filter(({ device }) => {
        const { version, isOutdated } = deps.connectionTo(account, device)
        // The last mail may be older than the computer's update.
        return isOutdated || (byMail.has(device) && !version)
      })
    },
    collectRevoked: deps.revokedMail.collect,
    async readWaitingMail(account) {
      if (!(await deps.revokedMail.collect(account))) return false
      const isMailed = (await delivery.otherComputers(account)).length > 0 && (await mail.addresses(account)).length > 0
      return !isMailed || (await mail.readAllOwnMail(account))
    },
    onMailReady: (listener) => void mailListeners.push(listener),
    async deviceChanged(account, former) {
      await withAllowance('protective', () => list(account))
      await delivery.keepHomeRole(account, former)
      await deps.preference.renew(account)
    },
    async add(account, device, events) {
      await list(account)
      await records(account).update(async (batch) => {
        if (!(await batch.get(computerRecords, device))) batch.put(computerRecords, device, { events })
      })
    },
    async signal(account, device, bytes) {
      const pair = (await pairsOf(account)).find(({ computer }) => computer.device === device)
      if (!pair) throw new VivimError('peer-unreachable')
      await sending.signal(pair, bytes)
    },
    onSignal: (listener) => void signalListeners.push(listener),
    onOnline: (listener) => void onlineListeners.push(listener),
    start() {
      phase = 'running'
      if (context.config.databaseUrl === undefined) for (const { did } of context.accounts()) review(did)
    },
    async flush() {
      for (const account of bursts.keys()) sendNow(account)
    },
    prepareStop() {
      if (phase === 'running') phase = 'stopping'
      stoppingSince = clock.monotonic()
      for (const { did } of context.accounts()) {
        changed(did)
        if (mail.isReady(did)) tasks.run(`take over ${did}`, () => mail.ownMailRead(did).then(() => home.review(did, true)))
      }
    },
    async sendWaiting(isEarlierSending) {
      // What is still being sent to friends changes the log, and would need a second mail.
      const mayWait = isEarlierSending && clock.monotonic() < stoppingSince + LAST_WAIT_MS
      for (const account of mayWait ? [] : [...bursts.keys()])
        if (bursts.delete(account) && (await delivery.otherComputers(account)).length > 0) sendNow(account)
      return { messages: 0, isSending: running + requested.size > 0 }
    },
    closeAccount: ({ did }) => pairs.forget(did),
    stop: tasks.stop,
  }
}
