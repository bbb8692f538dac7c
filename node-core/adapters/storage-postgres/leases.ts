/**
 * Account leases. A process renews one row for all its accounts, and holds them for as long as that row exists. Another
 * process may delete the row once it has expired by the database's clock. The deletion waits for the holder's open
 * transaction, and the fence rejects every later one. On Citus, it is the next holder's claim on the worker that waits.
 */
import { VivimError } from '../../contract/errors.ts'
import { type Leases, WorkerAway } from '../../ports/cluster.ts'
import type { Value } from '../../ports/storage.ts'
import { Workers } from './citus/workers.ts'
import { clientConfig, ignore, toWriteError } from './connection.ts'

export interface LeaseOptions {
  readonly url: string
  readonly holder: string
  readonly leaseMs: number
}

const LOCK_TIMEOUT_MS = 2000
/** Workers do not inherit the lock timeout. */
const STATEMENT_TIMEOUT_MS = 5000
/** The account numbers that are tried before it is assumed that every worker has stopped. */
const MAX_SKIPPED_NUMBERS = 32
const expiry = "clock_timestamp() + ? * interval '1 millisecond'"

export function openLeases({ url, holder, leaseMs }: LeaseOptions): Leases {
  const config = clientConfig(url, { lock_timeout: LOCK_TIMEOUT_MS })
  const workers = new Workers(url)
  const pool = workers.createPool({ ...config, statement_timeout: STATEMENT_TIMEOUT_MS, max: 3 })
  // Renewals must not queue behind other statements.
  const heartbeat = workers.createPool({ ...config, max: 1, query_timeout: Math.max(leaseMs, 5000) })
  async function query<Row>(sql: string, parameters: Value[] = [], on = pool, account?: number): Promise<Row[]> {
    try {
      return await workers.query<Row>(on, sql, parameters, account)
    } catch (error) {
      throw toWriteError(error)
    }
  }
  const evictExpired = () => query('DELETE FROM cluster_process WHERE expires < clock_timestamp() AND id <> ?', [holder])
  const leave = async () => void (await query('DELETE FROM cluster_process WHERE id = ?', [holder], heartbeat))
  const take = async (account: number): Promise<boolean> => {
    const sql = `INSERT INTO account_lease (id, holder) SELECT ?, id FROM cluster_process WHERE id = ? FOR KEY SHARE
      ON CONFLICT (id) DO UPDATE SET holder = excluded.holder WHERE account_lease.holder IS NULL RETURNING id`
    return (await query(sql, [account, holder])).length > 0
  }
  const remove = (account: number) => query('DELETE FROM account_lease WHERE id = ? AND holder = ?', [account, holder])
  const abandon = async (account: number): Promise<void> =>
    void (await query('UPDATE account_lease SET holder = NULL WHERE id = ? AND holder = ?', [account, holder]))

  /** Tells the account's worker who may write. Returns false if the lease is no longer this process's. */
  async function setFence(account: number, writer: string | null): Promise<boolean> {
    if (!workers.distributed) return true
    const draw = "SELECT nextval('fence_claim') AS claim FROM account_lease WHERE id = ? AND holder = ? FOR SHARE"
    const [drawn] = await query<{ claim: number }>(draw, [account, holder])
    const sql = `INSERT INTO account_fence (id, holder, claim) VALUES (?, ?, ?) ON CONFLICT (id)
      DO UPDATE SET holder = excluded.holder, claim = excluded.claim WHERE account_fence.claim < excluded.claim RETURNING id`
    return drawn !== undefined && (await query(sql, [account, writer, drawn.claim], pool, account)).length > 0
  }
  async function reserve(least: number): Promise<number> {
    const sql = `INSERT INTO account_lease (id, holder) SELECT greatest(?, (SELECT max(id) + 1 FROM account_lease)), id
      FROM cluster_process WHERE id = ? FOR KEY SHARE ON CONFLICT DO NOTHING RETURNING id`
    do {
      const [row] = await query<{ id: number }>(sql, [least, holder])
      if (row) return row.id
    } while ((await query('SELECT 1 FROM cluster_process WHERE id = ?', [holder])).length > 0)
    throw new VivimError('unavailable', 'This process has lost its leases.')
  }

  return {
    leave,
    abandon,
    evictExpired: async () => void (await evictExpired()),
    async join(address) {
      await leave()
      const sql = `INSERT INTO cluster_process SELECT ?, ?, ${expiry} WHERE to_regclass('cluster_moved') IS NULL RETURNING id`
      if ((await query(sql, [holder, address, leaseMs], heartbeat)).length === 0)
        throw new VivimError('unavailable', 'This cluster has moved to another database.')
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
        if (found?.id !== holder) {
          if (found && !found.expired) return { address: found.address }
          if (found) await evictExpired()
          if (!(await take(account))) continue
        }
        try {
          if (await setFence(account, holder)) return 'held'
        } catch (error) {
          await abandon(account).catch(ignore)
          throw error
        }
      }
      return { address: null }
    },
    async acquireNew(least) {
      for (let next = least, skipped = 0; ; skipped++) {
        const account = await reserve(next)
        try {
          if (await setFence(account, holder)) return account
        } catch (error) {
          await remove(account)
          // Another number may belong to a worker that runs.
          if (!(error instanceof WorkerAway) || skipped >= MAX_SKIPPED_NUMBERS) throw error
        }
        next = account + 1
      }
    },
    async release(account) {
      await setFence(account, null)
      await remove(account)
    },
    async exclusively(work) {
      const client = await pool.connect().catch((error: unknown) => Promise.reject(toWriteError(error)))
      try {
        await client
          .query("SET lock_timeout = 0; SET statement_timeout = 0; SELECT pg_advisory_lock(hashtext('vivim.bootstrap'))")
          .catch((error: unknown) => Promise.reject(toWriteError(error)))
        return await work()
      } finally {
        // Closing the connection releases the lock.
        client.release(true)
      }
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([pool.end(), heartbeat.end(), workers[Symbol.asyncDispose]()])
    },
  }
}
