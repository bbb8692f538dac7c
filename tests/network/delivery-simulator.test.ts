import { it } from 'vitest'
import { sized, testSeed } from '../kit/soak.ts'
import { createWorld, runSchedule } from '../kit/social/delivery-simulator.ts'

/** A world's nodes are reused, because starting them costs as much as a schedule. */
const SCHEDULES_PER_WORLD = 4
const schedules = Number(process.env['DELIVERY_SCHEDULES'] ?? sized(2, 200))
const first = Number(process.env['DELIVERY_SEED'] ?? testSeed)
const worlds = Array.from({ length: Math.ceil(schedules / SCHEDULES_PER_WORLD) }, (_, n) => first + n * SCHEDULES_PER_WORLD)

it.each(worlds)(
  'converges, keeps outsiders out and undoes no revocation, from DELIVERY_SEED=%i',
  { timeout: 240_000 },
  async (seed) => {
    await using world = await createWorld()
    for (let next = seed; next < Math.min(seed + SCHEDULES_PER_WORLD, first + schedules); next++) await runSchedule(world, next)
  },
)
