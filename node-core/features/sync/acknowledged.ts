/**
 * When each device last held everything, by what it said when it asked: in memory, and in the store from time to time. It may
 * lag behind the truth, never run ahead of it.
 */
import type { Did } from '../../contract/ids.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Query, Reader } from '../../ports/storage.ts'

export const acknowledgedMigration = `
CREATE TABLE acknowledged (
  account INTEGER NOT NULL,
  device TEXT NOT NULL,
  synced INTEGER NOT NULL,
  PRIMARY KEY (account, device)
) STRICT, WITHOUT ROWID;
`
/** Milliseconds between two writes for one device: a device that follows live acknowledges with each event. */
const EVERY = 60_000

interface Known {
  synced: number
  /** When it was last written; undefined while it was not. */
  written: number | undefined
  dirty: boolean
}
export interface AcknowledgedDeps {
  reader: Reader
  clock: Clock
  write(queries: readonly Query[]): Promise<void>
}
export type Acknowledged = ReturnType<typeof createAcknowledged>

export function createAcknowledged({ reader, clock, write }: AcknowledgedDeps) {
  const accounts = new Map<number, Promise<Map<Did, Known>>>()
  const writing = new Set<Promise<void>>()
  const read = async (account: number): Promise<Map<Did, Known>> => {
    const rows = await reader.all<{ device: Did; synced: number }>('SELECT device, synced FROM acknowledged WHERE account = ?', [
      account,
    ])
    return new Map(rows.map(({ device, synced }) => [device, { synced, written: undefined, dirty: false }]))
  }
  const of = (account: number): Promise<Map<Did, Known>> => {
    const known = accounts.get(account) ?? read(account)
    accounts.set(account, known)
    known.catch(() => accounts.delete(account))
    return known
  }
  const put = (account: number, device: Did, known: Known): Query => {
    known.written = clock.now()
    known.dirty = false
    return {
      sql: `INSERT INTO acknowledged (account, device, synced) VALUES (?, ?, ?)
        ON CONFLICT (account, device) DO UPDATE SET synced = excluded.synced`,
      parameters: [account, device, known.synced],
    }
  }
  return {
    /** Notes that a device holds all that this node does. Errors: the store's, but for its writing. */
    async note(account: number, device: Did): Promise<void> {
      const devices = await of(account)
      const known = devices.get(device) ?? { synced: 0, written: undefined, dirty: false }
      devices.set(device, known)
      known.synced = clock.now()
      known.dirty = true
      if (known.written !== undefined && clock.now() - known.written < EVERY) return
      // nobody waits for it, and nothing depends on it: where the disk is full it is written the next time
      const written = write([put(account, device, known)]).catch(() => {
        known.dirty = true
      })
      writing.add(written)
      written.finally(() => writing.delete(written))
    },
    /** When each device last held everything; milliseconds since 1970. */
    async synced(account: number): Promise<ReadonlyMap<Did, number>> {
      return new Map([...(await of(account))].map(([device, { synced }]) => [device, synced]))
    },
    /** Writes what is not written yet. */
    async close(): Promise<void> {
      await Promise.all(writing)
      const queries: Query[] = []
      for (const [account, devices] of accounts)
        for (const [device, known] of await devices) if (known.dirty) queries.push(put(account, device, known))
      if (queries.length > 0) await write(queries)
    },
  }
}
