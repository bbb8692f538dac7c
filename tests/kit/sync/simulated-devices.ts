/**
 * Devices of one account, created once for many schedules because keys are expensive. Each schedule resets their stores to
 * the initial state, and drops everything held in memory.
 */
import { MemoryBlobs } from '../../../node-core/adapters/blobs-memory/blobs.ts'
import type { Storage, Value } from '../../../node-core/ports/storage.ts'
import { type FakeClock, fakeClock, seededRandom } from '../clock.ts'
import { type TestStore, testStore } from '../store/store.ts'

/** The start time of every schedule. */
export const beginning = Date.UTC(2026, 10, 1)
const message = { id: 'm0', parent: null, role: 'user' as const, parts: [{ type: 'text' as const, text: 'message0' }] }
/** Conversations that all devices start with, so that later changes to them often conflict. */
export const keys = [0, 1, 2]

interface Member {
  storage: Storage
  keychain: TestStore['keychain']
  restore(): Promise<void>
}
export interface Device {
  store: TestStore
  clock: FakeClock
  blobs: MemoryBlobs
  imports: Uint8Array[]
  /** Takes a snapshot, and returns a function that restores it. */
  copy(): Promise<() => Promise<void>>
}

export async function simulatedDevices(size: number) {
  const first = await testStore({ seed: 'family', clock: fakeClock(beginning) })
  await first.import(
    keys.map((key) => ({
      source: 'chatgpt' as const,
      key: `c${key}`,
      title: `c${key}`,
      updated: beginning - 1e9,
      messages: [message],
    })),
  )
  const members: Member[] = []
  const all = [first]
  for (let n = 1; n < size; n++) all.push(await testStore({ replicaOf: first, seed: `family/${n}`, clock: fakeClock(beginning) }))
  for (const { storage, keychain } of all) members.push({ storage, keychain, restore: await snapshot(storage) })
  return {
    /** The first `count` devices in their initial state. `skew` is each one's clock error. */
    async begin(seed: number, count: number, skew: () => number): Promise<Device[]> {
      const devices: Device[] = []
      for (const [n, member] of members.slice(0, count).entries()) {
        await member.restore()
        const clock = fakeClock(beginning + (n === 0 ? 0 : skew()))
        const blobs = new MemoryBlobs(() => clock.now())
        const random = seededRandom(`${seed}/${n}`)
        const store = await testStore({ ...member, blobs, clock, random })
        devices.push({ store, clock, blobs, imports: [], copy: () => snapshot(member.storage) })
      }
      return devices
    },
    /** Reopens the same store, dropping everything held in memory. */
    restarted: ({ store: { storage, keychain, random }, blobs, clock }: Device): Promise<TestStore> =>
      testStore({ storage, keychain, blobs, clock, random }),
    async [Symbol.asyncDispose]() {
      for (const { storage } of members) await storage[Symbol.asyncDispose]()
    },
  }
}
export type SimulatedDevices = Awaited<ReturnType<typeof simulatedDevices>>

/** Returns a function that restores the store's current state. */
async function snapshot(storage: Storage): Promise<() => Promise<void>> {
  const tables = await storage.all<{ name: string }>(
    "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite_%' ORDER BY name",
  )
  const held: { name: string; insert: string; rows: Value[][] }[] = []
  for (const { name } of tables) {
    const columns = (await storage.all<{ name: string }>('SELECT name FROM pragma_table_info(?)', [name])).map((one) => one.name)
    const rows = await storage.all<Record<string, Value>>(`SELECT ${columns.join(', ')} FROM ${name}`)
    const insert = `INSERT INTO ${name} (${columns.join(', ')}) VALUES (${columns.map(() => '?').join(', ')})`
    held.push({ name, insert, rows: rows.map((row) => columns.map((column) => row[column] as Value)) })
  }
  return () =>
    storage.transaction(async (tx) => {
      for (const { name } of held) await tx.run(`DELETE FROM ${name}`)
      for (const { insert, rows } of held) for (const row of rows) await tx.run(insert, row)
    })
}
