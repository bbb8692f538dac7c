/** Metrics for storage, sync, imports and backups. Values are totals over all accounts. */
import { Gauge, type Registry } from '@prometheus-io/client'
import { readPlan } from '../account/backup/plan.ts'
import { isDiskFull } from '../adapters/storage-sqlite/reserve.ts'
import { ignoreErrors, VivimError } from '../contract/errors.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'
import type { Operation, Operations } from '../operations/admin/operations.ts'
import type { Imports } from './imports.ts'
import type { StoreWith } from './storage/store.ts'
import type { Sync } from './sync.ts'

const trackedMethods: ReadonlyMap<string, Operation> = new Map([
  ['auth.link', 'sign-in'],
  ['auth.session', 'sign-in'],
  ['auth.refresh', 'sign-in'],
  ['auth.renew', 'sign-in'],
  ['pairings.claim', 'sign-in'],
  ['hosting.sign-up', 'sign-up'],
  ['sync.exchange', 'sync'],
])

/** Records the outcome of sign-ups, sign-ins and incoming sync requests. */
export const trackCalls = (dispatch: Dispatch, { track }: Operations): Dispatch => ({
  ...dispatch,
  call(...args) {
    const operation = trackedMethods.get(args[0])
    return operation ? track(operation, () => dispatch.call(...args)) : dispatch.call(...args)
  },
})

/** The readiness probe's storage check. Error: `unavailable`. */
export function assertWritable(dataDirectory: string): true {
  if (isDiskFull(dataDirectory)) throw new VivimError('unavailable', 'The disk is full.')
  return true
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)

export function registerMetrics(
  registry: Registry,
  store: StoreWith<'config' | 'keyring' | 'operations' | 'reader' | 'writer'>,
  { jobs }: Pick<Imports, 'jobs'>,
  { following }: Pick<Sync, 'following'>,
): void {
  const { config, keyring, reader, writer } = store
  const gauge = (name: string, help: string, read: () => number | Promise<number>): Gauge =>
    new Gauge({
      name: `vivim_${name}`,
      help,
      registers: [registry],
      async collect() {
        this.set(await read())
      },
    })
  const peers = async () =>
    (await Promise.all(keyring.accounts.map(({ id }) => following.list(id).catch(ignoreErrors('unavailable'))))).flatMap(
      (nodes) => nodes ?? [],
    )

  registry.registerMetric(store.operations.counter)
  gauge('storage_database_bytes', 'Size of the database.', async () => (await writer.facts()).bytes)
  gauge('storage_file_bytes', 'Size of stored files.', async () =>
    sum((await reader.all<{ files: number }>('SELECT files FROM account')).map(({ files }) => files)),
  )
  gauge('storage_free_bytes', 'Free space on the data disk.', async () => (await writer.facts()).free)
  gauge('storage_full', '1 while new content is refused.', () => Number(isDiskFull(config.dataDirectory)))
  gauge('sync_nodes', 'Nodes that this node replicates with.', async () => (await peers()).length)
  gauge(
    'sync_nodes_failing',
    'Nodes whose last sync failed.',
    async () => (await peers()).filter(({ trouble }) => trouble).length,
  )
  gauge('sync_lag_events', 'Events left to send or receive.', async () =>
    sum((await peers()).map(({ behind }) => (behind ? behind.here + behind.there : 0))),
  )
  gauge('imports_active', 'Running and queued imports.', () =>
    sum(keyring.accounts.map((account) => jobs.counts(account)).map(({ running, waiting }) => running + waiting)),
  )
  gauge(
    'backup_last_timestamp_seconds',
    'Time of the last scheduled backup, or 0.',
    async () => ((await readPlan(config.dataDirectory)).last?.created ?? 0) / 1000,
  )
}
