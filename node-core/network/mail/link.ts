/** The connections to one mailbox: an IMAP session that stays open, and an SMTP session while there is mail to send. */

import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import type { MailProblem, MailRelay } from '../../contract/api/mail.ts'
import type { IceServer } from '../../contract/api/social/calls.ts'
import { backoff } from '../../contract/backoff.ts'
import { DAY, HOUR, MINUTE } from '../../contract/durations.ts'
import { operatorPage } from '../../contract/mail.ts'
import {
  failureOf,
  type MailFailure,
  type MailInbox,
  type MailNetwork,
  type MailSubmission,
  type RefusedRecipient,
} from '../../ports/mail.ts'
import { MAX_MAIL_BYTES, parseTurn, TURN_ENTRY, withSender } from './format.ts'
import { createHealth, type Mailbox, type Notebook } from './state.ts'

const RECONNECT_DELAYS = { first: 1000, most: 10 * MINUTE }
/** A relay deletes an address that has had no login for 90 days, even if a connection has lasted that long. */
const LOGIN_AGAIN_MS = 7 * DAY
const SEND_DELAYS = { first: 2000, most: 5 * MINUTE }
/** A little below the relays' default of 60 mails a minute in bursts of 10. */
const RATE = { burst: 9, gapMs: 1050 }
const RECIPIENTS_ENTRY = '/shared/vendor/deltachat/maxsmtprecipients'
/** What Delta Chat assumes of a relay that states no limit. */
const DEFAULT_MAX_RECIPIENTS = 50

interface LinkDeps {
  network: MailNetwork
  notebook: Notebook
  /** Errors are not logged. */
  tasks: Scheduler
  maxMailBytes?: number
  onMail(): void
  onChange(): void
}
export type Link = ReturnType<typeof createLink>

