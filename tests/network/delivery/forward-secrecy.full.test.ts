/** Period keys, on simulated time and mail relays. `simulator/run.ts FIRST COUNT secrecy` runs more schedules. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { readLogSnapshot, readMissingEvents } from '../../../node-core/account/sync/index.ts'
import { parseCard } from '../../../node-core/network/delivery/wire/card.ts'
import { sized, testSeed } from '../../kit/soak.ts'
import { DAY, HOUR } from '../simulator/chance.ts'
import { type PreparedComputers, prepareComputers, startComputerWorld, textsOn } from '../simulator/computer-world.ts'
import type { Machine } from '../simulator/machine.ts'
import { deviceOf, nodeOf } from '../simulator/own-computers.ts'
import { runSecrecySchedule } from '../simulator/secrecy-schedule.ts'
import { createThief, keysInBackup, keysOnDisk } from '../simulator/thief.ts'

vi.setConfig({ testTimeout: 300_000, hookTimeout: 120_000 })
let prepared: PreparedComputers
beforeAll(async () => {
  prepared = await prepareComputers()
})
afterAll(() => prepared[Symbol.dispose]())

function start() {
  const world = startComputerWorld(prepared.images)
  const [desktop, laptop, bo, cy] = world.machines as [Machine, Machine, Machine, Machine]
  const thief = createThief(world.relays.submitted)
  /** The thief gets the machine's lasting keys at each visit. */
  const visit = <T>(machine: Machine, work?: () => Promise<T>): Promise<T> =>
    world.visit(machine, async () => {
      const result = await work?.()
      await world.wait(11_000)
      await thief.takeLastingKeys(machine)
      return result as T
    })
  return { ...world, desktop, laptop, bo, cy, thief, visit }
}
const shareWith = async (from: Machine, to: Machine, comment: string): Promise<string> =>
  (await from.call('shares.create', { comment, policy: { people: [to.did] } })).id
const problemsOn = async ({ call }: Machine) => (await call('problems.list', {})).items

/** Seed 3 has an absence of 200 days. Seed 5 found keys that waited for a confirmed clock, and 58 a post lost after a restore. */
it.each([3, 5, 58, ...Array.from({ length: sized(0, 50) }, (_, n) => 100 + testSeed + n)])(
  'opens no recorded mail with a backup, and none older than 62 days with a disk (DELIVERY_SEED=%i)',
  async (seed) => void (await runSecrecySchedule(prepared, seed)),
)

it('lets a thief with a disk open recent mail, and the same mail no longer after 62 days', async () => {
  await using world = start()
  const { desktop, laptop, bo, cy, thief, visit } = world
  for (const machine of [cy, laptop, desktop]) await visit(machine)
  await visit(bo, () => shareWith(bo, desktop, 'Recorded'))
  await visit(desktop)
  const opened = (machine: Machine) => visit(machine, async () => await thief.open(await keysOnDisk(machine)))
  expect(new Set((await opened(laptop)).map(({ kind }) => kind))).toEqual(new Set(['envelope', 'update']))
  const recordedUntil = Math.max(...thief.recorded.map(({ time }) => time))

  const sealed = await visit(laptop, () =>
    nodeOf(laptop).context.reader.all<{ sealed: Uint8Array }>('SELECT sealed FROM period_key ORDER BY expires LIMIT 2'),
  )
  await world.wait(62 * DAY)
  await visit(laptop, async () => {
    await world.wait(11_000)
    expect((await thief.open(await keysOnDisk(laptop))).filter(({ time }) => time <= recordedUntil)).toEqual([])
    // The files of the running node, with its free pages and its write-ahead log.
    const { directory } = laptop.image()
    const files = readdirSync(directory).filter((name) => name.startsWith('store.db'))
    const bytes = Buffer.concat(files.map((name) => readFileSync(join(directory, name))))
    expect(sealed.map((row) => bytes.includes(Buffer.from(row.sealed)))).toEqual([false, false])
  })
})

it('puts no private period key in a backup or in the log', async () => {
  await using world = start()
  const { desktop } = world
  await world.start(desktop)
  const keys = await keysOnDisk(desktop)
  expect(keys).toHaveLength(14)
  expect(keysInBackup((await desktop.backUp()).directory, desktop)).toEqual([])
  const { reader, keysOf, accountOf } = nodeOf(desktop).context
  const { id } = accountOf(desktop.did)
  const { events } = await readMissingEvents(reader, { id, sealer: keysOf(id).sealer }, await readLogSnapshot(reader, id), {}, 0)
  const log = Buffer.concat(events.flatMap(({ chunks }) => chunks.flatMap((chunk) => chunk ?? [])))
  const { periods } = await nodeOf(desktop).delivery.card(desktop.did)
  expect(log.includes(Buffer.from(periods?.keys ?? 'none'))).toBe(true)
  expect(keys.filter((key) => log.includes(Buffer.from(key)))).toEqual([])
})

it('reads the waiting mail on a new home node, although its sender stays away', async () => {
  await using world = start()
  const { desktop, laptop, bo, visit } = world
  await visit(bo, () => shareWith(bo, desktop, 'Before the switch'))
  await visit(laptop, () => laptop.call('delivery.set-home', {}))
  expect(await visit(laptop, () => textsOn(laptop))).toContain('Before the switch')
})

