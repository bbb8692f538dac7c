/** Finds the hosts for which the queue has rows that are due. */
import type { Reader } from '../../../ports/storage.ts'
import { DORMANT } from '../tables.ts'
import type { QueueRow } from './rows.ts'

type Lane = Pick<QueueRow, 'account' | 'host'>
interface Due {
  due: Lane[]
  /** When to look again. */
  next: number | undefined
}

export async function dueOfNode(reader: Reader, now: number, limit: number): Promise<Due> {
  const pending = 'FROM delivery_queue WHERE due IS NOT NULL'
  const due = await reader.all<Lane>(`SELECT DISTINCT account, host ${pending} AND due <= ? LIMIT ?`, [now, limit])
  const row = await reader.get<{ due: number | null }>(`SELECT min(due) AS due ${pending} AND due > ? AND due < ?`, [
    now,
    DORMANT,
  ])
  return { due, next: row?.due ?? undefined }
}

/** A host that is due needs no time for its later rows, because its lane looks again when it ends. */
export async function dueOfAccount(reader: Reader, now: number, limit: number, account: number): Promise<Due> {
  const hosts = await reader.all<Lane & { first: number }>(
    'SELECT account, host, min(due) AS first FROM delivery_queue WHERE account = ? AND due < ? GROUP BY account, host ORDER BY first LIMIT ?',
    [account, DORMANT, limit],
  )
  return { due: hosts.filter(({ first }) => first <= now), next: hosts.find(({ first }) => first > now)?.first }
}
