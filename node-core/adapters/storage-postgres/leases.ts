/**
 * Account leases. A process renews one row for all its accounts, and holds them for as long as that row exists. Another
 * process may delete the row once it has expired by the database's clock. The deletion waits for the holder's open
 * transaction, and the fence rejects every later one.
 */
import type { Leases } from '../../ports/cluster.ts'
import type { Value } from '../../ports/storage.ts'
import { clientConfig, createPool, toWriteError } from './connection.ts'
import { toQuery } from './statements.ts'

export interface LeaseOptions {
  readonly url: string
  readonly holder: string
  readonly leaseMs: number
}

const LOCK_TIMEOUT_MS = 2000
const expiry = "clock_timestamp() + ? * interval '1 millisecond'"

export function openLeases({ url, holder, leaseMs }: LeaseOptions): Leases {
  const config = clientConfig(url, { lock_timeout: LOCK_TIMEOUT_MS })
  const pool = createPool({ ...config, max: 3 })
  // Renewals must not queue behind other statements.
  const heartbeat = createPool({ ...config, max: 1, query_timeout: Math.max(leaseMs, 5000) })
  async function query<Row>(sql: string, parameters: Value[] = [], on = pool): Promise<Row[]> {
    try {
      return (await on.query(toQuery(sql, parameters))).rows as Row[]
    } catch (error) {
      throw toWriteError(error)
    }
  }
  const evictExpired = () => query('DELETE FROM cluster_process WHERE expires < clock_timestamp() AND id <> ?', [holder])
  const leave = async () => void (await query('DELETE FROM cluster_process WHERE id = ?', [holder], heartbeat))
  const take = async (account: number): Promise<boolean> => {
    const sql = `INSERT INTO account_lease (id, holder) SELECT ?, id FROM cluster_process WHERE id = ?
      ON CONFLICT (id) DO UPDATE SET holder = excluded.holder WHERE account_lease.holder IS NULL RETURNING id`
    return (await query(sql, [account, holder])).length > 0
  }

  return {
    leave,
    evictExpired: async () => void (await evictExpired()),
    async join(address) {
      await leave()
      await query(`INSERT INTO cluster_process VALUES (?, ?, ${expiry})`, [holder, address, leaseMs], heartbeat)
    },
    async renew(address) {
      const sql = `UPDATE cluster_process SET address = ?, expires = ${expiry} WHERE id = ? RETURNING id`
      return (await query(sql, [address, leaseMs, holder], heartbeat)).length > 0
    },
    async acquire(account) {
      const sql = `SELECT p.id, p.address, p.expires < clock_timestamp() AS expired
        FROM account_lease l JOIN cluster_process p ON p.id = l.holder WHERE l.id = ?`
      for (let attempt = 0; attempt < 3; attempt++) {
        const [found] = await query<{ id: string; address: string | null; expired: number }>(sql, [account])
        if (found?.id === holder) return 'held'
        if (found && !found.expired) return { address: found.address }
        if (found) await evictExpired()
        if (await take(account)) return 'held'
      }
      return { address: null }
    },
    async acquireNew(least) {
      const sql = `INSERT INTO account_lease (id, holder) SELECT greatest(?, max(id) + 1), ? FROM account_lease
        ON CONFLICT DO NOTHING RETURNING id`
      for (;;) {
        const [row] = await query<{ id: number }>(sql, [least, holder])
        if (row) return row.id
      }
    },
    release: async (account) => void (await query('DELETE FROM account_lease WHERE id = ? AND holder = ?', [account, holder])),
    async exclusively(work) {
      const client = await pool.connect().catch((error: unknown) => Promise.reject(toWriteError(error)))
      try {
        await client
          .query("SET lock_timeout = 0; SELECT pg_advisory_lock(hashtext('vivim.bootstrap'))")
          .catch((error: unknown) => Promise.reject(toWriteError(error)))
        return await work()
      } finally {
        // Closing the connection releases the lock.
        client.release(true)
      }
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([pool.end(), heartbeat.end()])
    },
  }
}
