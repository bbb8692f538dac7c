/** Runs simulator schedules, and compares the devices afterwards. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { verifyLog } from '../../../node-core/log/verify.ts'
import { sized } from '../soak.ts'
import { dumpRows, dumpShown } from '../store/library-dump.ts'
import type { TestStore } from '../store/store.ts'
import { type SimulatedDevices, simulatedDevices } from './simulated-devices.ts'
import { idsOf, partsIn, runSchedule } from './sync-simulator.ts'
import { rootOf } from './synced-stores.ts'

/** One in this many schedules gets the full check: the displayed content, and every signature and hash. */
const WHOLE = 8
const signal = new AbortController().signal

async function stateOf(store: TestStore, whole: boolean) {
  const { said: _said, items: _items, ...rows } = await dumpRows(store)
  return { root: await rootOf(store), rows, ...(whole ? { shown: await dumpShown(store) } : {}) }
}

/** Throws with the schedule if two nodes differ. */
async function checkSchedule(family: SimulatedDevices, seed: number): Promise<void> {
  const { stores, reports, done, acknowledged } = await runSchedule(family, seed, {
    devices: 2 + (seed % 3),
    steps: 8 + (seed % 11),
  })
  const trace = `SYNC_SEED=${seed} SYNC_SCHEDULES=1\n${done.join('\n')}`
  expect(reports, trace).toEqual(stores.slice(1).map(() => expect.objectContaining({ equal: true, refused: [] })))
  for (const store of stores) {
    const held = new Set([...(await idsOf(store)), ...(await partsIn(store))])
    expect(
      [...acknowledged].filter((id) => !held.has(id)),
      trace,
    ).toEqual([])
  }
  const whole = seed % WHOLE === 0
  const [one, ...others] = stores
  if (!one) return
  const expected = await stateOf(one, whole)
  for (const other of others) expect(await stateOf(other, whole), trace).toEqual(expected)
  if (!whole) return
  // A restored device may have been the only one with the tombstone for events that it had sent without their parts.
  const forgot = done.some((step) => step.endsWith('is put back to its copy'))
  for (const store of stores) {
    const { problems } = await verifyLog(store.reader, store.account, store.keys.sealer, signal)
    expect(
      problems.filter(({ detail }) => !(forgot && detail.startsWith('A part is missing'))),
      trace,
    ).toEqual([])
  }
}

/**
 * Runs the schedules with even or odd seeds. `SYNC_SCHEDULES` is their number in both halves, and `SYNC_SEED` is the
 * first seed.
 */
export function schedulesTest(half: 0 | 1): void {
  const schedules = Number(process.env['SYNC_SCHEDULES'] ?? sized(48, 10_000))
  const first = Number(process.env['SYNC_SEED'] ?? 1)
  const seeds = Array.from({ length: schedules }, (_, n) => first + n).filter((seed) => seed % 2 === half)
  const block = 250
  describe.skipIf(seeds.length === 0)(
    `${seeds.length} random sequences of writes and syncs from seed ${seeds[0] ?? first}`,
    () => {
      let family: SimulatedDevices
      beforeAll(async () => {
        family = await simulatedDevices(4)
      })
      afterAll(async () => {
        await family[Symbol.asyncDispose]()
      })
      it.each(Array.from({ length: Math.ceil(seeds.length / block) }, (_, n) => n))(
        'leave all devices with the same data and lose no acknowledged write (batch %i)',
        async (n) => {
          for (const seed of seeds.slice(n * block, (n + 1) * block)) await checkSchedule(family, seed)
        },
        600_000,
      )
    },
  )
}
