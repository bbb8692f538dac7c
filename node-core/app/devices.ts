/** Wires up access control: devices, sessions, pairing, TLS and account records. */

import { createRecords, publishedTable } from '../account/devices/account-records.ts'
import { createDeviceAuthorization } from '../account/devices/authorization.ts'
import { createGrants, type GrantDeps } from '../account/devices/grants.ts'
import { type DeviceDeps, deviceHandlers, listGranted } from '../account/devices/handlers.ts'
import { introduction } from '../account/devices/introduction.ts'
import { type PairingDeps, pairingHandlers } from '../account/devices/pairing-handlers.ts'
import { createPairings } from '../account/devices/pairings.ts'
import { createRefusals } from '../account/devices/refusals.ts'
import { findAccount, rootKeyOf } from '../account/identity/accounts.ts'
import { createSessionStore, createSignIns, sessionHandlers } from '../account/sign-ins/index.ts'
import type { NodeKey } from '../account/sign-ins/tokens.ts'
import type { OpenAccount } from '../base/accounts.ts'
import type { Did } from '../contract/ids.ts'
import { restoreOf } from '../social/reconcile/tables.ts'
import type { CleanupStack } from './cleanup.ts'
import type { LibraryFeature } from './library.ts'
import { adaptersOf } from './network/adapters.ts'
import { openLanAccess } from './network/lan-access.ts'
import { isReplaced, type NodeUrls, reachableAddresses } from './network/reachable-addresses.ts'
import { machineNames } from './network/tls.ts'
import { watchAgreedChanges } from './storage/agreed-changes.ts'
import type { StoreWith } from './storage/store.ts'
import type { Sync } from './sync.ts'

/** Interval for removing expired sessions, in milliseconds. */
const SESSION_SWEEP_MS = 30_000

export type Devices = Awaited<ReturnType<typeof createDevices>>

interface DevicesDeps {
  context: Parameters<typeof createRefusals>[0]
  library: Pick<LibraryFeature, 'remake'>
  sync: Pick<Sync, 'acknowledged' | 'following' | 'stalled'>
  urls: NodeUrls
  nodeKey: NodeKey
  closing: CleanupStack
}

