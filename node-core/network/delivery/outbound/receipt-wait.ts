/** After a start or sleep, the receipt for a message that seems overdue usually waits in the account's own mailbox. */
import type { Scheduler } from '../../../base/scheduler.ts'
import { HOUR } from '../../../contract/durations.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Clock } from '../../../ports/clock.ts'
import type { Transport } from '../types.ts'

interface ReceiptWaitDeps {
  transports: readonly Transport[]
  tasks: Pick<Scheduler, 'run'>
  /** Makes the held rows due again. */
  resume(account: Did): Promise<void>
}

/**
 * Returns a function that tells whether a repeat must be held until the mailbox is read, and resumes it afterwards. Waiting in the
 * lane instead would delay new messages and removals.
 */
export function createReceiptWait(clock: Clock, { transports, tasks, resume }: ReceiptWaitDeps): (account: Did) => boolean {
  const readAt = new Map<Did, number>()
  const isRead = (account: Did): boolean => Math.abs(clock.now() - (readAt.get(account) ?? -Infinity)) < HOUR
  return (account) => {
    if (isRead(account)) return false
    tasks.run(`read receipts ${account}`, async () => {
      if (!isRead(account)) await Promise.all(transports.map((transport) => transport.collected?.(account)))
      readAt.set(account, clock.now())
      await resume(account)
    })
    return true
  }
}
