/**
 * Tracks when each device was last fully synced, whichever node dialed. Kept in memory and saved periodically, so a value may be
 * too old but never too new.
 */

import type { Did } from '../../contract/ids.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { defineMigration } from '../../util/define-migration.ts'

export const acknowledgedMigration = defineMigration(
  `
CREATE TABLE acknowledged (
  account INTEGER NOT NULL,
  device TEXT NOT NULL,
  synced INTEGER NOT NULL,
  PRIMARY KEY (account, device)
) STRICT, WITHOUT ROWID;
`,
  { acknowledged: 'kept' },
)
/** Minimum milliseconds between writes per device, since live devices acknowledge every event. */
const SAVE_INTERVAL_MS = 60_000

interface AckEntry {
  synced: number
  /** When this entry was last saved, if at all. */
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
  const accounts = new Map<number, Promise<Map<Did, AckEntry>>>()
  const writing = new Set<Promise<void>>()
  const read = async (account: number): Promise<Map<Did, AckEntry>> => {
    const rows = await reader.all<{ device: Did; synced: number }>('SELECT device, synced FROM acknowledged WHERE account = ?', [
      account,
    ])
    return new Map(rows.map(({ device, synced }) => [device, { synced, written: undefined, dirty: false }]))
  }
  const of = (account: number): Promise<Map<Did, AckEntry>> => {
    const known = accounts.getOrInsertComputed(account, () => read(account))
    known.catch(() => accounts.delete(account))
    return known
  }
  const put = (account: number, device: Did, known: AckEntry): Query => {
    known.written = clock.now()
    known.dirty = false
    return {
      sql: `INSERT INTO acknowledged (account, device, synced) VALUES (?, ?, ?)
        ON CONFLICT (account, device) DO UPDATE SET synced = excluded.synced`,
      parameters: [account, device, known.synced],
    }
  }
  return {
    /** Records that a device is fully synced. Throws read errors but not write errors. */
    async note(account: number, device: Did): Promise<void> {
      const devices = await of(account)
      const known = devices.getOrInsert(device, { synced: 0, written: undefined, dirty: false })
      known.synced = clock.now()
      known.dirty = true
      if (known.written !== undefined && clock.now() - known.written < SAVE_INTERVAL_MS) return
      // Best effort: a failed write is retried later.
      const written = write([put(account, device, known)]).catch(() => {
        known.dirty = true
      })
      writing.add(written)
      written.finally(() => writing.delete(written))
    },
    /** When each device was last fully synced, in Unix milliseconds. */
    async synced(account: number): Promise<ReadonlyMap<Did, number>> {
      return new Map([...(await of(account))].map(([device, { synced }]) => [device, synced]))
    },
    /** Flushes and drops the entries of an account that is closing. */
    async forget(account: number): Promise<void> {
      const devices = accounts.get(account)
      accounts.delete(account)
      const dirty = [...((await devices) ?? [])].filter(([, known]) => known.dirty)
      if (dirty.length > 0) await write(dirty.map(([device, known]) => put(account, device, known)))
    },
    /** Flushes unsaved entries. */
    async close(): Promise<void> {
      await Promise.all(writing)
      const queries: Query[] = []
      for (const [account, devices] of accounts)
        for (const [device, known] of await devices) if (known.dirty) queries.push(put(account, device, known))
      if (queries.length > 0) await write(queries)
    },
  }
}
