/** Ada's server and her laptop, which reach each other and her friends only by mail. Time is simulated. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { parseCard } from '../../../node-core/network/delivery/wire/card.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { sized, testSeed } from '../../kit/soak.ts'
import { type PreparedComputers, prepareComputers, startComputerWorld } from '../simulator/computer-world.ts'
import type { Machine } from '../simulator/machine.ts'
import { runPreferredSchedule } from '../simulator/preferred-schedule.ts'

let prepared: PreparedComputers
beforeAll(async () => {
  prepared = await prepareComputers()
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

async function setUp() {
  const world = startComputerWorld(prepared.images)
  const [server, laptop, bo] = world.machines as [Machine, Machine, Machine]
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(({ errors }) => errors)).toEqual([])
  })
  await world.visit(server, () => server.call('computers.prefer', {}))
  return { ...world, server, laptop, bo, use: ({ call }: Machine) => call('delivery.set-home', {}).then(() => world.wait(1000)) }
}
const isHome = async ({ call }: Machine) => (await call('delivery.status', {})).home.here
const problemsOf = async ({ call }: Machine) => (await call('problems.list', {})).items.map(({ kind }) => kind)

it('waits before the fourth return of a day, also after a restart', async () => {
  const { server, laptop, start, use, wait } = await setUp()
  await start(server, laptop)
  const returned: boolean[] = []
  for (let turn = 0; turn < 4; turn++) returned.push(await use(laptop).then(() => isHome(server)))
  expect(returned).toEqual([true, true, true, false])
  await server.stop()
  await start(server)
  for (const machine of [server, laptop]) expect(await problemsOf(machine)).toContain('home-replaced')
  await wait(300_000)
  expect([await isHome(server), await isHome(laptop)]).toEqual([true, false])
  expect(await problemsOf(laptop)).not.toContain('home-replaced')
})

it('leaves the role with the laptop once the preference is cleared there', async () => {
  const { server, laptop, visit, use, wait } = await setUp()
  await visit(laptop, () => use(laptop).then(() => laptop.call('computers.prefer', { device: null })))
  await visit(server, async () => {
    await wait(60_000)
    expect(await server.call('computers.home', {})).toMatchObject({ name: 'laptop', preferred: null })
  })
})

it('does not stand in for a server that has stopped and started again', async () => {
  const { server, laptop, start, quit, wait } = await setUp()
  await start(server, laptop)
  await laptop.call('computers.remember', { remembered: true })
  await wait(1000)
  for (const machine of [laptop, server]) await quit(machine)
  await start(server)
  const term = async () => parseCard((await nodeOf(server).delivery.card(server.did)).bytes).term
  const before = await term()
  await start(laptop)
  await wait(60_000)
  expect(await term()).toBe(before)
})

it('does not take the role back while an update with a revocation is known to be lost', async () => {
  const { server, laptop, relays, visit, start, use, wait } = await setUp()
  const { id: share } = await visit(server, () => server.call('shares.create', { comment: 'Hi', policy: { link: true } }))
  await visit(laptop, async () => {
    await use(laptop)
    const kept = relays.stored()
    await laptop.call('shares.revoke', { share })
    // Later updates would repeat a small one.
    for (let n = 0; n < 20; n++) await laptop.call('shares.create', { comment: 'x'.repeat(4000), policy: { link: true } })
    await wait(1000)
    relays.lose((mail) => !kept.includes(mail))
    await laptop.call('circles.create', { name: 'Later' })
  })
  await wait(600_000)
  await start(server)
  await wait(60_000)
  const seen = async () => [await isHome(server), (await server.call('shares.get', { share })).state]
  expect(await seen()).toEqual([false, 'active'])
  await visit(laptop)
  expect(await seen()).toEqual([true, 'revoked'])
})

it('keeps the role and the laptop’s notifications when the root key gives the server a new device key', async () => {
  const { server: laptop, bo, addComputer, start, wait } = await setUp()
  await start(laptop, bo)
  const server = await addComputer(laptop, 'server', ['read', 'write', 'share', 'publish'])
  await start(server)
  const before = await server.call('computers.prefer', {})
  await wait(30_000)
  await server.call('account.set-root', { cold: false, phrase: prepared.phrases[0] ?? '' })
  await wait(30_000)
  const after = await laptop.call('computers.home', {})
  expect(after).toMatchObject({ name: 'server', preferred: { name: 'server' } })
  expect(after.preferred?.id).not.toBe(before.preferred?.id)
  await bo.call('shares.create', { comment: 'For Ada', policy: { people: [laptop.did] } })
  await wait(30_000)
  const [newest] = (await server.call('notifications.list', {})).items
  expect(newest).toBeDefined()
  expect((await laptop.call('notifications.list', {})).items[0]).toEqual(newest)
})

it('shows no public page on the laptop while the server’s address serves only links', async () => {
  const { server, laptop, start, wait } = await setUp()
  await start(server, laptop)
  const { id: share } = await laptop.call('shares.create', { comment: 'Hi', policy: { public: true } })
  const pages: unknown[] = []
  for (const withProfile of [false, true]) {
    server.node?.delivery.setPublicUrl('https://ada.example', { withProfile })
    await wait(1000)
    pages.push((await laptop.call('shares.get', { share })).url)
  }
  expect(pages).toEqual([null, expect.stringContaining('https://ada.example/')])
})

const first = Number(process.env['DELIVERY_SEED'] ?? testSeed)
it.each(Array.from({ length: Number(process.env['DELIVERY_SCHEDULES'] ?? sized(1, 100)) }, (_, n) => first + n))(
  'loses and doubles nothing in six switches while a friend is offline (DELIVERY_SEED=%i)',
  async (seed) => void (await runPreferredSchedule(prepared, seed)),
)
