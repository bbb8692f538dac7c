/**
 * Opens, closes and removes accounts while the node runs.
 * Invariant: the operations on one account run one at a time, and a closed account leaves nothing behind that the next
 * opening would trust.
 */

import { type AccountRow, createAccount, findAccount, openAccount } from '../../account/identity/accounts.ts'
import { keychainEntryName } from '../../account/identity/bundle.ts'
import { recoverAccount } from '../../account/identity/recover-account.ts'
import type { AccountHost, OpenAccount } from '../../base/accounts.ts'
import type { FeatureHooks } from '../../base/feature.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { chunksOfAccount } from '../../log/chunk-place.ts'
import { allDamage, isDamage } from '../../log/damage/rows.ts'
import { accountOfPhrase } from '../../operations/hosting/sign-up.ts'
import { HeldElsewhere } from '../../ports/cluster.ts'
import type { Migration, Query } from '../../ports/storage.ts'
import { createLocks } from '../../util/lock.ts'
import type { AccountFiles } from './account-files.ts'
import type { StoreWith } from './store.ts'

/** The features are created after this host, so `hooks`, `createLink` and `remote` are usable only from then on. */
export interface AccountsDeps {
  store: StoreWith<
    | 'accountDeps'
    | 'announceOpen'
    | 'assertUnlocked'
    | 'closeAccount'
    | 'cluster'
    | 'failed'
    | 'first'
    | 'keychain'
    | 'keyring'
    | 'migrations'
    | 'missing'
    | 'reader'
    | 'writer'
  >
  files: AccountFiles
  hooks: readonly FeatureHooks[]
  createLink(did: Did): string
  /** Runs a task in another process of the cluster. */
  remote(address: string, name: string, did: Did, input: unknown): Promise<unknown> | undefined
}
export interface Accounts extends AccountHost {
  /** Starts the background work of an account that the store opened at startup. */
  start(account: OpenAccount): Promise<void>
  /** Whether the account is open, and neither opening nor closing. */
  isServed(did: Did): boolean
  /** Closes every account, including those that are opening. */
  closeAll(): Promise<void>
  /** In a cluster: opens no more accounts, and names the successor as their holder. Any process may then adopt a closed one. */
  retire(findSuccessor: () => Promise<string | null>): void
  /** Runs a task in the process that holds the account. */
  runTask(name: string, did: Did, input: unknown): Promise<unknown>
}

