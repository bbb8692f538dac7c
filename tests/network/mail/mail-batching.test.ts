/** Which messages wait to share a mail, and for how long. Ada, Bo and Cy reach each other only by mail, and time is simulated. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { DAY, HOUR } from '../simulator/chance.ts'
import { startComputerWorld } from '../simulator/computer-world.ts'
import type { Image, Machine } from '../simulator/machine.ts'

const names = ['ada', 'bo', 'cy']
const original = startComputerWorld()
let images: Image[]
/** Ada's post to Bo and Cy, which both have confirmed. Only she can pass their replies on. */
let id: string
beforeAll(async () => {
  const [ada, ...friends] = names.map((name) => original.add(name)) as [Machine, Machine, Machine]
  await original.start(ada, ...friends)
  for (const { name, call } of [ada, ...friends]) await call('profile.set', { handle: name })
  await original.wait(1000)
  for (const { call } of friends) await call('invites.accept', { text: (await ada.call('invites.create', {})).link })
  await original.wait(1000)
  ;({ id } = await ada.call('shares.create', { comment: 'Rye loaf', policy: { people: friends.map(({ did }) => did) } }))
  for (const pause of [1000, 30_000]) await original.wait(pause)
  for (const machine of original.machines) await machine.stop()
  images = original.machines.map((machine) => machine.image())
}, 60_000)
afterAll(() => original[Symbol.asyncDispose]())

/** Everyone has been off for an hour. */
async function setUp() {
  const world = startComputerWorld(images, names)
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(({ errors }) => errors)).toEqual([])
  })
  await world.wait(HOUR)
  const [ada, bo, cy] = world.machines as [Machine, Machine, Machine]
  const thread = ({ call }: Machine) => call('feed.thread', { id, stored: true })
  return {
    ...world,
    ada,
    bo,
    cy,
    thread,
    mailsOf: ({ name }: Machine): number => world.relays.submitted.filter(({ sender }) => sender === name).length,
    /** What the person sees on their next visit. */
    seenBy: (person: Machine) => world.visit(person, () => thread(person)),
  }
}

it('mails a like to someone who is away after a minute', async () => {
  const { ada, bo, start, wait, mailsOf, seenBy } = await setUp()
  await start(bo)
  await bo.call('feed.like', { id })
  for (const pause of [0, 59_000]) await wait(pause)
  expect(mailsOf(bo)).toBe(0)
  await wait(1000)
  expect(mailsOf(bo)).toBe(1)
  expect(await seenBy(ada)).toMatchObject({ post: { likes: 1 } })
})

it('mails a reply at once, together with the like that waits', async () => {
  const { ada, bo, start, wait, quit, mailsOf, seenBy } = await setUp()
  await start(bo)
  await bo.call('feed.like', { id })
  await wait(1000)
  await bo.call('feed.reply', { id, text: 'Looks good' })
  await wait(0)
  expect(mailsOf(bo)).toBe(1)
  await quit(bo)
  expect(mailsOf(bo)).toBe(1)
  expect(await seenBy(ada)).toMatchObject({ post: { likes: 1 }, replies: [{ text: 'Looks good' }] })
})

it('mails receipts and the replies that an author passes on at a quit, in one mail for each person', async () => {
  const { ada, bo, cy, start, visit, wait, quit, mailsOf, seenBy } = await setUp()
  await visit(bo, async () => {
    for (const text of ['One', 'Two']) await bo.call('feed.reply', { id, text }).then(() => wait(1000))
  })
  await wait(HOUR)
  await start(ada)
  expect(mailsOf(ada)).toBe(0)
  await quit(ada)
  expect(mailsOf(ada)).toBe(2)
  expect(await seenBy(cy)).toMatchObject({ replies: [{ text: 'One' }, { text: 'Two' }] })
  expect(await visit(bo, () => bo.call('delivery.status', {}))).toMatchObject({ pending: 0, onItsWay: 0 })
})

it('does not hold back a receipt from someone who has just written', async () => {
  const { ada, bo, start, wait } = await setUp()
  await start(ada, bo)
  await bo.call('feed.reply', { id, text: 'Looks good' })
  for (const pause of [0, 6000]) await wait(pause)
  expect(await bo.call('delivery.status', {})).toMatchObject({ pending: 0, onItsWay: 0 })
})

it.for(['own reply', 'deletion of a reply', 'revocation'] as const)('mails an author’s %s at once', async (kind) => {
  const { ada, bo, start, visit, wait, mailsOf } = await setUp()
  const reply = await visit(bo, () => bo.call('feed.reply', { id, text: 'Looks good' }))
  await wait(HOUR)
  await start(ada)
  if (kind === 'own reply') await ada.call('feed.reply', { id, text: 'Thank you' })
  else if (kind === 'revocation') await ada.call('shares.revoke', { share: id })
  else await ada.call('feed.delete-reply', { id: reply.id })
  await wait(0)
  expect([mailsOf(ada), (await ada.call('mail.status', {})).waiting]).toEqual([2, 0])
})

it('mails a receipt that waited at a crash when the node starts again, days later', async () => {
  const { ada, bo, start, visit, wait, mailsOf } = await setUp()
  await visit(bo, () => bo.call('feed.reply', { id, text: 'Looks good' }))
  await wait(HOUR)
  await start(ada)
  ada.crashIn = 1
  await ada.call('feed.mark-seen', {})
  await wait(0)
  expect([ada.crashes, mailsOf(ada)]).toEqual([1, 0])
  await wait(5 * DAY)
  await visit(ada)
  expect(await visit(bo, () => bo.call('delivery.status', {}))).toMatchObject({ pending: 0, onItsWay: 0 })
})

it('keeps a like in the outbox while no relay works', async () => {
  const { bo, offline, start, wait } = await setUp()
  offline.add(bo)
  await start(bo)
  await bo.call('feed.like', { id })
  await wait(0)
  expect(await bo.call('delivery.status', {})).toMatchObject({ pending: 1, onItsWay: 0 })
})