export function createLink({ clock }: ContextWith<'clock'>, first: Mailbox, deps: LinkDeps) {
  const { network, notebook, tasks, maxMailBytes = MAX_MAIL_BYTES } = deps
  const { address, host } = first
  const collecting = createHealth(notebook, `collect ${address}`, () => clock.now())
  const sending = createHealth(notebook, `send ${address}`, () => clock.now())
  let inbox: MailInbox | undefined
  /** Undefined until a login works, and after one has failed. */
  let submission: MailSubmission | undefined
  /** Sessions that ended soon after they began. */
  let drops = 0
  /** The smallest mail that was too large. */
  let refusedSize = Infinity
  let maxRecipients = DEFAULT_MAX_RECIPIENTS
  /** The session in which `maxRecipients` was read. */
  let limitReadIn: MailInbox | undefined
  let pausedUntil = 0
  /** When the allowance of mails is whole again. */
  let restedAt = 0
  let turn: { expires: number; servers: IceServer[] } | undefined

  const problemOf = (reason: MailFailure) => (reason === 'no-recipient' ? 'rejected' : reason)

  async function connect(): Promise<void> {
    if (inbox) return
    const began = clock.monotonic()
    function onClose(): void {
      inbox = undefined
      drops = clock.monotonic() - began > MINUTE ? 1 : drops + 1
      tasks.later('connect', backoff(RECONNECT_DELAYS, drops), connect)
      deps.onChange()
    }
    try {
      inbox = await network.openInbox(first, { maxMailBytes, onMail: deps.onMail, onClose }, tasks.signal)
      collecting.worked()
      tasks.cancel('log in again')
      tasks.later('log in again', LOGIN_AGAIN_MS, async () => inbox?.close())
      if (sending.problem() === 'unreachable') pausedUntil = 0
      tasks.run('recheck', recheckSending)
    } catch (error) {
      if (tasks.signal.aborted) return
      collecting.failed(problemOf(failureOf(error)))
      tasks.later('connect', backoff(RECONNECT_DELAYS, collecting.failures()), connect)
    }
    deps.onChange()
    deps.onMail()
  }
  tasks.run('connect', connect)

  function sendingFailed(problem: MailProblem): void {
    sending.failed(problem)
    const pause = backoff(SEND_DELAYS, sending.failures())
    pausedUntil = clock.monotonic() + pause
    tasks.later('recheck', pause, recheckSending)
  }
  /** Mail may go through the other relay from now on, so only this login shows that a failed connection works again. */
  async function recheckSending(): Promise<void> {
    if (!inbox || submission || !sending.problem()) return
    try {
      const session = await network.openSubmission(first, tasks.signal)
      session.close()
      sending.worked()
      pausedUntil = 0
    } catch (error) {
      if (!tasks.signal.aborted) sendingFailed(problemOf(failureOf(error)))
    }
  }

  async function submit(to: readonly string[], mail: Uint8Array): Promise<RefusedRecipient[]> {
    try {
      if (submission?.isOpen()) return await submission.send(to, mail)
    } catch (error) {
      // The relay may have closed the old connection unnoticed.
      if (failureOf(error) !== 'unreachable') throw error
    }
    submission = undefined
    submission = await network.openSubmission(first, tasks.signal)
    return await submission.send(to, mail)
  }

  const link = {
    mailbox: first,
    inbox: (): MailInbox | undefined => inbox,
    isConnecting: (): boolean => !inbox && !collecting.problem(),
    isLost: (): boolean => collecting.isLost() || sending.isLost() || refusedSize <= MAX_MAIL_BYTES,
    /** Tries everything again now. `isStale`: the connections may be dead without knowing it, as after sleep. */
    retry(isStale: boolean): void {
      pausedUntil = 0
      if (isStale) submission?.close()
      if (isStale) inbox?.close()
      tasks.run('connect', connect)
      tasks.run('recheck', recheckSending)
    },
    /** Milliseconds until a mail of this size may be sent. Infinity if waiting for this relay makes no sense. */
    waitFor(size: number): number {
      const paused = pausedUntil - clock.monotonic()
      if (size >= refusedSize || (paused > 0 && sending.problem() !== 'rate-limited')) return Infinity
      return Math.max(0, paused, restedAt - (RATE.burst - 1) * RATE.gapMs - clock.monotonic())
    },
    async maxRecipients(): Promise<number> {
      if (!inbox || inbox === limitReadIn) return maxRecipients
      limitReadIn = inbox
      const stated = Number(await inbox.metadata(RECIPIENTS_ENTRY).catch(() => maxRecipients))
      maxRecipients = Number.isInteger(stated) && stated > 0 ? stated : DEFAULT_MAX_RECIPIENTS
      return maxRecipients
    },
    /** One call at a time. Error: `MailError`. */
    async send(to: readonly string[], mail: Uint8Array): Promise<RefusedRecipient[]> {
      restedAt = Math.max(restedAt, clock.monotonic()) + RATE.gapMs
      try {
        const refused = await submit(to, withSender(address, mail))
        sending.worked()
        return refused
      } catch (error) {
        const reason = failureOf(error)
        if (reason === 'no-recipient' || tasks.signal.aborted) throw error
        if (reason === 'size-limit') refusedSize = mail.length
        else sendingFailed(reason)
        deps.onChange()
        throw error
      }
    },
    async iceServers(): Promise<IceServer[]> {
      if (inbox && !(turn && turn.expires > clock.now() + HOUR)) {
        const offered = parseTurn((await inbox.metadata(TURN_ENTRY).catch(() => undefined)) ?? '')
        turn = offered && (await network.allowsDirect(offered.host)) ? offered : undefined
      }
      return turn && turn.expires > clock.now() ? turn.servers : []
    },
    status: (): MailRelay => ({
      host,
      page: operatorPage(host),
      address,
      state: inbox ? 'connected' : collecting.problem() ? 'failed' : 'connecting',
      problem: collecting.problem() ?? sending.problem() ?? (refusedSize < Infinity ? 'size-limit' : null),
      retired: link.mailbox.retired !== null,
    }),
    idle: tasks.idle,
    stop: tasks.stop,
  }
  return link
}
