/** A few seeds of `simulator/life-schedule.ts`. `simulator/run.ts FIRST COUNT life` runs more. */
import { afterAll, beforeAll, it } from 'vitest'
import { sized } from '../../kit/soak.ts'
import { runLifeSchedule } from '../simulator/life-schedule.ts'
import { type PreparedLife, prepareLife } from '../simulator/life-world.ts'

let prepared: PreparedLife
beforeAll(async () => {
  prepared = await prepareLife()
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

/** A new root key, a stolen laptop, conflicting changes and a roll-back. */
const USUAL = [1, 3, 5, 6]
/** These found faults: events with a wrong date that blocked mail, receipts that never counted, and a false “needs update”. */
const REGRESSIONS = [8, 13, 59]
it.each([...USUAL, ...REGRESSIONS, ...Array.from({ length: sized(0, 55) }, (_, n) => 100 + n)])(
  'loses nothing and opens nothing in one account’s life (DELIVERY_SEED=%i)',
  async (seed) => void (await runLifeSchedule(prepared, seed)),
  300_000,
)