export function createAccounts({ store, files, hooks, createLink, remote }: AccountsDeps): Accounts {
  const { keyring, reader, writer, cluster } = store
  const locked = createLocks()
  const served = new Set<Did>()
  const running = new Set<Promise<unknown>>()
  const tasks = new Map<string, (account: OpenAccount, input: never) => Promise<unknown>>()
  let findSuccessor: (() => Promise<string | null>) | undefined

  function exclusive<T>(did: Did, work: () => Promise<T>): Promise<T> {
    const done = locked(did, work).finally(() => running.delete(done))
    running.add(done)
    return done
  }

  /** Errors: `HeldElsewhere`, `unavailable`. */
  async function acquire(account: number): Promise<void> {
    if (!cluster) return
    if (!cluster.membership.isValid()) throw new VivimError('unavailable', 'The database cannot be reached.')
    const holder = await cluster.leases.acquire(account)
    if (holder !== 'held') throw new HeldElsewhere(holder.address)
  }
  /** After a loss the leases stay, which marks their accounts as having unfinished work. */
  async function release(account: number): Promise<void> {
    if (!cluster?.membership.isValid()) return
    await (findSuccessor ? cluster.leases.abandon(account) : cluster.release(account)).catch(store.failed('releasing a lease'))
  }

  async function start(account: OpenAccount): Promise<void> {
    for (const feature of hooks) {
      try {
        await feature.openAccount?.(account)
      } catch (error) {
        // A feature may need the part that is lost, such as this device's grant. The owner can still read.
        if (!isDamage(error) || !(await allDamage(store.reader, account.id)).some(({ pauses }) => pauses)) throw error
      }
    }
    served.add(account.did)
  }

  async function admit(account: OpenAccount): Promise<OpenAccount> {
    keyring.open(account)
    try {
      await files.takeOver(account.did)
      for (const feature of hooks) await feature.prepareAccount?.(account)
      await start(account)
      store.announceOpen(account.id)
      return account
    } catch (error) {
      await stop(account)
      throw error
    }
  }

  /** Every step runs even if an earlier one fails, because the database may be unreachable. */
  async function stop(account: OpenAccount): Promise<void> {
    served.delete(account.did)
    const steps = [
      ...hooks.map((feature) => () => feature.flush?.()),
      ...hooks.map((feature) => () => feature.disconnectAccount?.(account)),
      ...hooks.map((feature) => () => feature.closeAccount?.(account)).reverse(),
      () => store.closeAccount(account),
    ]
    for (const step of steps) await Promise.resolve().then(step).catch(store.failed('closing an account'))
  }

  async function rowOf(did: Did): Promise<AccountRow> {
    store.assertUnlocked(did)
    const row = await findAccount(reader, did)
    if (!row) throw new VivimError('not-found', 'This node hosts no such account.')
    return row
  }

  async function open(did: Did): Promise<OpenAccount> {
    if (keyring.has(did)) return keyring.get(did)
    const { id } = await rowOf(did)
    if (findSuccessor) throw new HeldElsewhere(await findSuccessor())
    await acquire(id)
    try {
      // The previous holder may have changed the device key or removed the account.
      return await admit(await openAccount(store.accountDeps, await rowOf(did)))
    } catch (error) {
      if (!isVivimError(error, 'unavailable')) await release(id)
      throw error
    }
  }

  async function close(did: Did): Promise<void> {
    if (!keyring.has(did)) return
    const account = keyring.get(did)
    await stop(account)
    await release(account.id)
  }

  async function ensureOpen(did: Did): Promise<OpenAccount> {
    await cluster?.membership.ensureValid()
    return served.has(did) ? keyring.get(did) : await exclusive(did, () => open(did))
  }

  async function runTask(name: string, did: Did, input: unknown): Promise<unknown> {
    const run = tasks.get(name)
    if (!run) throw new VivimError('not-found')
    let account: OpenAccount
    try {
      account = await ensureOpen(did)
    } catch (error) {
      if (!(error instanceof HeldElsewhere && error.address)) throw error
      return await remote(error.address, name, did, input)
    }
    return await run(account, input as never)
  }

  async function remove(did: Did): Promise<void> {
    const account = await open(did)
    if (account.id === store.first.id) throw new VivimError('conflict', 'The node’s first account cannot be deleted.')
    const own = await reader.all<{ did: Did }>('SELECT DISTINCT did FROM former_device WHERE account = ?', [account.id])
    await stop(account)
    // Files go first: only the account's keys can name them, so they could not be found once the rows are gone.
    await files.deleteAll(account)
    await writer.write(removalQueries(store.migrations, account.id))
    for (const device of [account.device, ...own.map((row) => row.did)]) await store.keychain.delete(keychainEntryName(device))
    await release(account.id)
    await writer.shrink()
  }

  return {
    start,
    runTask,
    open: ensureOpen,
    first: store.first.did,
    isServed: (did) => served.has(did),
    async create(phrase) {
      await cluster?.membership.ensureValid()
      const account = await createAccount(store.accountDeps, phrase)
      return await exclusive(account.did, async () => {
        if (keyring.has(account.did)) return account
        await acquire(account.id)
        return await admit(account)
      })
    },
    isLocked: (did) => store.missing.includes(did),
    async unlock(phrase, keepChanges = true) {
      const did = accountOfPhrase(phrase)
      await exclusive(did, async () => {
        if (!store.missing.includes(did)) return
        const account = await recoverAccount(store.accountDeps, phrase, async () => keepChanges, keepChanges)
        store.missing.splice(store.missing.indexOf(did), 1)
        await admit(account)
      })
      return await ensureOpen(did)
    },
    close: (did) => exclusive(did, () => close(did)),
    async closeAll() {
      await Promise.allSettled(running)
      await Promise.all(keyring.accounts.map(({ did }) => exclusive(did, () => close(did))))
    },
    retire(find) {
      findSuccessor = find
    },
    async remove(did) {
      await cluster?.membership.ensureValid()
      await exclusive(did, () => remove(did))
    },
    async link(did) {
      const { id } = keyring.get(did)
      const link = createLink(did)
      await cluster?.aliases.rememberSecret(id, link)
      return link
    },
    ownerOf: async (id) => await cluster?.aliases.find('id', id),
    task<Input, Output>(name: string, run: (account: OpenAccount, input: Input) => Promise<Output>) {
      tasks.set(name, run)
      return async (did: Did, input: Input) => (await runTask(name, did, input)) as Output
    },
  }
}

/** Deletes from every table that has an `account` column, in reverse order of creation because of foreign keys. */
function removalQueries(migrations: readonly Migration[], account: number): Query[] {
  const schema = migrations.map((step) => ('sql' in step ? step.sql.replaceAll(/--.*/g, '') : '')).join('\n')
  const tables = [...schema.matchAll(/CREATE TABLE (\w+) ([^;]*)/g)]
    .filter(([, name, columns = '']) => name !== 'chunk' && /[(,]\s*account INTEGER\b/.test(columns))
    .map(([, name]) => name)
  return [
    ...tables.reverse().map((table) => ({ sql: `DELETE FROM ${table} WHERE account = ?`, parameters: [account] })),
    { sql: 'DELETE FROM chunk WHERE account = ? AND id BETWEEN ? AND ?', parameters: [account, ...chunksOfAccount(account)] },
    { sql: 'DELETE FROM account WHERE id = ?', parameters: [account] },
    { sql: 'INSERT INTO removed_account (id) VALUES (?)', parameters: [account] },
  ]
}