export async function createDevices(
  store: StoreWith<
    | 'accept'
    | 'accountAt'
    | 'accountOf'
    | 'append'
    | 'clock'
    | 'cluster'
    | 'config'
    | 'failed'
    | 'first'
    | 'keychain'
    | 'keyring'
    | 'keysOf'
    | 'onClose'
    | 'onCommit'
    | 'opened'
    | 'random'
    | 'reader'
    | 'scheduler'
    | 'transactor'
    | 'write'
    | 'writer'
  >,
  { context, library, sync, urls, nodeKey, closing }: DevicesDeps,
) {
  const { acknowledged, following, stalled } = sync
  const { config, keychain, reader, keysOf, accountOf, random, clock, scheduler, append, accept } = store
  const authorityListeners: ((account: number) => void)[] = []
  const outdatedFinders: ((account: Did) => Promise<Did[]>)[] = []
  const authorization = createDeviceAuthorization({
    reader,
    keysOf,
    clock,
    scheduler,
    async onGone(account, device) {
      await sessions.endDevice(account, device)
      await following.leave(accountOf(account), device)
    },
    async onChange({ id }) {
      await library.remake(id)
      for (const listener of authorityListeners) listener(id)
    },
    onError: store.failed('devices'),
  })
  closing.push(() => authorization.close())
  store.onCommit((account, _, records) => {
    if (!records && store.keyring.has(account)) authorization.touched(store.accountAt(account))
  })
  store.onClose(({ did }) => authorization.forget(did))
  const owner = store.first.device
  const lan = await openLanAccess(config, {
    keychain,
    owner,
    clock,
    random,
    scheduler,
    name: config.deviceName,
    names: () => machineNames([config.homeServer ?? [], config.names].flat()),
  })
  closing.push(() => lan.tls()?.close())
  const sessions = await createSignIns({
    clock,
    random,
    nodeKey,
    devices: {
      ...authorization,
      assertAccepted: (account, device): Promise<void> => refusals.assertAccepted(account, device),
      introduce: introduction({ reader, keysOf, accountOf, accept, refresh: authorization.refresh }),
    },
    store: createSessionStore({
      storage: store.transactor,
      shared: store.cluster !== undefined,
      sealerOf: (did) => keysOf(accountOf(did).id).sealer,
    }),
  })
  scheduler
    .scope('ending sessions')
    .repeat('sweep', { everyMs: SESSION_SWEEP_MS, firstMs: SESSION_SWEEP_MS }, () => sessions.sweep())
  for (const account of store.opened) await authorization.refresh(account)
  await watchAgreedChanges(store, closing)
  for (const account of store.opened) await authorization.refresh(account)

  const grantDeps: GrantDeps = {
    reader,
    keysOf,
    clock,
    authorization,
    accountOf,
    append,
    signedIn: (account) => sessions.signedInDevices(account),
    synced: acknowledged.synced,
    needsUpdate: stalled.has,
  }
  const records = await createRecords({
    reader,
    keysOf,
    clock,
    accountOf,
    dataDirectory: config.dataDirectory,
    ...(store.cluster && { published: publishedTable(store) }),
    urls: () => (config.publicUrl === undefined ? [] : [config.publicUrl]),
  })
  const reached = () => reachableAddresses({ ...config, host: lan.host() }, urls.local(), lan.tls(), urls.tunnel(), adaptersOf())
  const instance = nodeKey.did
  const pairings = createPairings({
    ...authorization,
    clock,
    random,
    canApprove: (account, device) =>
      authorization.grantOf(account, device) !== undefined ||
      authorization.grantOf(account, accountOf(account).device)?.capabilities.includes('grant') !== false,
  })
  const deviceDeps: DeviceDeps = {
    ...grantDeps,
    outdated: async (account) => (await Promise.all(outdatedFinders.map((find) => find(account)))).flat(),
    rootOf: (account) => rootKeyOf({ keychain }, account),
  }
  const refusals = createRefusals(context, {
    granted: (account) => listGranted(deviceDeps, account),
    restoreOf: (account) => restoreOf(reader, accountOf(account).id),
    signedIn: sessions.signedInDevices,
    endSessions: sessions.endDevice,
  })
  const handlers = {
    ...sessionHandlers({ sessions, instance, hostOf: accountOf }),
    ...deviceHandlers(deviceDeps),
    ...refusals.handlers,
    ...records.handlers,
  }
  return {
    instance,
    nodeKey,
    authorization,
    /** Calls `listener` after a device was authorized or revoked. */
    onAuthorityChange: (listener: (account: number) => void): void => void authorityListeners.push(listener),
    /** Adds a way to tell which computers need an update. */
    findOutdated: (find: (typeof outdatedFinders)[number]): void => void outdatedFinders.push(find),
    sessions,
    lan,
    reached,
    strandedDevices: (account: Did): Did[] =>
      sessions
        .list(account)
        .flatMap(({ device }) => (device?.address && isReplaced(device.address, reached().addresses) ? device.did : [])),
    pairings,
    /** Creates the `pairings.*` handlers. Their link for computers needs the mail route, which is created later. */
    pairingHandlers: (computerLink: PairingDeps['computerLink']) =>
      pairingHandlers({
        instance,
        reached,
        pairings,
        computerLink,
        recoveryOf: async (did) => (await findAccount(store.reader, did))?.recovery,
        async authorize(account, asked) {
          const authorized = await createGrants(grantDeps).authorize(account, asked)
          await refusals.confirm(account, asked.device)
          return authorized
        },
      }),
    recordOf: records.recordOf,
    handlers,
    async prepareAccount(account: OpenAccount): Promise<void> {
      await sessions.load(account.did)
      await authorization.refresh(account)
    },
    openAccount: ({ did }: OpenAccount) => refusals.noteRestore(did),
    disconnectAccount: ({ did }: OpenAccount) => sessions.unload(did),
  }
}
