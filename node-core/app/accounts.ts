/**
 * Opens, closes and removes accounts while the node runs.
 * Invariant: the operations on one account run one at a time, and a closed account leaves nothing behind that the next
 * opening would trust.
 */
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import { capabilities } from '../contract/method.ts'
import { createLocks } from '../features/cache/index.ts'
import type { FeatureHooks } from '../features/feature.ts'
import { type AccountRow, createAccount, findAccount, openAccount } from '../features/identity/accounts.ts'
import { keychainEntryName } from '../features/identity/bundle.ts'
import type { AccountHost } from '../features/identity/host.ts'
import type { OpenAccount } from '../features/identity/keyring.ts'
import { chunksOfAccount } from '../log/chunk-place.ts'
import type { Query } from '../ports/storage.ts'
import type { Content } from './content.ts'
import type { Devices } from './devices.ts'
import { migrations } from './migrations.ts'
import type { Nodes } from './nodes.ts'
import type { OpenedStore } from './store.ts'

export interface AccountsDeps {
  store: OpenedStore
  content: Content
  nodes: Nodes
  devices: Devices
  /** Flushes pending note edits. */
  settle(): Promise<void>
  /** Available once all features are created. */
  hooks(): readonly FeatureHooks[]
}
export interface Accounts extends AccountHost {
  /** Starts the background work of an account that the store opened at startup. */
  start(account: OpenAccount): Promise<void>
  /** Whether the account is open, and neither opening nor closing. */
  isServed(did: Did): boolean
}

export function createAccounts({ store, content, nodes, devices, settle, hooks }: AccountsDeps): Accounts {
  const { keyring, reader, writer } = store
  const exclusive = createLocks()
  const served = new Set<Did>()

  async function start(account: OpenAccount): Promise<void> {
    await content.startAccount(account)
    await nodes.following.start(account)
    for (const feature of hooks()) await feature.openAccount?.(account)
    served.add(account.did)
  }

  async function admit(account: OpenAccount): Promise<OpenAccount> {
    keyring.open(account)
    try {
      await content.refreshAccount(account)
      await devices.sessions.load(account.did)
      await devices.standing.refresh(account)
      await start(account)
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
      settle,
      () => devices.sessions.unload(account.did),
      ...hooks()
        .map((feature) => () => feature.closeAccount?.(account))
        .reverse(),
      () => nodes.closeAccount(account.id),
      () => content.stopAccount(account),
      () => devices.standing.forget(account.did),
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
    return await admit(await openAccount(store.accountDeps, await rowOf(did)))
  }

  async function remove(did: Did): Promise<void> {
    const account = await open(did)
    if (account.id === store.first.id) throw new VivimError('conflict', 'The node’s first account cannot be deleted.')
    const own = await reader.all<{ did: Did }>('SELECT DISTINCT did FROM former_device WHERE account = ?', [account.id])
    await stop(account)
    // Files go first: only the account's keys can name them, so they could not be found once the rows are gone.
    await content.deleteFiles(account)
    await writer.write(removalQueries(account.id))
    for (const device of [account.device, ...own.map((row) => row.did)]) await store.keychain.delete(keychainEntryName(device))
    await writer.shrink()
  }

  return {
    start,
    isServed: (did) => served.has(did),
    async create(phrase) {
      const account = await createAccount(store.accountDeps, phrase)
      return await exclusive(account.did, async () => (keyring.has(account.did) ? account : await admit(account)))
    },
    open: async (did) => (served.has(did) ? keyring.get(did) : await exclusive(did, () => open(did))),
    close: (did) => exclusive(did, async () => (keyring.has(did) ? await stop(keyring.get(did)) : undefined)),
    remove: (did) => exclusive(did, () => remove(did)),
    link: async (did) => devices.sessions.createLink(keyring.get(did).did, capabilities).link,
  }
}

/** Deletes from every table that has an `account` column, in reverse order of creation because of foreign keys. */
function removalQueries(account: number): Query[] {
  const schema = migrations.map((step) => ('sql' in step ? step.sql.replaceAll(/--.*/g, '') : '')).join('\n')
  const tables = [...schema.matchAll(/CREATE TABLE (\w+) ([^;]*)/g)]
    .filter(([, name, columns = '']) => name !== 'chunk' && /[(,]\s*account INTEGER\b/.test(columns))
    .map(([, name]) => name)
  return [
    ...tables.reverse().map((table) => ({ sql: `DELETE FROM ${table} WHERE account = ?`, parameters: [account] })),
    { sql: 'DELETE FROM chunk WHERE id BETWEEN ? AND ?', parameters: chunksOfAccount(account) },
    { sql: 'DELETE FROM chunk_awaited WHERE chunk BETWEEN ? AND ?', parameters: chunksOfAccount(account) },
    { sql: 'DELETE FROM account WHERE id = ?', parameters: [account] },
    { sql: 'INSERT INTO removed_account (id) VALUES (?)', parameters: [account] },
  ]
}