it('gets a friend’s post on a computer that missed a switch and the new keys, although the other computer stays away', async () => {
  await using world = start()
  const { desktop, laptop, bo, visit } = world
  await world.wait(100 * DAY)
  await visit(laptop, () => laptop.call('delivery.set-home', {}))
  await visit(bo)
  await world.wait(120 * DAY)
  await visit(bo, () => shareWith(bo, desktop, 'For the laptop’s keys'))
  expect(await visit(desktop, () => textsOn(desktop))).toEqual([])
  await visit(bo)
  expect(await visit(desktop, () => textsOn(desktop))).toEqual(['For the laptop’s keys'])
})

/** Bo restores a backup while Ada's post waits in his mailbox. The backup lacks the period key that opens the post. */
async function restoreBoWithMailWaiting({ desktop, bo, visit, wait }: ReturnType<typeof start>): Promise<void> {
  const { phrase, backup } = await visit(bo, async () => ({
    ...(await bo.call('account.phrase', {})),
    backup: await bo.backUp(),
  }))
  await visit(desktop, () => shareWith(desktop, bo, 'While restoring'))
  await wait(HOUR)
  await bo.restore(backup, phrase)
  await visit(bo)
}

it('names the sender of mail that a restored node cannot read, until that sender has sent it again', async () => {
  await using world = start()
  const { desktop, bo, visit } = world
  await restoreBoWithMailWaiting(world)
  await visit(bo, async () => {
    expect(await textsOn(bo)).toEqual([])
    expect((await bo.call('reconcile.status', {})).awaited).toMatchObject([{ id: desktop.did }])
    expect(await problemsOn(bo)).toContainEqual(expect.objectContaining({ kind: 'mail-awaited', subject: 'ada' }))
  })
  await visit(desktop)
  await visit(bo, async () => {
    expect([await textsOn(bo), (await bo.call('reconcile.status', {})).awaited]).toEqual([['While restoring'], []])
    expect((await problemsOn(bo)).map(({ kind }) => kind)).not.toContain('mail-awaited')
  })
})

it('stops naming a sender who stays away once the mail is 30 days old', async () => {
  await using world = start()
  const { bo, visit } = world
  await restoreBoWithMailWaiting(world)
  const awaited = () => visit(bo, async () => (await bo.call('reconcile.status', {})).awaited)
  expect(await awaited()).toHaveLength(1)
  await world.wait(31 * DAY)
  expect(await awaited()).toEqual([])
})

it('reconnects a computer that was restored from a backup whose keys have all run out', async () => {
  await using world = start()
  const { desktop, laptop, bo, cy, thief, visit } = world
  for (const machine of [bo, cy]) await visit(machine)
  const backup = await visit(laptop, () => laptop.backUp())
  await world.wait(230 * DAY)
  await visit(desktop, () => shareWith(desktop, bo, 'From the desktop'))
  await laptop.restore(backup, prepared.phrases[0] ?? '')
  await visit(laptop, () => shareWith(laptop, bo, 'From the laptop'))
  for (const machine of [desktop, laptop, desktop]) await visit(machine)
  for (const machine of [laptop, desktop])
    expect(await visit(machine, () => textsOn(machine))).toEqual(['From the desktop', 'From the laptop'])
  expect((await thief.open([])).filter(({ kind, hasContent }) => kind === 'update' && hasContent)).toEqual([])
})

it('names a recipient in a share’s details only if half a year of silence made it use the lasting key', async () => {
  await using world = start()
  const { desktop, bo, visit } = world
  const exposedAfter = async (days: number) => {
    await world.wait(days * DAY)
    const share = await visit(desktop, () => shareWith(desktop, bo, `After ${days} days`))
    return (await visit(desktop, () => desktop.call('shares.get', { share }))).delivery?.lastingKey
  }
  expect(await exposedAfter(175)).toBeUndefined()
  expect(await exposedAfter(40)).toMatchObject([{ id: bo.did }])
  expect(await visit(bo, () => textsOn(bo))).toContain('After 40 days')
})

it('does not use the lasting key because its clock is a year ahead', async () => {
  await using world = start()
  const { desktop, laptop, bo, cy, thief, visit } = world
  for (const machine of [laptop, bo, cy, desktop]) await visit(machine)
  desktop.skew = 365 * DAY
  await visit(desktop, () => shareWith(desktop, bo, 'Under a wrong clock'))
  expect((await thief.open([])).filter(({ hasContent }) => hasContent)).toEqual([])
})

it('gives friends keys that a revoked computer never had', async () => {
  await using world = start()
  const { desktop, laptop, bo, cy, thief, visit } = world
  await visit(cy)
  const [device, stolen] = await visit(laptop, async () => [deviceOf(laptop), await keysOnDisk(laptop)] as const)
  await visit(desktop, () => desktop.call('devices.revoke', { device }))
  await visit(bo)
  const before = (await thief.open(stolen)).length
  await visit(bo, () => shareWith(bo, desktop, 'After the revocation'))
  expect(await thief.open(stolen)).toHaveLength(before)
  expect(await visit(desktop, () => textsOn(desktop))).toContain('After the revocation')
})

it('puts the home node’s keys on the cards that another computer signs', async () => {
  await using world = start()
  const { desktop, laptop } = world
  await world.start(desktop, laptop)
  const [home, other] = await Promise.all([desktop, laptop].map((one) => nodeOf(one).delivery.card(one.did)))
  expect(home?.periods?.keys).toHaveLength(7 * 32)
  expect(parseCard(other?.bytes ?? new Uint8Array()).periods).toEqual(home?.periods)
})
