/** Sends the reads of a public request to a replica, but only while the replica is known to be up to date. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Reader } from '../../ports/storage.ts'

export interface ReplicaReader extends Reader {
  /**
   * Checks that the replica has replayed everything that the primary has committed, then runs `work` with its reads on the
   * replica for as long as `isCurrent` returns true. A revoked post is therefore never served from a lagging replica.
   */
  preferReplica(isCurrent: () => boolean, work: () => void): Promise<void>
}

/** After a failure, the replica is left alone for this long. */
const PAUSE_MS = 5000

export function withReplica(primary: Reader, replica: Reader, onRead: () => void): ReplicaReader {
  const scope = new AsyncLocalStorage<() => boolean>()
  let pausedUntil = 0
  const pause = (): undefined => {
    pausedUntil = performance.now() + PAUSE_MS
  }

  async function hasCaughtUp(): Promise<boolean> {
    if (performance.now() < pausedUntil) return false
    const { lsn = '' } = (await primary.get<{ lsn: string }>('SELECT pg_current_wal_flush_lsn()::text AS lsn')) ?? {}
    const sql = 'SELECT 1 WHERE pg_is_in_recovery() AND pg_last_wal_replay_lsn() >= ?::pg_lsn'
    return (await replica.get(sql, [lsn]).catch(pause)) !== undefined
  }

  const all: Reader['all'] = async <Row>(...query: Parameters<Reader['all']>) => {
    const isCurrent = scope.getStore()
    const rows = isCurrent?.() ? await replica.all<Row>(...query).catch(pause) : undefined
    if (!rows || !isCurrent?.()) return await primary.all<Row>(...query)
    onRead()
    return rows
  }
  return {
    all,
    get: async <Row>(...query: Parameters<Reader['get']>) => (await all<Row>(...query))[0],
    iterate: (sql, parameters) => primary.iterate(sql, parameters),
    async preferReplica(isCurrent, work) {
      if (await hasCaughtUp().catch(() => false)) scope.run(isCurrent, work)
      else work()
    },
  }
}
