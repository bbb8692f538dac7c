/** A cluster is restored with PostgreSQL's tools, which leave no trace in the store. So its operator says that it happened. */
import { changeStoppedCluster } from '../../adapters/storage-postgres/migrate.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import { holdSharesQuery, markRestoredQueries } from '../../social/reconcile/tables.ts'
import { migrations, tableFates } from '../migrations.ts'
import { clusterSchema } from './storage.ts'

/** Closes all that may have been revoked since the backup, as a restore of a single node does. */
export const markClusterRestored = (url: string, random: RandomBytes): Promise<{ accounts: number }> =>
  changeStoppedCluster(url, migrations, clusterSchema, async (tx) => {
    // The backup is no older than its newest event.
    const newest = await tx.get<{ time: number | null }>('SELECT max(milliseconds) AS time FROM event')
    for (const { sql, parameters } of [...markRestoredQueries(newest?.time ?? 0), holdSharesQuery]) await tx.run(sql, parameters)
    const accounts = await tx.all<{ id: number }>('SELECT id FROM account')
    // A new epoch makes the account's other devices compare their whole logs again.
    for (const { id } of accounts) await tx.run('UPDATE account SET epoch = ? WHERE id = ?', [random(16), id])
    for (const [table, fate] of Object.entries(tableFates)) if (fate === 'emptied') await tx.run(`DELETE FROM ${table}`)
    return { accounts: accounts.length }
  })
