/** Wires up access control: devices, sessions, pairing, TLS and account records. */

import { createRecords, publishedTable } from '../features/devices/account-records.ts'
import { createDeviceAuthorization } from '../features/devices/authorization.ts'
import { createGrants, type GrantDeps } from '../features/devices/grants.ts'
import { deviceHandlers } from '../features/devices/handlers.ts'
import { introduction } from '../features/devices/introduction.ts'
import { pairingHandlers } from '../features/devices/pairing-handlers.ts'
import { createPairings } from '../features/devices/pairings.ts'
import { rootKeyOf } from '../features/identity/accounts.ts'
import { createSessionStore, createSessions, sessionHandlers } from '../features/sessions/index.ts'
import { openNodeKey } from '../features/sessions/node-key.ts'
import type { CleanupStack } from './cleanup.ts'
import type { Content } from './content.ts'
import type { Nodes } from './nodes.ts'
import { reachableAddresses } from './reachable-addresses.ts'
import type { OpenedStore } from './store.ts'
import { openTls } from './tls.ts'

/** Interval for removing expired sessions, in milliseconds. */
const SESSION_SWEEP_MS = 30_000

export type Devices = Awaited<ReturnType<typeof createDevices>>

/** @param address returns the node's URL, or null before it is listening */
export async function createDevices(
  store: OpenedStore,
  { remake }: Content,
  { acknowledged, following, stalled }: Nodes,
  address: () => string | null,
  closing: CleanupStack,
  tunnelUrl: () => string | undefined,
) {
  const { config, keychain, reader, keysOf, accountOf, random, clock, after, append, accept } = store
  const authorization = createDeviceAuthorization({
    ...{ reader, keysOf, clock, after },
    async onGone(account, device) {
      await sessions.endDevice(account, device)
      await following.leave(accountOf(account), device)
    },
    onChange: ({ id }) => remake(id),
    onError: store.failed('devices'),
  })
  closing.push(() => authorization.close())
  store.onCommit((account, contentOnly) => {
    if (!contentOnly && store.keyring.has(account)) authorization.touched(store.accountAt(account))
  })
  const owner = store.first.device
  const tls = await openTls(config, {
    ...{ keychain, owner, clock, random, after },
    name: config.deviceName,
    onError: store.failed('certificate'),
  })
  closing.push(() => tls?.close())
  const nodeKey = await openNodeKey(keychain, owner, random)
  const sessions = await createSessions({
    ...{ clock, random, nodeKey },
    devices: { ...authorization, introduce: introduction({ reader, keysOf, accountOf, accept, refresh: authorization.refresh }) },
    store: createSessionStore({
      storage: store.transactor,
      shared: store.cluster !== undefined,
      sealerOf: (did) => keysOf(accountOf(did).id).sealer,
    }),
  })
  const sweep = (): (() => void) =>
    after(SESSION_SWEEP_MS, () => {
      cancelTimer = sweep()
      sessions.sweep().catch(store.failed('ending sessions'))
    })
  let cancelTimer = sweep()
  closing.push(() => cancelTimer())
  for (const account of store.opened) await authorization.refresh(account)

  const grantDeps: GrantDeps = {
    ...{ reader, keysOf, clock, authorization, accountOf, append },
    signedIn: (account) => sessions.signedInDevices(account),
    synced: acknowledged.synced,
    needsUpdate: stalled.has,
  }
  const records = await createRecords({
    ...{ reader, keysOf, clock, accountOf, dataDirectory: config.dataDirectory },
    ...(store.cluster && { published: publishedTable(store) }),
    urls: () => (config.publicUrl === undefined ? [] : [config.publicUrl]),
  })
  const reached = () => reachableAddresses(config, address(), tls, tunnelUrl())
  const instance = nodeKey.did
  const handlers = {
    ...sessionHandlers({ sessions, instance, hostOf: accountOf }),
    ...deviceHandlers({ ...grantDeps, rootOf: (account) => rootKeyOf({ keychain }, account) }),
    ...pairingHandlers({
      ...{ instance, reached, pairings: createPairings({ clock, random, ...authorization }) },
      letIn: createGrants(grantDeps).letIn,
    }),
    ...records.handlers,
  }
  return { instance, nodeKey, authorization, sessions, tls, reached, recordOf: records.recordOf, handlers }
}
