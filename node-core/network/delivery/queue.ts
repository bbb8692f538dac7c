/**
 * The home node's delivery queue. Each host has a lane, so a slow or dead host delays nobody else.
 * Invariant: the pending rows of one recipient share their host and due time, which keeps their order.
 */
import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import { isVivimError, toProblem } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { FeatureContext } from '../../features/feature.ts'
import type { Scheduler } from '../../features/scheduler.ts'
import type { Statement, Value } from '../../ports/storage.ts'
import { fromCbor, MINUTE, toCbor, toText } from './encoding.ts'
import { isFinal, retryDelay } from './failures.ts'
import type { ActorId } from './message.ts'
import { GIVE_UP_MS } from './tables.ts'

const MAX_LANES = 128
const RECIPIENTS_PER_LANE = 4
const ROWS_PER_TURN = 32
/** About an hour of retries. A laptop that wakes up offline after weeks must not drop its messages at once. */
const FAILURES_BEFORE_GIVING_UP = 12

const targetSchema = z.object({ to: z.string(), type: z.string(), host: z.string().nullable() })
export type Target = z.infer<typeof targetSchema>
export interface QueueRow {
  account: number
  message: string
  recipient: Uint8Array
  host: Uint8Array
  sealed: Uint8Array
  created: number
  due: number | null
  attempts: number
  error: string | null
}
interface QueueDeps {
  tasks: Pick<Scheduler, 'signal' | 'run' | 'later' | 'soon'>
  /** Returns false if the message is no longer this node's to send. */
  attempt(account: Did, message: string, to: ActorId): Promise<boolean>
  /** Called when rows of a message have finished or were deferred. */
  progressed(account: Did, message: string): void
}
export type Queue = ReturnType<typeof createQueue>

const ofRow = 'account = ? AND message = ? AND recipient = ?'
const pendingOf = (column: 'host' | 'recipient'): string => `account = ? AND ${column} = ? AND due IS NOT NULL`

