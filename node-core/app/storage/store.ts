/** Opens the store: the writer thread, the reader, the account keys and commit notifications. */

import { type AccountDeps, createAccount, openAccounts } from '../../account/identity/accounts.ts'
import { createKeyring, isAccountClosed } from '../../account/identity/keyring.ts'
import { after as systemAfter, systemClock, systemRandom } from '../../adapters/clock.ts'
import type { Background } from '../../adapters/storage-sqlite/holder.ts'
import { openSqliteReader } from '../../adapters/storage-sqlite/reader.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import type { CommitListener } from '../../base/feature.ts'
import { isPostponed } from '../../base/records/index.ts'
import { createScheduler } from '../../base/scheduler.ts'
import type { Config } from '../../config/config.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Logger } from '../../http/problems.ts'
import { isDamage } from '../../log/damage/rows.ts'
import { createWakeups, type Tail } from '../../log/tail.ts'
import { integrityOf } from '../../operations/admin/integrity.ts'
import { createOperations } from '../../operations/admin/operations.ts'
import type { Integrity } from '../../operations/admin/status.ts'
import { createWorkPolicy } from '../../operations/admin/work-policy.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { Migration, Reader } from '../../ports/storage.ts'
import type { CleanupStack } from '../cleanup.ts'
import type { ClusterStore } from '../cluster/store.ts'
import { startWriter as startWriterThread } from '../workers/spawn.ts'
import type { WriterNotification } from '../workers/writer.ts'
import { remoteTransactor } from './remote-store.ts'

export interface StoreOptions {
  /** A cluster has its own, in the database. */
  keychain?: Keychain
  logger: Logger
  /** The main thread's clock. Worker threads always use the system's. */
  clock?: Clock
  /** The timers of background work. */
  after?: typeof systemAfter
  /** Replaces the writer thread. */
  startWriter?: typeof startWriterThread
  /** Replaces the read connection. Its owner closes it. */
  reader?: Reader | undefined
  /** Lets other processes ask for the store. */
  background?: Background | undefined
  /** Set when an earlier attempt to open met damage. */
  checksFirst?: boolean
  /** Receives progress messages for slow startup steps. */
  onStart?(what: string): void
}

export type OpenedStore = Awaited<ReturnType<typeof openStore>>
/** The parts of the store that a function uses. */
export type StoreWith<Part extends keyof OpenedStore> = Pick<OpenedStore, Part>

const random = systemRandom

/**
 * Opens the store, or creates it with a first account, and rebuilds outdated projections.
 * Errors: `keys-missing`, storage and keychain errors.
 */
