/** Watches a recovered store for late revocations of its former devices. */

import { hasFormerDevices, keepFormerChanges } from '../../account/identity/former-devices.ts'
import { isVivimError } from '../../contract/errors.ts'
import { createLock } from '../../util/lock.ts'
import type { CleanupStack } from '../cleanup.ts'
import type { StoreWith } from './store.ts'

export async function watchFormerDevices(
  store: StoreWith<'accountAt' | 'failed' | 'keysOf' | 'onCommit' | 'opened' | 'reader' | 'scheduler' | 'writer'>,
  closing: CleanupStack,
): Promise<void> {
  // Recovery needs a stopped node, so no former device appears later.
  if (store.opened.length === 0 || !(await hasFormerDevices(store.reader))) return
  const idle = new Set(store.opened.map(({ id }) => id))
  const exclusive = createLock()
  let closed = false
  const check = (account: number): void => {
    if (closed || !idle.delete(account)) return
    void exclusive(async () => {
      idle.add(account)
      try {
        await keepFormerChanges(store, store.accountAt(account), store.keysOf(account).sealer)
      } catch (error) {
        // A device that cannot write retries after it gets a new key.
        if (!isVivimError(error, 'event-revoked', 'event-fork')) store.failed('keeping a former device’s changes')(error)
      }
    })
  }
  closing.push(() => {
    closed = true
    return exclusive.idle()
  })
  store.onCommit((account, _, records) => {
    if (!records?.length) check(account)
  })
  for (const { id } of store.opened) check(id)
  await exclusive(() => {})
}
