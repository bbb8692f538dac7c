/** What a circle costs in mails and messages. Its four members reach each other only by mail, and time is simulated. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { DAY, HOUR } from '../simulator/chance.ts'
import { startComputerWorld } from '../simulator/computer-world.ts'
import type { Image, Machine } from '../simulator/machine.ts'

const names = ['ada', 'bo', 'cy', 'di']
type People = [Machine, Machine, Machine, Machine]

/** Collects the types of the messages and requests that a running node receives. */
function receivedBy({ node }: Machine, types: string[] = []): string[] {
  node?.delivery.extend({
    filter({ direction, type }) {
      if (direction === 'in') types.push(type)
      return true
    },
  })
  return types
}

const original = startComputerWorld()
const receivedToForm: string[] = []
let images: Image[]
/** Ada owns it. Bo and Cy came by a link, and Di by an invitation. */
let circle: string
beforeAll(async () => {
  const people = names.map((name) => original.add(name)) as People
  const [ada, bo, cy, di] = people
  await original.start(...people)
  for (const { name, call } of people) await call('profile.set', { handle: name, bio: `About ${name}` })
  await original.wait(1000)
  await di.call('invites.accept', { text: (await ada.call('invites.create', {})).link })
  await original.wait(1000)
  for (const person of people) receivedBy(person, receivedToForm)
  ;({ id: circle } = await ada.call('circles.create', { name: 'Class' }))
  await ada.call('circles.invite', { circle, who: di.did })
  await original.wait(1000)
  await di.call('circles.accept', { circle })
  await original.wait(1000)
  for (const { call } of [bo, cy]) await call('invites.accept', { text: (await ada.call('invites.create', { circle })).link })
  for (const pause of [1000, 70_000, 70_000]) await original.wait(pause)
  for (const person of people) await original.quit(person)
  images = people.map((person) => person.image())
}, 180_000)
afterAll(() => original[Symbol.asyncDispose]())

/** Everyone has been off for an hour. */
async function setUp() {
  const world = startComputerWorld(images, names)
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(({ errors }) => errors)).toEqual([])
  })
  await world.wait(HOUR)
  const [ada, bo, cy, di] = world.machines as People
  return {
    ...world,
    ada,
    bo,
    cy,
    di,
    mailsOf: ({ name }: Machine): number =>
      world.relays.submitted.filter(({ sender, isOwn }) => sender === name && !isOwn).length,
    post: () =>
      world.visit(ada, async () => (await ada.call('shares.create', { comment: 'Homework', policy: { circles: [circle] } })).id),
  }
}

it('gives a member the profiles of earlier and later members without a request', async () => {
  const { bo, cy, di, start, wait, mailsOf } = await setUp()
  await start(bo)
  for (const { did, name } of [cy, di])
    expect(await bo.call('people.get', { person: did })).toMatchObject({ bio: `About ${name}` })
  for (const pause of [1000, 70_000]) await wait(pause)
  expect(mailsOf(bo)).toBe(0)
  expect(receivedToForm).not.toContain('delivery.ask')
})

it('does not repeat a post whose receipts wait in the author’s mailbox', async () => {
  const { ada, bo, cy, di, post, visit, wait, mailsOf } = await setUp()
  await post()
  for (const member of [bo, cy, di]) await visit(member)
  await wait(2 * DAY)
  const before = mailsOf(ada)
  expect(await visit(ada, () => ada.call('delivery.status', {}))).toMatchObject({ pending: 0, onItsWay: 0 })
  expect(mailsOf(ada)).toBe(before)
})

it('repeats a post that the relays have lost', async () => {
  const { ada, bo, post, relays, visit, wait } = await setUp()
  const id = await post()
  relays.lose(() => true)
  await wait(2 * DAY)
  await visit(ada)
  expect(await visit(bo, () => bo.call('feed.list', {}))).toMatchObject({ items: [{ id }] })
})

it('sends a member who is away one message for several likes', async () => {
  const { ada, bo, cy, di, post, start, visit, wait, quit } = await setUp()
  const id = await post()
  await visit(di)
  await wait(HOUR)
  await start(ada)
  for (const member of [bo, cy]) {
    await visit(member, () => member.call('feed.like', { id }))
    await wait(5 * 60_000)
  }
  await quit(ada)
  await di.start()
  const received = receivedBy(di)
  await wait(1000)
  expect(await di.call('feed.list', {})).toMatchObject({ items: [{ id, likes: 2 }] })
  expect(received.filter((type) => type === 'feed.thread')).toHaveLength(1)
  await quit(di)
  for (const member of [bo, cy]) await visit(member)
  expect(await visit(ada, () => ada.call('delivery.status', {}))).toMatchObject({ pending: 0, onItsWay: 0, failed: 0 })
})

it('keeps the later count of likes when an earlier one arrives after it', async () => {
  const { ada, bo, cy, di, post, relays, visit } = await setUp()
  const id = await post()
  const addresses = await visit(di, async () => (await di.call('mail.status', {})).relays.flatMap(({ address }) => address ?? []))
  for (const member of [bo, cy]) await visit(member)
  await visit(bo, () => bo.call('feed.like', { id }))
  await visit(ada)
  const delayed = relays.stored().filter(({ sender }) => sender === ada.name)
  relays.lose((mail) => delayed.includes(mail))
  await visit(cy, () => cy.call('feed.like', { id }))
  await visit(ada)
  await visit(di)
  const received = await visit(di, async () => {
    for (const mail of delayed) relays.deliver(addresses, mail)
    return receivedBy(di)
  })
  expect(received).toContain('feed.thread')
  expect(await visit(di, () => di.call('feed.list', {}))).toMatchObject({ items: [{ id, likes: 2 }] })
})

it('tells each member of several invite links in one mail', async () => {
  const { ada, start, wait, mailsOf } = await setUp()
  await start(ada)
  for (let count = 1; count <= 3; count++) {
    await ada.call('invites.create', { circle })
    await expect.poll(() => ada.call('mail.status', {})).toMatchObject({ waiting: 3 * count })
  }
  await wait(10_000)
  expect(mailsOf(ada)).toBe(3)
})

it.for(['removal', 'revoked link'] as const)('mails a %s without any time passing', async (change) => {
  const { ada, di, start, mailsOf } = await setUp()
  await start(ada)
  const { id } = await ada.call('invites.create', { circle })
  await expect.poll(() => ada.call('mail.status', {})).toMatchObject({ waiting: 3 })
  await (change === 'removal' ? ada.call('circles.remove', { circle, who: di.did }) : ada.call('invites.revoke', { id }))
  await expect.poll(() => ada.call('delivery.status', {})).toMatchObject({ pending: 0 })
  expect([mailsOf(ada), (await ada.call('mail.status', {})).waiting]).toEqual([3, 0])
})
