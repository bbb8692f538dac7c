/** An authorized phone of a test account, and the function through which its page syncs with the node. */

import { rootKeyOf } from '../../../node-core/account/identity/accounts.ts'
import { sync } from '../../../node-core/contract/api/sync.ts'
import { capabilities } from '../../../node-core/contract/method.ts'
import { signGrant } from '../../../node-core/crypto/grants.ts'
import { createDispatch } from '../../../node-core/dispatch/dispatch.ts'
import { makeDeviceKeys } from '../../../renderer/device/key.ts'
import { encoded } from '../../../renderer/offline/chain.ts'
import type { TestStore } from '../store/store.ts'
import { handlersOf } from '../sync/synced-stores.ts'

export type SyncMethod = keyof typeof sync

/** `grant` is DAG-CBOR, as the phone keeps it. */
export async function phoneIn(store: TestStore) {
  const keys = await makeDeviceKeys(crypto)
  const root = await rootKeyOf(store, store.account)
  if (!keys || !root) throw new Error('no keys')
  const account = store.account.did
  const grant = signGrant(
    {
      account,
      device: keys.did,
      name: 'phone',
      kind: 'phone',
      capabilities: ['read', 'write'],
      notBefore: 0,
      expires: null,
      encryption: new Uint8Array(32),
      issuer: root.did,
    },
    root.key,
  )
  const caller = { kind: 'session' as const, account, session: 'a'.repeat(26) as never, capabilities, device: keys.did }
  const dispatch = createDispatch(sync, handlersOf(store), { checkOutputs: true })
  const { signal } = new AbortController()
  const ask = (method: SyncMethod, input: object) => dispatch.call(method, input, caller, { signal })
  return { keys, account, grant: encoded(grant), ask }
}
