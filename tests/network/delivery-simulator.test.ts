import { afterAll, beforeAll, it } from 'vitest'
import { sized, testSeed } from '../kit/soak.ts'
import { runSchedule } from './simulator/schedule.ts'
import { type Prepared, prepare } from './simulator/world.ts'

const schedules = Number(process.env['DELIVERY_SCHEDULES'] ?? sized(12, 10_000))
const first = Number(process.env['DELIVERY_SEED'] ?? testSeed)
/** These found faults: a lost removal, two lost ledger entries, a restore under a wrong clock, and a lost revocation. */
const REGRESSIONS = [48, 1063, 1444, 2054, 9613]
let prepared: Prepared

beforeAll(async () => {
  prepared = await prepare()
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

it.each([...Array.from({ length: schedules }, (_, n) => first + n), ...REGRESSIONS])(
  'ends a random network simulation with nodes in agreement, no leak to outsiders and no revocation undone (DELIVERY_SEED=%i)',
  async (seed) => void (await runSchedule(prepared, seed)),
)