export async function openStore(
  config: Config,
  migrations: readonly Migration[],
  { logger, onStart, clock = systemClock, after = systemAfter, startWriter = startWriterThread, ...given }: StoreOptions,
  closing: CleanupStack,
) {
  const started = clock.now()
  const startedMonotonic = clock.monotonic()
  const wakeups = createWakeups()
  const listeners: CommitListener[] = []
  const ofDamage: (() => void)[] = []
  const ofForks: ((account: number) => void)[] = []
  const openListeners: ((account: number) => void)[] = []
  const closeListeners: ((account: OpenAccount) => void)[] = []
  /** The result of the integrity check that follows an unclean shutdown. It can arrive before `writer.facts()` resolves. */
  let integrity: Integrity | undefined
  let generation = 0

  const failed =
    (where: string) =>
    (error: unknown, what = where): void => {
      if (!isAccountClosed(error) && !isPostponed(error)) logger.error({ err: error }, what)
      if (isDamage(error)) for (const listener of ofDamage) listener()
    }
  const { databaseUrl } = config
  const prepared =
    databaseUrl === undefined
      ? undefined
      : await (await import('../cluster/store.ts')).prepareCluster(config, databaseUrl, random)
  let cluster: ClusterStore | undefined

  const onNews = (news: WriterNotification): void => {
    if (news.news === 'commit') {
      generation++
      wakeups.wake(news.account)
      for (const listener of listeners) listener(news.account, news.contentOnly, news.records, news.midImport, news.libraryOnly)
    } else if (news.news === 'fork') for (const listener of ofForks) listener(news.account)
    else if (news.news === 'rebuild') onStart?.(`Rebuilding ${news.projection}: ${news.position} events`)
    else if (news.news === 'uncertain') cluster?.membership.startOver(news.accounts)
    else {
      integrity = integrityOf(integrity?.problems ?? [], news, clock.now())
      if (news.damages.length > 0) for (const listener of ofDamage) listener()
    }
  }
  const { writer, closed, terminate } = await startWriter(
    { dataDirectory: config.dataDirectory, shared: prepared?.shared, background: given.background, migrations },
    onNews,
  )
  closing.push(async () => {
    // Closing fails if the data directory is gone.
    await writer.close().catch(terminate)
    await closed
  })
  if (given.checksFirst) {
    onStart?.('Some data is damaged. Checking the store')
    if ((await writer.check()).length > 0) await writer.salvage()
  }
  const { unclean } = await writer.facts()
  cluster = await prepared?.connect({ writer, clock, random, after, closing, onError: failed('renewing leases') })
  const reader: Reader = cluster?.reader ?? given.reader ?? (await openLocalReader(config.dataDirectory, closing))
  const scheduler = createScheduler({ clock, after, failed })
  closing.push(scheduler.stop)
  const keychain = cluster?.keychain ?? given.keychain
  if (!keychain) throw new VivimError('keychain-unavailable')

  const keyring = createKeyring(random)
  const accountDeps: AccountDeps = {
    reader,
    keychain,
    clock,
    random,
    writer,
    device: { name: config.deviceName, kind: config.deviceKind },
    ...(cluster && { reserveNumber: cluster.leases.acquireNew }),
  }
  const { opened, missing, first }: StoredAccounts = await (cluster?.bootstrap ?? openAll)(accountDeps)
  if (missing.length > 0) logger.error({ accounts: missing.length }, 'skipped accounts whose keys are missing from the keychain')
  for (const account of opened) keyring.open(account)
  if (!first) throw new VivimError('internal')

  const keysOf = keyring.keysOf
  for (const account of opened) {
    if (given.checksFirst) await writer.inspect(account.id, {}).then(() => writer.planRebuild(account.id))
    for (const projection of await writer.outdated(account.id)) {
      onStart?.(`Rebuilding ${projection} from the log`)
      await writer.rebuild(account.id, projection, false)
    }
  }
  /** Throws `keys-missing` for a stored account that has not been recovered, as after restoring a multi-account backup. */
  const assertUnlocked = (did: unknown): void => {
    if (missing.some((one) => one === did))
      throw new VivimError(
        'keys-missing',
        'This account is locked. Its owner must sign in with the recovery phrase, or give it to “vivim account recover”.',
      )
  }
  const append: typeof writer.append = (...call) => writer.append(...call)
  const accept: typeof writer.accept = (...call) => writer.accept(...call)
  const write: typeof writer.write = (queries) => writer.write(queries)
  return {
    config,
    logger,
    keychain,
    clock,
    random,
    after,
    started,
    startedMonotonic,
    writer,
    append,
    accept,
    write,
    reader,
    transactor: remoteTransactor(reader, writer),
    keyring,
    keysOf,
    accountDeps,
    opened,
    missing,
    first,
    cluster,
    migrations,
    assertUnlocked,
    accountOf(did: Did): OpenAccount {
      assertUnlocked(did)
      return keyring.get(did)
    },
    operations: createOperations(clock),
    accountAt: (id: number): OpenAccount => keyring.get(id),
    wakeups,
    scheduler,
    workPolicy: createWorkPolicy(),
    tailOf: (account: number): Tail => ({ reader, account, sealer: keysOf(account).sealer, wakeups }),
    /** Calls `listener` with the local account ID after each commit. */
    onCommit: (listener: CommitListener): void => void listeners.push(listener),
    /** Calls `listener` with the local account ID when a device's chain forks. */
    onFork: (listener: (account: number) => void): void => void ofForks.push(listener),
    /** Calls `listener` when background work meets damaged data. */
    onDamage: (listener: () => void): void => void ofDamage.push(listener),
    /** Drops an account's keys in both threads. */
    async closeAccount(account: OpenAccount): Promise<void> {
      const seals = keyring.takeUsed()
      keyring.close(account.id)
      generation++
      // Features treat a commit as the signal that what they read from the log is out of date.
      for (const listener of listeners) listener(account.id, false)
      for (const listener of closeListeners) listener(account)
      await writer.forget(account.id, seals)
    },
    /** Calls `listener` for each account that opens after startup. */
    onOpen: (listener: (account: number) => void): void => void openListeners.push(listener),
    announceOpen(account: number): void {
      for (const listener of openListeners) listener(account)
    },
    onClose: (listener: (account: OpenAccount) => void): void => void closeListeners.push(listener),
    /** Increases on each commit or invalidation. Cached results are valid while it is unchanged. */
    generation: (): number => generation,
    stale: (): void => void generation++,
    integrity: (): Integrity => integrity ?? { state: unclean ? 'checking' : 'sound', checked: null, problems: [] },
    onPagesSound(): void {
      integrity = { state: 'sound', checked: clock.now(), problems: [] }
    },
    /** Returns a callback that logs a background error. */
    failed,
  }
}

interface StoredAccounts {
  opened: OpenAccount[]
  missing: Did[]
  first: Pick<OpenAccount, 'id' | 'did' | 'device'> | undefined
}

async function openAll(deps: AccountDeps): Promise<StoredAccounts> {
  const { opened, missing } = await openAccounts(deps)
  if (opened.length === 0) opened.push(await createAccount(deps))
  return { opened, missing, first: opened[0] }
}

async function openLocalReader(directory: string, closing: CleanupStack): Promise<Reader> {
  const reader = await openSqliteReader({ directory })
  closing.push(() => reader[Symbol.asyncDispose]())
  return reader
}
