/** A share to a circle that is made while the node still reads its mail. */
import { setImmediate } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { HOUR, MINUTE } from '../../../node-core/contract/durations.ts'
import { outboxMessages } from '../../../node-core/network/delivery/outbound/outbox-records.ts'
import { fromCbor } from '../../../node-core/network/delivery/wire/encoding.ts'
import { circles } from '../../../node-core/social/circles/store.ts'
import { postFetch, postGroup } from '../../../node-core/social/sharing/rules/messages.ts'
import { feedIds } from '../../kit/social/feed.ts'
import { makeFriends, startComputerWorld } from '../../network/simulator/computer-world.ts'
import type { Machine } from '../../network/simulator/machine.ts'
import { startTrio } from '../../network/simulator/world.ts'

/** Gives the node a mailbox whose reading takes until the returned function is called. */
function addSlowMailbox(node: Machine['node']) {
  const { promise, resolve } = Promise.withResolvers<boolean>()
  node?.delivery.addTransport({ name: 'slow mailbox', reaches: () => false, async send() {}, collected: () => promise })
  return () => resolve(true)
}

async function startReading(machine: Machine) {
  let finishReading = () => {}
  await machine.start(async (node) => {
    finishReading = addSlowMailbox(node)
  })
  return finishReading
}

/** Too little time passes for any wait for the mailbox to end. */
async function shareAtOnce(world: { advance(milliseconds: number): void }, author: Machine, circle: string) {
  const created = author.call('shares.create', { comment: 'Hello', policy: { circles: [circle] } })
  await vi.waitFor(
    async () => {
      world.advance(5)
      expect(await Promise.race([created, setImmediate()])).toBeDefined()
    },
    { timeout: 10_000, interval: 20 },
  )
  return await created
}

async function queuedPosts({ node, did }: Machine) {
  const messages = (await node?.context.records(did).all(outboxMessages)) ?? []
  return messages.map(({ value }) => value).filter(({ type }) => type.startsWith('post.'))
}

/** The types of the messages about posts that reach the running machine. */
function watchPosts({ node }: Machine) {
  const types: string[] = []
  node?.delivery.extend({
    filter({ direction, type }) {
      if (direction === 'in' && type.startsWith('post.')) types.push(type)
      return true
    },
  })
  return types
}

async function crash(machine: Machine) {
  machine.crashIn = 1
  await machine.call('shares.set-words', { words: ['anything'] }).catch(() => {})
  expect(machine.crashes).toBe(1)
  await machine.stop()
}

/** Ada's circle, with Bo in it. */
async function startCircle() {
  const world = await startTrio()
  const { ada, bo, wait } = world
  const { id: circle } = await ada.call('circles.create', { name: 'Friends' })
  async function add(member: Machine) {
    await ada.call('circles.invite', { circle, who: member.did })
    await wait(1000)
    await member.call('circles.accept', { circle })
    await wait(1000)
  }
  await add(bo)
  return { ...world, circle, add }
}

it.each(['keeps running', 'quits', 'crashes'])(
  'sends a removed member nothing if the node %s while the share waits',
  async (event) => {
    await using world = await startCircle()
    const { ada, bo, cy, circle, wait } = world
    await world.add(cy)
    await bo.stop()
    await ada.call('circles.remove', { circle, who: cy.did })
    await wait(1000)
    await ada.stop()
    const reachedCy = watchPosts(cy)

    let finishReading = await startReading(bo)
    const { id: share, ...created } = await shareAtOnce(world, bo, circle)
    expect(created).toMatchObject({ state: 'active', awaitsMembers: true, delivery: { state: 'waiting' } })
    expect(await feedIds(bo)).toEqual([share])
    if (event !== 'keeps running') {
      world.advance(1000)
      await (event === 'quits' ? bo.stop() : crash(bo))
      finishReading = await startReading(bo)
    }
    // An edit runs the publisher.
    expect(await bo.call('shares.edit', { share, comment: 'Hello again' })).toMatchObject({ awaitsMembers: true })
    expect(await queuedPosts(bo)).toEqual([])
    const fetched = cy.node?.delivery.request(cy.did, bo.did, postFetch, { id: share }, new AbortController().signal)
    await expect(fetched).rejects.toMatchObject({ code: 'not-found' })

    await world.collect(bo)
    finishReading()
    await wait(1000)
    const keys = (await queuedPosts(bo)).map(({ body }) => fromCbor(postGroup.schema, body).epochNumber)
    await world.visit(ada, async () => {
      expect(await feedIds(ada)).toEqual([share])
      expect(keys).toEqual([(await ada.node?.context.records(ada.did).get(circles, circle))?.epoch.number])
    })
    expect(reachedCy).toEqual([])
    expect((await bo.call('shares.get', { share })).awaitsMembers).toBeUndefined()
  },
)

