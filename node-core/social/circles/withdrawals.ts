/** Remembers withdrawn offers. A withdrawal can arrive over a direct connection while its offer still waits in a mailbox. */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'

/** The version that a message names, and when its sender wrote it. */
interface Stamp {
  version: number
  time: number
}

export interface Withdrawals {
  noteWithdrawal(account: Did, id: string, withdrawal: Stamp): Promise<void>
  isWithdrawn(account: Did, id: string, offer: Stamp): Promise<boolean>
}

export function createWithdrawals(context: ContextWith<'clock' | 'storage'>): Withdrawals {
  // All kinds of offer share the cache, because their ids cannot collide.
  const withdrawals = createCache<Stamp>(context, {
    name: 'offers.withdrawn',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    limits: () => ({ items: 1000, bytes: Infinity }),
  })
  async function isWithdrawn(account: Did, id: string, { version, time }: Stamp): Promise<boolean> {
    const withdrawal = await withdrawals.get(account, id)
    // A restored sender may use a version again, and a sender's clock may go back. So neither comparison suffices alone.
    return withdrawal !== undefined && version <= withdrawal.version && time <= withdrawal.time
  }
  return {
    isWithdrawn,
    async noteWithdrawal(account, id, withdrawal) {
      if (!(await isWithdrawn(account, id, withdrawal))) await withdrawals.put(account, id, withdrawal)
    },
  }
}
