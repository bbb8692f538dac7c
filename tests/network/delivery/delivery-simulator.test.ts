import { afterAll, beforeAll, it } from 'vitest'
import { sampled, sized, testSeed } from '../../kit/soak.ts'
import { runChatSchedule } from '../simulator/chat-schedule.ts'
import { prepareNewcomer, runRhythmSchedule } from '../simulator/rhythm-schedule.ts'
import { runSchedule } from '../simulator/schedule.ts'
import { runVisitSchedule } from '../simulator/visit-schedule.ts'
import { type Prepared, prepare, prepareApart, prepareChats } from '../simulator/world.ts'

const schedules = Number(process.env['DELIVERY_SCHEDULES'] ?? sized(1, 1000))
const first = Number(process.env['DELIVERY_SEED'] ?? testSeed)
/** These found faults: a lost removal, two lost ledger entries, a restore under a wrong clock, and a lost revocation. */
const REGRESSIONS = sampled([48, 1063, 1444, 2054, 9613], 2)
/** A member who was restored from before joining a group whose owner has not written. */
const CHAT_REGRESSIONS = [22]
/** Holds that ended too late or too early, messages under outdated keys, and a parked post that expired early. */
const VISIT_REGRESSIONS = [109, 230, 1611, 1135, 1321, 2095, 3179]
/** A post that was encrypted to a restored friend's lost key, just before their new card was read. */
const KEY_REGRESSIONS = [62]
/** A post that was parked without its key, and expired before its reader's next visit. */
const RHYTHM_REGRESSIONS = [203]
let prepared: Prepared
let chats: Prepared
let apart: Prepared

beforeAll(async () => {
  prepared = await prepare()
  chats = await prepareChats()
  apart = await prepareApart()
}, 120_000)
afterAll(() => {
  for (const one of [prepared, chats, apart]) one[Symbol.dispose]()
})

it.each([...Array.from({ length: 2 * schedules }, (_, n) => first + n), ...VISIT_REGRESSIONS, ...KEY_REGRESSIONS])(
  'gives people who are never online together exactly their posts and messages within the allowed rounds (DELIVERY_SEED=%i)',
  async (seed) => void (await runVisitSchedule(apart, seed)),
)

it.each([...Array.from({ length: schedules }, (_, n) => first + n), ...REGRESSIONS])(
  'ends a random network simulation with nodes in agreement, no leak to outsiders and no revocation undone (DELIVERY_SEED=%i)',
  async (seed) => void (await runSchedule(prepared, seed)),
)

it.each([...Array.from({ length: schedules }, (_, n) => first + n), ...CHAT_REGRESSIONS])(
  'shows no false state during a random chat simulation, and ends with every message delivered (DELIVERY_SEED=%i)',
  async (seed) => void (await runChatSchedule(chats, seed)),
)

it.each([...Array.from({ length: schedules }, (_, n) => first + n), ...RHYTHM_REGRESSIONS])(
  'gives people with rhythms from hours to 60 days what the visits allow, and a removed member nothing (DELIVERY_SEED=%i)',
  async (seed) => void (await runRhythmSchedule(apart, seed)),
)

it(
  'sends a removed member no anonymous post after the owner restores a backup from before the removal',
  async () => {
    using anonymous = await prepareApart({ anonymous: true })
    // Seed 4 finds that leak in release 0.4.0. In 20, the owner is away when 30 days have passed since the restore.
    // In 25, a member reads several commits at once while a message waits for keys.
    // In 73, a returned roster adds a member. In 74, the owner cannot open the request for a lost chat message.
    for (const seed of [4, 20, 25, 73, 74, ...Array.from({ length: Math.floor(schedules / 10) }, (_, n) => first + n)])
      await runVisitSchedule(anonymous, seed)
  },
  sized(240_000, 3_600_000),
)

it('makes an invited friend a member on their first return, after 60 days', async () => {
  using withNewcomer = await prepareNewcomer()
  await runRhythmSchedule(withNewcomer, 35)
}, 480_000)
