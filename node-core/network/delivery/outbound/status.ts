/** Reports an account's pending and failed deliveries. */

import type { ContextWith, Unsent } from '../../../base/feature.ts'
import type { delivery } from '../../../contract/api/social/delivery.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Output } from '../../../contract/method.ts'
import { DORMANT, HELD, isDormant } from '../tables.ts'
import type { ActorId } from '../wire/message.ts'
import { outboxMessages } from './outbox-records.ts'
import type { Queue } from './queue.ts'
import type { QueueRow } from './rows.ts'

type Status = Pick<Output<(typeof delivery)['delivery.status']>, 'pending' | 'onItsWay' | 'overdue' | 'failed' | 'items'>
const conditions = {
  // What waits for a member list is reported with its hold.
  pending: `due IS NOT NULL AND due < ${HELD} AND resend IS NULL`,
  overdue: `due = ${DORMANT}`,
  failed: 'due IS NULL AND error IS NOT NULL',
} as const

export async function queueStatus(
  { reader, accountOf, records, clock }: ContextWith<'accountOf' | 'clock' | 'reader' | 'records'>,
  queue: Queue,
  account: Did,
): Promise<Status> {
  const status: Status = { pending: 0, onItsWay: 0, overdue: 0, failed: 0, items: [] }
  const unfinished = await records(account).count(outboxMessages)
  for (const state of ['pending', 'overdue', 'failed'] as const) {
    const from = `FROM delivery_queue WHERE account = ? AND ${conditions[state]}`
    const parameters = [accountOf(account).id]
    status[state] = (await reader.get<{ count: number }>(`SELECT count(*) AS count ${from}`, parameters))?.count ?? 0
    for (const row of await reader.all<QueueRow>(`SELECT * ${from} ORDER BY created DESC LIMIT 100`, parameters)) {
      const { message, created, attempts, due, error } = row
      const nextAttempt = due === null || isDormant(row) ? null : Math.max(due, clock.now())
      status.items.push({
        ...queue.targetOf(account, row),
        id: message.replace(/\..*/, ''),
        state: state === 'failed' ? state : 'pending',
        created,
        attempts,
        nextAttempt,
        error,
      })
    }
  }
  const awaiting = await reader.get<{ recipients: number; messages: number }>(
    `SELECT count(resend) AS recipients, count(DISTINCT message) AS messages FROM delivery_queue
      WHERE account = ? AND due IS NOT NULL AND (resend IS NOT NULL OR due = ${HELD})`,
    [accountOf(account).id],
  )
  status.onItsWay = (awaiting?.recipients ?? 0) - status.overdue
  // Messages have no rows until the home node has seen them.
  return { ...status, pending: Math.max(status.pending, unfinished - (awaiting?.messages ?? 0)) }
}

/**
 * Where each recipient's unconfirmed messages wait. A recipient with messages in both places counts as `here`.
 * Covers the 500 recipients with the latest messages.
 */
export async function waitingRecipients(
  { reader, accountOf }: ContextWith<'accountOf' | 'reader'>,
  queue: Queue,
  account: Did,
): Promise<Map<ActorId, 'here' | 'mailbox'>> {
  const { id } = accountOf(account)
  const rows = await reader.all<QueueRow & { unsent: number }>(
    `SELECT queued.*, waiting.unsent FROM (
        SELECT recipient, min(message) AS message, count(*) - count(resend) AS unsent FROM delivery_queue
          WHERE account = ? AND due IS NOT NULL GROUP BY recipient ORDER BY max(created) DESC LIMIT 500
      ) AS waiting
      JOIN delivery_queue AS queued ON queued.account = ? AND queued.message = waiting.message AND queued.recipient = waiting.recipient`,
    [id, id],
  )
  return new Map(rows.map((row) => [queue.recipientOf(account, row), row.unsent > 0 ? 'here' : 'mailbox']))
}

/** The messages of all accounts that neither their recipient nor a mailbox has taken, or that were found to be lost. */
export async function unsentInQueue({ reader, clock }: ContextWith<'clock' | 'reader'>): Promise<Unsent> {
  const row = await reader.get<{ messages: number; next: number | null }>(
    `SELECT count(*) AS messages, min(due) AS next FROM delivery_queue
      WHERE due IS NOT NULL AND due < ${HELD} AND (resend IS NULL OR (resend = 0 AND due = 0))`,
  )
  return { messages: row?.messages ?? 0, isSending: (row?.next ?? Infinity) <= clock.now() }
}
