/** The parts of a feature's context that records, caches and background work need, on a `testStore()`. */
import type { ContextWith } from '../../../node-core/base/feature.ts'
import { createChanges } from '../../../node-core/base/live/changes.ts'
import { createRecords } from '../../../node-core/base/records/records.ts'
import { testScheduler, timers } from '../clock.ts'
import type { TestStore } from './store.ts'

export function contextOf(store: TestStore) {
  const { account, accountOf, clock, keyring, keys, onCommit, reader, writer } = store
  const records = createRecords({ reader, account: account.id, keys: () => keys, self: () => account, append: writer.append })
  onCommit((_id, _contentOnly, changed) => records.invalidate(changed))
  const { scheduler, errors } = testScheduler(clock)
  const context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'records' | 'scheduler' | 'storage'> = {
    accountOf,
    accounts: () => [account],
    caches: new Map(),
    changes: createChanges({ clock, after: timers().after, onClose: () => {} }),
    clock,
    keysOf: keyring.keysOf,
    onCommit,
    reader,
    records: () => records,
    scheduler,
    writer,
  }
  return { context, records, errors }
}
