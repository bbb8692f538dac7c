/**
 * The home node's delivery queue. Each host has a lane, so a slow or dead host delays nobody else.
 * Invariant: a recipient's waiting rows of one stream share their host and due time, which keeps their order. A row that
 * awaits its receipt is outside that order. So is a dormant row, whose `resend` is the earliest time for a mailbox.
 * A revocation keeps its place until a row before it is refused, and then overtakes that row.
 */

import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../../base/feature.ts'
import type { Scheduler } from '../../../base/scheduler.ts'
import { DAY, HOUR, MINUTE } from '../../../contract/durations.ts'
import { isVivimError, toProblem } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Statement, Value } from '../../../ports/storage.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import { DORMANT, HELD, RETRY_FOR_MS } from '../tables.ts'
import { toText } from '../wire/encoding.ts'
import { type ActorId, isDid } from '../wire/message.ts'
import { dueOfAccount, dueOfNode } from './due.ts'
import { isFinal, retryDelay } from './failures.ts'
import { createRows, isRevocation, ofRow, pendingOf, type QueueRow, type Scope, waitingOf } from './rows.ts'

const MAX_LANES = 128
const LANE_WAIT_MS = 500
const RECIPIENTS_PER_LANE = 4
const ROWS_PER_TURN = 32
/** About an hour of retries. A laptop that wakes up offline after weeks must not stop trying at once. */
const FAILURES_BEFORE_RESTING = 12

/** After this many refusals in a row for too many requests, all of a recipient's content waits, not just one stream. */
const REFUSALS_BEFORE_PAUSE = 16
/** These say nothing about the message, so they delay everything for the recipient. */
const connectionErrors = [
  'peer-unreachable',
  'peer-stalled',
  'network-off',
  'not-home',
  'mailbox-full',
  'envelope-expired',
  'record-expired',
] as const
/** One message can cause these too: a proxy may cut off a large one, or a server may crash on it. */
const ambiguousErrors = ['peer-unreachable', 'peer-stalled', 'mailbox-full'] as const
/** After this many such failures of a row, another is tried to tell an outage from a bad message. */
const FAILURES_BEFORE_COMPARING = 2

/** `gone`: the message is no longer this node's to send. `held`: it waits for `resume`. */
export type Attempt = 'delivered' | 'on-its-way' | 'gone' | 'held'
/** `none`: the message is in the mailbox, so only the recipient's own node is tried. `timed`: it was mailed a while ago. */
export type MailboxUse = 'none' | 'timed' | 'needed'
interface QueueDeps {
  tasks: Pick<Scheduler, 'signal' | 'run' | 'later' | 'soon'>
  attempt(account: Did, message: string, to: ActorId, mailbox: MailboxUse, onLastingKey: () => void): Promise<Attempt>
  /** Called when rows of a message have finished or were deferred. */
  progressed(account: Did, message: string): void
}
export type Queue = ReturnType<typeof createQueue>