export function createQueue(context: FeatureContext, { tasks, attempt, progressed }: QueueDeps) {
  const { reader, writer, clock, keysOf, accountOf } = context
  const lanes = new Set<string>()
  /** Hosts that were tried. `failures` is 0 for one that answers. */
  const hosts = new LRUCache<string, { failures: number; until: number; error: string | null }>({ max: 10_000 })
  /** In a cluster, the queue also has the rows of accounts that other processes hold. */
  const isCluster = context.config.databaseUrl !== undefined
  const heldHere = isCluster ? 'AND account IN (SELECT value FROM json_each(?))' : ''
  let started = false

  const recipientName = (account: Did, to: ActorId): Uint8Array => keysOf(accountOf(account).id).keyed('delivery-recipient', to)
  const associatedData = (account: Did, message: string, recipient: Uint8Array): string =>
    `delivery_queue/${account}/${message}/${toText(recipient)}`
  const targetOf = (account: Did, row: QueueRow): Target =>
    fromCbor(
      targetSchema,
      keysOf(row.account).sealer.open(associatedData(account, row.message, row.recipient), row.sealed),
      'storage-corrupt',
    )
  const wake = (delay = 0): void => {
    if (started) tasks.soon('queue', delay, startLanes)
  }

  async function startLanes(): Promise<void> {
    const now = clock.now()
    const due = await reader.all<Pick<QueueRow, 'account' | 'host'>>(
      `SELECT DISTINCT account, host FROM delivery_queue WHERE due IS NOT NULL AND due <= ? ${heldHere} LIMIT ?`,
      [now, ...(isCluster ? [JSON.stringify(context.accounts().map(({ id }) => id))] : []), 2 * MAX_LANES],
    )
    for (const { account, host } of due) {
      const lane = toText(host)
      if (lanes.has(lane) || lanes.size >= MAX_LANES) continue
      lanes.add(lane)
      tasks.run(`lane ${lane}`, async () => {
        while (!tasks.signal.aborted && (await turn(account, host)));
        lanes.delete(lane)
        wake(lanes.size > 8 ? 20 : 0)
      })
    }
    const next = await reader.get<{ due: number | null }>(
      'SELECT min(due) AS due FROM delivery_queue WHERE due IS NOT NULL AND due > ?',
      [now],
    )
    // Timers stand still while the machine sleeps, so long waits are taken in steps.
    if (next?.due) tasks.later('queue', Math.min(next.due - now, MINUTE), startLanes)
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
    const rows = await reader.all<QueueRow>(
      `SELECT * FROM delivery_queue WHERE ${pendingOf('host')} AND due <= ? ORDER BY due, created LIMIT ?`,
      [id, host, clock.now(), probing ? 1 : ROWS_PER_TURN],
    )
    const recipients = Map.groupBy(rows, ({ recipient }) => toText(recipient)).values()
    const work = async (): Promise<void> => {
      for (const ordered of recipients)
        for (const row of ordered) if (tasks.signal.aborted || !(probing || isUp()) || !(await deliver(account, row))) break
    }
    for (const result of await Promise.allSettled(Array.from({ length: RECIPIENTS_PER_LANE }, work)))
      if (result.status === 'rejected') throw result.reason
    return rows.length > 0
  }

  /** Returns false if the recipient's later messages must wait. */
  async function deliver(account: Did, row: QueueRow): Promise<boolean> {
    const key = [row.account, row.message, row.recipient]
    const finish = (error: string | null): Statement => ({
      sql: `UPDATE delivery_queue SET due = NULL, attempts = attempts + 1, error = ? WHERE ${ofRow}`,
      parameters: [error, ...key],
    })
    let statement: Statement
    try {
      const sent = await attempt(account, row.message, targetOf(account, row).to)
      statement = sent ? finish(null) : { sql: `DELETE FROM delivery_queue WHERE ${ofRow}`, parameters: key }
    } catch (error) {
      if (tasks.signal.aborted) return false
      if (!isFinal(error)) return defer(account, row, error).then(() => false)
      statement = finish(error.code === 'envelope-replayed' ? null : error.code)
    }
    hosts.set(toText(row.host), { failures: 0, until: 0, error: null })
    await writer.execute([statement])
    progressed(account, row.message)
    return true
  }

  async function defer(account: Did, row: QueueRow, cause: unknown): Promise<void> {
    if (!isVivimError(cause)) context.failed('delivering a message')(cause)
    const error = toProblem(cause).code
    const now = clock.now()
    const after = (failures: number): number => now + retryDelay(failures, context.random(1)[0] ?? 0, cause)
    const postpone = (column: 'host' | 'recipient', until: number, failures: number): Statement => ({
      sql: `UPDATE delivery_queue SET due = CASE WHEN created >= ? THEN CAST(? AS BIGINT) END, error = ?
        WHERE ${pendingOf(column)} AND due < ? RETURNING message`,
      parameters: [failures < FAILURES_BEFORE_GIVING_UP ? 0 : now - GIVE_UP_MS, until, error, row.account, row[column], until],
    })
    const statements: Statement[] = [
      {
        sql: `UPDATE delivery_queue SET attempts = attempts + 1 WHERE ${ofRow}`,
        parameters: [row.account, row.message, row.recipient],
      },
    ]
    let until = 0
    if (isVivimError(cause, 'peer-unreachable', 'too-many-requests', 'network-off')) {
      const before = hosts.get(toText(row.host))
      // Parallel attempts that fail together count once.
      const failures = before && before.until > now ? before.failures : (before?.failures ?? 0) + 1
      until = after(failures)
      hosts.set(toText(row.host), { failures, until, error })
      statements.push(postpone('host', until, failures))
    }
    // This recipient goes last, so that one broken address cannot starve the others on its host.
    statements.push(postpone('recipient', Math.max(until + 1, after(row.attempts + 1)), row.attempts + 1))
    for (const { rows } of await writer.execute(statements)) for (const { message } of rows) progressed(account, String(message))
  }

  async function makeDue(where: string, parameters: Value[]): Promise<void> {
    if (await reader.get(`SELECT 1 FROM delivery_queue WHERE ${where} AND due > 0 LIMIT 1`, parameters))
      await writer.execute([{ sql: `UPDATE delivery_queue SET due = 0 WHERE ${where} AND due > 0`, parameters }])
    wake()
  }

  return {
    ...{ recipientName, targetOf },
    start(): void {
      started = true
    },
    /** Adds the rows that do not exist yet. */
    async add(account: Did, messages: readonly { key: string; time: number; targets: readonly Target[] }[]): Promise<void> {
      const { id } = accountOf(account)
      const { keyed, sealer } = keysOf(id)
      const inherited = (column: string): string =>
        `coalesce((SELECT ${column} FROM delivery_queue WHERE ${pendingOf('recipient')} LIMIT 1), ?)`
      const sql = `INSERT INTO delivery_queue (account, message, recipient, sealed, created, attempts, error, host, due)
        VALUES (?, ?, ?, ?, ?, 0, ?, ${inherited('host')}, ${inherited('due')}) ON CONFLICT DO NOTHING`
      const statements = messages.flatMap(({ key, time, targets }) =>
        targets.map((target): Statement => {
          const recipient = recipientName(account, target.to)
          const host = keyed('delivery-host', target.host ?? target.to)
          const { until = 0, error = null } = hosts.get(toText(host)) ?? {}
          const sealed = sealer.seal(associatedData(account, key, recipient), toCbor(target))
          return { sql, parameters: [id, key, recipient, sealed, time, error, id, recipient, host, id, recipient, until] }
        }),
      )
      await writer.execute(statements)
      if (started) tasks.run('queue', startLanes)
    },
    async retry(account: Did): Promise<void> {
      for (const host of hosts.values()) host.until = 0
      await makeDue('account = ? AND due IS NOT NULL', [accountOf(account).id])
    },
    /** The recipients of the latest messages that are waiting for a connection. */
    async unreachable(account: Did): Promise<Set<ActorId>> {
      const rows = await reader.all<QueueRow>(
        "SELECT * FROM delivery_queue WHERE account = ? AND due > 0 AND error = 'peer-unreachable' ORDER BY created DESC LIMIT 500",
        [accountOf(account).id],
      )
      return new Set(rows.map((row) => targetOf(account, row).to))
    },
    /** Ends the back-off of a recipient who could not be reached but is evidently online. */
    async retryRecipient(account: Did, to: ActorId): Promise<void> {
      const parameters = [accountOf(account).id, recipientName(account, to)]
      const sql = `SELECT error FROM delivery_queue WHERE ${pendingOf('recipient')} AND due > 0 AND error IS NOT NULL LIMIT 1`
      const { error } = (await reader.get<Pick<QueueRow, 'error'>>(sql, parameters)) ?? {}
      if (error === 'peer-unreachable' || error === 'not-home') await makeDue(pendingOf('recipient'), parameters)
    },
  }
}