it.each([
  ['gives the share to someone whose joining was in the mail', 1000, true],
  ['keeps the share from a new member if it waited so long that they may have joined later', HOUR, false],
])('%s', async (_, waited, getsIt) => {
  await using world = await startCircle()
  const { bo, cy, circle, wait } = world
  await bo.stop()
  await world.add(cy)
  const finishReading = await startReading(bo)
  const { id } = await shareAtOnce(world, bo, circle)
  world.advance(waited)
  await world.collect(bo)
  finishReading()
  await wait(1000)
  expect([await feedIds(world.ada), await feedIds(cy)]).toEqual([[id], getsIt ? [id] : []])
})

it('keeps the share from someone whom its author invites while it waits', async () => {
  await using world = await startCircle()
  const { ada, bo, cy, circle, wait } = world
  await ada.stop()
  const finishReading = await startReading(ada)
  const { id } = await shareAtOnce(world, ada, circle)
  await ada.call('circles.invite', { circle, who: cy.did })
  finishReading()
  await wait(1000)
  await cy.call('circles.accept', { circle })
  await wait(1000)
  expect([await feedIds(bo), await feedIds(cy)]).toEqual([[id], []])
})

it('sends nothing about a share that is revoked while it waits', async () => {
  await using world = await startCircle()
  const { ada, bo, circle } = world
  const reachedAda = watchPosts(ada)
  await bo.stop()
  const finishReading = await startReading(bo)
  await bo.call('shares.revoke', { share: (await shareAtOnce(world, bo, circle)).id })
  finishReading()
  await world.wait(1000)
  expect(reachedAda).toEqual([])
})

it('sends a waiting share before the node quits', async () => {
  await using world = await startCircle()
  const { ada, bo, circle } = world
  await bo.stop()
  const finishReading = await startReading(bo)
  const { id } = await shareAtOnce(world, bo, circle)
  const left = bo.node?.finishSending()
  finishReading()
  expect(await left).toBe(0)
  await bo.stop()
  expect(await feedIds(ada)).toEqual([id])
})

it('sends a removed member nothing if a second computer takes over while the share waits', async () => {
  await using world = startComputerWorld()
  const { wait, relays } = world
  const { desktop, bo, cy } = await makeFriends(world)
  const { id: circle } = await bo.call('circles.create', { name: 'Bo’s' })
  for (const { did } of [desktop, cy]) await bo.call('circles.invite', { circle, who: did })
  await wait(1000)
  for (const { call } of [desktop, cy]) await call('circles.accept', { circle })
  await wait(1000)
  const laptop = await world.addComputer(desktop, 'laptop')
  await world.start(laptop)
  await wait(MINUTE)
  const addresses = (await desktop.call('mail.status', {})).relays.flatMap(({ address }) => address ?? [])
  await world.quit(desktop)
  const earlier = relays.submitted.length
  await bo.call('circles.remove', { circle, who: cy.did })
  await wait(1000)
  await world.quit(bo)
  // The desktop must reach the laptop by mail, but not read the removal.
  const removal = relays.submitted.slice(earlier).filter(({ sender }) => sender === bo.name)
  relays.lose((mail) => removal.includes(mail))
  const reachedCy = watchPosts(cy)

  await world.start(desktop)
  const finishReading = addSlowMailbox(desktop.node)
  const { id: share } = await shareAtOnce(world, desktop, circle)
  await vi.waitFor(
    async () => {
      world.advance(1000)
      expect(await laptop.call('shares.get', { share })).toMatchObject({ awaitsMembers: true })
    },
    { timeout: 20_000 },
  )
  world.offline.add(desktop)
  finishReading()
  await desktop.stop()
  for (const mail of removal) relays.deliver(addresses, mail)
  await world.whileTimePasses(laptop.call('delivery.set-home', {}))
  await wait(1000)
  expect(await world.visit(bo, () => feedIds(bo))).toEqual([share])
  expect(reachedCy).toEqual([])
})