export function createQueue(
  context: ContextWith<'accounts' | 'clock' | 'config' | 'failed' | 'random' | 'storage'>,
  { tasks, attempt, progressed }: QueueDeps,
) {
  const { reader, writer, clock, accountOf } = context
  const lanes = new Set<string>()
  /** Hosts that were tried. `failures` is 0 for one that answers. */
  const hosts = new LRUCache<string, { failures: number; until: number; error: string | null }>(entryLimit(10_000))
  /** Recipients that could not be reached, so that a new stream waits with the others. */
  const offline = new LRUCache<string, { until: number; error: string }>(entryLimit(50_000))
  const refusals = new LRUCache<string, number>(entryLimit(10_000))
  /** Rows that failed as if in an outage, while their recipient took another message. */
  const failingAlone = new LRUCache<string, true>(entryLimit(10_000))
  /** Limits how often a recipient is offered the messages that await their receipt. */
  const mayRemind = createRateLimiter(clock, 1, MINUTE)
  /** In a cluster, the queue also has the rows of accounts that other processes hold. */
  const isCluster = context.config.databaseUrl !== undefined
  let started = false
  let lastStart = 0
  let resumptions = 0

  const { recipientName, recipientOf, targetOf, insertions, dropOvertaken } = createRows(
    context,
    (recipient, host) => offline.get(recipient) ?? hosts.get(host),
  )
  /** A cluster reads each account's rows on their own, because they may be on different servers. */
  const taskFor = (id: number) => ({ key: isCluster ? `queue ${id}` : 'queue', work: () => startLanes(id) })
  function wake(id: number, delay = 0): void {
    const { key, work } = taskFor(id)
    if (started) tasks.soon(key, delay, work)
  }

  async function startLanes(id: number): Promise<void> {
    if (isCluster && !context.accounts().some((open) => open.id === id)) return
    const { key, work } = taskFor(id)
    const now = clock.now()
    // The clock was set back, so the retries that it planned are too late.
    const wasSetBack = now < lastStart - HOUR
    lastStart = now
    for (const { did } of wasSetBack ? context.accounts() : []) await retry(did, false, 0)
    const { due, next } = await (isCluster ? dueOfAccount : dueOfNode)(reader, now, 2 * MAX_LANES, id)
    for (const { account, host } of due) {
      const lane = toText(host)
      // A lane that ends wakes only its own account.
      if (isCluster && lanes.size >= MAX_LANES) tasks.later(key, LANE_WAIT_MS, work)
      if (lanes.has(lane) || lanes.size >= MAX_LANES) continue
      lanes.add(lane)
      tasks.run(`lane ${lane}`, async () => {
        while (!tasks.signal.aborted && (await turn(account, host)));
        lanes.delete(lane)
        wake(account, lanes.size > 8 ? 20 : 0)
      })
    }
    // Timers stand still while the machine sleeps, so long waits are taken in steps.
    if (next) tasks.later(key, Math.min(next - now, MINUTE), work)
  }

  /** Sends a host's next rows. Returns false if none was due. */
  async function turn(id: number, host: Uint8Array): Promise<boolean> {
    const account = context.accounts().find((open) => open.id === id)?.did
    if (!account) {
      if (isCluster) return false
      // The rows are rebuilt from the log once the account's keys are back.
      await writer.execute([{ sql: 'DELETE FROM delivery_queue WHERE account = ? AND due IS NOT NULL', parameters: [id] }])
      return false
    }
    const isUp = (): boolean => hosts.get(toText(host))?.failures === 0
    // A host that is not known to be up gets a single probe.
    const probing = !isUp()
    const next = (where: string): Promise<QueueRow[]> =>
      reader.all<QueueRow>(
        `SELECT * FROM delivery_queue WHERE ${pendingOf('host')} ${where} AND due <= ? ORDER BY due, created LIMIT ?`,
        [id, host, clock.now(), probing ? 1 : ROWS_PER_TURN],
      )
    const urgent = await next('AND urgent = 1')
    const rows = urgent.length > 0 ? urgent : await next('')
    const recipients = Map.groupBy(rows, ({ recipient }) => toText(recipient)).values()
    const work = async (): Promise<void> => {
      for (const ordered of recipients)
        for (const row of ordered)
          if (tasks.signal.aborted || !(probing || isUp()) || (await deliver(account, row)) !== 'done') break
    }
    for (const result of await Promise.allSettled(Array.from({ length: RECIPIENTS_PER_LANE }, work)))
      if (result.status === 'rejected') throw result.reason
    return rows.length > 0
  }

  /** Unless the result is `done`, other rows have changed, and the recipient's remaining ones must be read again. */
  async function deliver(account: Did, row: QueueRow, mayCompare = true): Promise<'done' | 'overtook' | 'deferred'> {
    const key = [row.account, row.message, row.recipient]
    // A receipt may finish the row during the attempt.
    const update = (changes: string, ...values: Value[]): Statement => ({
      sql: `UPDATE delivery_queue SET attempts = attempts + 1, ${changes} WHERE ${ofRow} AND due IS NOT NULL`,
      parameters: [...values, ...key],
    })
    const finish = (error: string | null): Statement => update('due = NULL, error = ?', error)
    const now = clock.now()
    // A time that is too far ahead was set by a wrong clock.
    const inMailbox = row.resend !== null && row.resend > now && row.resend <= now + RETRY_FOR_MS
    /** The mailbox may lose the message, so it is stored again after about 1, 2, 4 and 8 days. */
    function awaitReceipt(): Statement {
      const resend = inMailbox ? row.resend : now + Math.min(Math.max(DAY, now - row.created), RETRY_FOR_MS / 2)
      const { sql, parameters } = update(
        'due = ?, resend = ?, error = NULL',
        row.created < now - RETRY_FOR_MS ? DORMANT : resend,
        resend,
      )
      // If the recipient has asked for a new copy during the attempt, the row stays due.
      return { sql: row.resend ? `${sql} AND coalesce(resend, 1) > 0` : sql, parameters }
    }
    const resumptionsBefore = resumptions
    const to = recipientOf(account, row)
    let statement: Statement
    const notes: Statement[] = []
    const onLastingKey = (): void =>
      void notes.push({ sql: `UPDATE delivery_queue SET lasting_key = 1 WHERE ${ofRow}`, parameters: key })
    try {
      const result = await attempt(account, row.message, to, inMailbox ? 'none' : row.resend ? 'timed' : 'needed', onLastingKey)
      if (result === 'held') {
        await writer.execute([
          { sql: `UPDATE delivery_queue SET due = ${HELD} WHERE ${ofRow} AND due IS NOT NULL`, parameters: key },
        ])
        if (resumptions !== resumptionsBefore) await resume(account)
        return 'done'
      }
      if (result === 'gone') statement = { sql: `DELETE FROM delivery_queue WHERE ${ofRow}`, parameters: key }
      else statement = result === 'delivered' ? finish(null) : awaitReceipt()
    } catch (error) {
      if (tasks.signal.aborted) return 'deferred'
      if (isFinal(error)) statement = finish(error.code === 'envelope-replayed' ? null : error.code)
      else {
        if (inMailbox) await keepAwaiting(account, row, now)
        else await defer(account, row, to, error, await isOwnFault(account, row, error, mayCompare))
        return 'deferred'
      }
    }
    hosts.set(toText(row.host), { failures: 0, until: 0, error: null })
    offline.delete(toText(row.recipient))
    refusals.delete(toText(row.recipient))
    const others = (await writer.execute([statement, ...notes, ...dropOvertaken(row, to)])).flatMap(({ rows }) => rows)
    for (const { message } of [row, ...others]) progressed(account, String(message))
    return others.length > 0 ? 'overtook' : 'done'
  }

  /** Whether an apparent outage concerns only this row. To find out, it sends a row that does not depend on this one. */
  async function isOwnFault(account: Did, row: QueueRow, error: unknown, mayCompare: boolean): Promise<boolean> {
    if (!isVivimError(error, ...ambiguousErrors)) return false
    const name = row.message + toText(row.recipient)
    if (failingAlone.has(name)) return true
    if (!mayCompare || row.attempts + 1 < FAILURES_BEFORE_COMPARING) return false
    const waiting = `FROM delivery_queue WHERE ${waitingOf('recipient')}`
    const other = await reader.get<QueueRow>(
      `SELECT * ${waiting} AND due <= ? AND message <> ?
        AND (${isRevocation} OR (stream, created) IN (SELECT stream, min(created) ${waiting} GROUP BY stream))
        ORDER BY attempts, lasting DESC, created LIMIT 1`,
      [row.account, row.recipient, clock.now(), row.message, row.account, row.recipient],
    )
    if (!other || (await deliver(account, other, false)) === 'deferred') return false
    failingAlone.set(name, true)
    return true
  }

  async function postponed(account: Did, statements: Statement[]): Promise<void> {
    for (const { rows } of await writer.execute(statements)) for (const { message } of rows) progressed(account, String(message))
  }

  /** The recipient's node did not take a message that is in its mailbox too. That delays no new message. */
  const keepAwaiting = (account: Did, row: QueueRow, now: number): Promise<void> =>
    postponed(account, [
      {
        sql: `UPDATE delivery_queue SET due = resend WHERE ${pendingOf('recipient')} AND resend > ? AND due < resend RETURNING message`,
        parameters: [row.account, row.recipient, now],
      },
    ])

  async function defer(account: Did, row: QueueRow, to: ActorId, cause: unknown, failsAlone: boolean): Promise<void> {
    if (!isVivimError(cause)) context.failed('delivering a message')(cause)
    const error = toProblem(cause).code
    const now = clock.now()
    const name = toText(row.recipient)
    const after = (failures: number): number => now + retryDelay(failures, context.random(1)[0] ?? 0, cause)
    // Fediverse servers often vanish, so old content for them is given up.
    const resting = isDid(to) ? `CAST(${DORMANT} AS BIGINT)` : `CASE WHEN lasting = 1 THEN CAST(${DORMANT} AS BIGINT) END`
    function postpone(column: Scope, until: number, failures: number, only = '', ...values: Value[]): Statement {
      const oldest = failures < FAILURES_BEFORE_RESTING ? 0 : now - RETRY_FOR_MS
      return {
        sql: `UPDATE delivery_queue SET due = CASE WHEN created >= ? THEN CAST(? AS BIGINT) ELSE ${resting} END,
          resend = CASE WHEN created < ? THEN 0 END, error = ? WHERE ${waitingOf(column)} ${only} AND due < ? RETURNING message`,
        parameters: [oldest, until, oldest, error, row.account, row[column], ...values, until],
      }
    }
    const statements: Statement[] = [
      {
        // The row that was tried for comparison may have made this one dormant.
        sql: `UPDATE delivery_queue SET attempts = attempts + 1, resend = NULL WHERE ${ofRow} AND due < ${DORMANT}`,
        parameters: [row.account, row.message, row.recipient],
      },
    ]
    let until = 0
    const isThrottled = error === 'too-many-requests'
    // A Fediverse server limits whole hosts. A VIVIM node limits one sender, or refuses one kind of message.
    const stopsHost = !failsAlone && (isVivimError(cause, 'peer-unreachable', 'network-off') || (isThrottled && !isDid(to)))
    if (stopsHost) {
      const before = hosts.get(toText(row.host))
      // Parallel attempts that fail together count once.
      const failures = before && before.until > now ? before.failures : (before?.failures ?? 0) + 1
      until = after(failures)
      hosts.set(toText(row.host), { failures, until, error })
      statements.push(postpone('host', until, failures))
    }
    // This recipient goes last, so that one broken address cannot starve the others on its host.
    until = Math.max(until + 1, after(row.attempts + 1))
    if (stopsHost || (!failsAlone && isVivimError(cause, ...connectionErrors))) {
      offline.set(name, { until, error })
      statements.push(postpone('recipient', until, row.attempts + 1))
    } else {
      statements.push(
        postpone(
          'recipient',
          until,
          row.attempts + 1,
          `AND stream = ? AND (message = ? OR NOT ${isRevocation})`,
          row.stream,
          row.message,
        ),
      )
      refusals.set(name, isThrottled ? (refusals.get(name) ?? 0) + 1 : 0)
      if ((refusals.get(name) ?? 0) >= REFUSALS_BEFORE_PAUSE) statements.push(postpone('recipient', until, 0, 'AND lasting = 0'))
    }
    await postponed(account, statements)
  }

  /** Ends the back-off for all of an account's rows. Those from `mailFrom` on are mailed again: by default, those dated ahead. */
  async function retry(account: Did, withDormant = true, mailFrom = clock.now() + HOUR): Promise<void> {
    for (const host of hosts.values()) host.until = 0
    offline.clear()
    const { id } = accountOf(account)
    const mailed = `account = ? AND due IS NOT NULL AND due <= ${withDormant ? DORMANT : DORMANT - 1} AND resend > 0 AND created >= ?`
    if (await reader.get(`SELECT 1 FROM delivery_queue WHERE ${mailed} LIMIT 1`, [id, mailFrom]))
      await writer.execute([{ sql: `UPDATE delivery_queue SET resend = 0 WHERE ${mailed}`, parameters: [id, mailFrom] }])
    if (withDormant) await revive(account, 'account = ?', [id])
    await makeDue('account = ? AND due IS NOT NULL', [id])
  }

  /** Makes dormant rows due. One that went to a mailbox lately stays out of it until its time, and a large one until it is asked for. */
  async function revive(account: Did, where: string, parameters: Value[]): Promise<void> {
    const dormant = `${where} AND due IS NOT NULL AND due = ${DORMANT}`
    const row = await reader.get<Pick<QueueRow, 'host'>>(`SELECT host FROM delivery_queue WHERE ${dormant} LIMIT 1`, parameters)
    if (!row) return
    hosts.delete(toText(row.host))
    await postponed(account, [
      {
        sql: `UPDATE delivery_queue SET due = 0, attempts = 0, resend = NULLIF(resend, 0) WHERE ${dormant} AND resend <= ? RETURNING message`,
        parameters: [...parameters, clock.now()],
      },
      { sql: `UPDATE delivery_queue SET due = resend WHERE ${dormant} RETURNING message`, parameters },
    ])
    wake(accountOf(account).id)
  }

  function resume(account: Did): Promise<void> {
    resumptions++
    return makeDue('account = ? AND due IS NOT NULL', [accountOf(account).id], `due = ${HELD}`)
  }

  async function makeDue(where: string, parameters: Value[], which = `due > 0 AND due < ${DORMANT}`): Promise<void> {
    const later = `${where} AND ${which}`
    if (await reader.get(`SELECT 1 FROM delivery_queue WHERE ${later} LIMIT 1`, parameters))
      await writer.execute([{ sql: `UPDATE delivery_queue SET due = 0 WHERE ${later}`, parameters }])
    wake(Number(parameters[0]))
  }

  async function latestRecipients(account: Did, where: string): Promise<Set<ActorId>> {
    const sql = `SELECT * FROM delivery_queue WHERE account = ? AND ${where} ORDER BY created DESC LIMIT 500`
    return new Set((await reader.all<QueueRow>(sql, [accountOf(account).id])).map((row) => recipientOf(account, row)))
  }

  return {
    recipientName,
    recipientOf,
    targetOf,
    start(): void {
      started = true
    },
    insertions,
    /** Call it once `insertions` are committed. */
    added(account: Did): void {
      const { key, work } = taskFor(accountOf(account).id)
      if (started) tasks.run(key, work)
    },
    /** Finishes a recipient's rows as its receipt says. A confirmation also corrects an earlier failure. */
    settle: (account: Did, to: ActorId, results: readonly { key: string; error: string | null }[]): Promise<void> =>
      postponed(
        account,
        results.map(({ key, error }) => ({
          sql: `UPDATE delivery_queue SET due = NULL, error = ? WHERE ${ofRow} ${error ? 'AND due IS NOT NULL' : ''} RETURNING message`,
          parameters: [error, accountOf(account).id, key, recipientName(account, to)],
        })),
      ),
    resume,
    retry,
    async mailAgain(account: Did, to: ActorId, keys: readonly string[]): Promise<void> {
      const sql = `UPDATE delivery_queue SET due = 0, resend = 0 WHERE ${ofRow} AND due IS NOT NULL AND resend > 0`
      const rows = keys.map((key) => ({ sql, parameters: [accountOf(account).id, key, recipientName(account, to)] }))
      if (rows.length > 0) await writer.execute(rows)
      wake(accountOf(account).id)
    },
    /** Resumes the dormant rows of a recipient who has answered. */
    revive: (account: Did, to: ActorId): Promise<void> =>
      revive(account, 'account = ? AND recipient = ?', [accountOf(account).id, recipientName(account, to)]),
    /** The recipients of the latest messages that are waiting for a connection or a receipt. */
    unreachable: (account: Did) => latestRecipients(account, "due > 0 AND (error = 'peer-unreachable' OR resend IS NOT NULL)"),
    /** The recipients of the latest dormant messages whose last attempt reached no mailbox. */
    unmailed: (account: Did) => latestRecipients(account, `due = ${DORMANT} AND resend = 0`),
    /** Resumes for a recipient who was heard from: through a mailbox, or with `isConnected` directly. */
    async retryRecipient(account: Did, to: ActorId, isConnected = true): Promise<void> {
      const name = recipientName(account, to)
      const parameters = [accountOf(account).id, name]
      const any = (where: string) => reader.get(`SELECT 1 FROM delivery_queue WHERE ${where} AND due > 0 LIMIT 1`, parameters)
      if (!(await any(pendingOf('recipient')))) return
      await revive(account, 'account = ? AND recipient = ?', parameters)
      const resumable = "'peer-unreachable', 'not-home', 'envelope-expired', 'record-expired', 'mailbox-full'"
      if (await any(`${waitingOf('recipient')} AND error IN (${resumable})`)) {
        offline.delete(toText(name))
        await makeDue(waitingOf('recipient'), parameters)
      }
      if (!isConnected) return
      const awaitingReceipt = `${pendingOf('recipient')} AND resend IS NOT NULL`
      const remind = (): Promise<void> => makeDue(awaitingReceipt, parameters)
      if (mayRemind(toText(name))) return await remind()
      // This may be their last contact for a day, and they may only now be able to take the messages.
      if (await any(awaitingReceipt))
        tasks.later(`remind ${toText(name)}`, mayRemind.remainingMs(toText(name)), async () => {
          if (context.accounts().some(({ did }) => did === account)) await remind()
        })
    },
  }
}
