/** Revokes a computer that was approved and then abandoned its first copy. It may hold some of the account's keys. */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { HOUR } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'

/** Until then the computer can resume as the same device. */
const ABANDONED_MS = HOUR
const MAX_TRACKED = 100

export interface UnfinishedCopies {
  note(account: Did, device: Did): Promise<void>
  review(account: Did): void
}

export function watchUnfinishedCopies(
  context: ContextWith<'accounts' | 'clock' | 'scheduler' | 'storage'>,
  revokeIfUnused: (account: Did, device: Did) => Promise<void>,
): UnfinishedCopies {
  const { clock } = context
  const tasks = context.scheduler.scope('revoking an abandoned computer')
  const copies = createCache<{ device: Did; time: number }>(context, {
    name: 'pairing.copies',
    source: 'none',
    subject: 'none',
    time: ({ time }) => time,
    limits: () => ({ items: MAX_TRACKED, bytes: Infinity }),
  })

  async function sweep(account: Did): Promise<void> {
    if (!context.accounts().some(({ did }) => did === account)) return
    for (const { device, time } of (await copies.list(account, { limit: MAX_TRACKED })).items) {
      const left = Math.min(ABANDONED_MS, time + ABANDONED_MS - clock.now())
      if (left > 0) tasks.later(account, left, () => sweep(account))
      else {
        await revokeIfUnused(account, device)
        await copies.delete(account, device)
      }
    }
  }

  return {
    async note(account, device) {
      await copies.put(account, device, { device, time: clock.now() })
      tasks.later(account, ABANDONED_MS, () => sweep(account))
    },
    review: (account) => tasks.run(account, () => sweep(account)),
  }
}
