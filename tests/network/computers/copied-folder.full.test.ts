/** Bo has one computer, whose data folder is rolled back or copied, or whose clock jumps. Everything travels by mail, and time is simulated. */

import { afterAll, assert, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { soak } from '../../kit/soak.ts'
import { DAY, HOUR } from '../simulator/chance.ts'
import { type PreparedComputers, prepareComputers, startComputerWorld, textsOn } from '../simulator/computer-world.ts'
import type { Machine } from '../simulator/machine.ts'
import { pairAgain } from '../simulator/own-computers.ts'

const MINUTE = 60_000

let prepared: PreparedComputers
beforeAll(async () => {
  prepared = await prepareComputers()
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

function setUp() {
  const world = startComputerWorld(prepared.images)
  const [ada, , bo, cy] = world.machines as [Machine, Machine, Machine, Machine]
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(({ errors }) => errors)).toEqual([])
  })
  async function settle(): Promise<void> {
    for (const pause of [1000, 11_000, MINUTE, MINUTE]) await world.wait(pause)
  }
  async function say(from: Machine, to: Machine, text: string): Promise<void> {
    await from.call('chats.send', { chat: (await from.call('chats.open', { who: to.did })).id, text })
    await world.wait(1000)
  }
  /** Returns a copy of Bo's folder, and starts him again an hour later. */
  async function snapshot() {
    await world.quit(bo)
    const image = bo.image()
    await world.wait(HOUR)
    await world.start(bo)
    return image
  }
  return { ...world, world, ada, bo, cy, settle, say, snapshot }
}
const keyOf = ({ node, did }: Machine) => node?.context.accountOf(did).device
async function noticesOn({ call }: Machine): Promise<string[]> {
  const kinds = (await call('problems.list', {})).items.map(({ kind }) => kind)
  return kinds.filter((kind) => ['rolled-back', 'copy-running', 'key-reused'].includes(kind))
}

describe('a folder that was rolled back', () => {
  it('sends no post to a member whom it had removed, because its mailbox is a witness', async () => {
    const { ada, bo, cy, start, quit, wait, settle, snapshot } = setUp()
    await start(ada, bo, cy)
    const { id: circle } = await bo.call('circles.create', { name: 'Bo’s' })
    for (const { did } of [ada, cy]) await bo.call('circles.invite', { circle, who: did })
    await wait(1000)
    for (const { call } of [ada, cy]) await call('circles.accept', { circle })
    await settle()
    const image = await snapshot()
    await bo.call('circles.remove', { circle, who: cy.did })
    await settle()
    await quit(bo)
    await quit(ada)

    await bo.rollBack(image)
    await wait(HOUR)
    await bo.start()
    const received: string[] = []
    cy.node?.delivery.extend({ filter: ({ direction, type }) => direction === 'out' || received.push(type) > 0 })
    await bo.call('shares.create', { comment: 'after', policy: { circles: [circle] } })
    await settle()
    expect(await noticesOn(bo)).toEqual(['rolled-back'])
    await start(ada)
    await settle()
    expect((await bo.call('circles.get', { circle })).members.map(({ person }) => person.id)).toEqual([bo.did, ada.did])
    expect(await textsOn(ada)).toEqual(['after'])
    expect(received.filter((type) => /^shar|post/.test(type))).toEqual([])
  })

  it('delivers a new message and gets the lost ones back, because a friend is a witness', async () => {
    const { bo, cy, start, quit, wait, settle, say, snapshot, relays } = setUp()
    await start(bo, cy)
    await say(bo, cy, 'before')
    const image = await snapshot()
    const key = keyOf(bo)
    for (const text of ['lost 1', 'lost 2']) await say(bo, cy, text)
    await say(cy, bo, 'lost 3')
    await settle()
    await quit(bo)
    relays.lose(() => true)

    await bo.rollBack(image)
    await wait(HOUR)
    await start(bo)
    await say(bo, cy, 'new')
    await settle()
    expect(await textsOn(cy)).toEqual(['before', 'lost 1', 'lost 2', 'lost 3', 'new'])
    expect(await textsOn(bo)).toEqual(expect.arrayContaining(['before', 'lost 3', 'new']))
    expect(await noticesOn(bo)).toEqual(['rolled-back'])
    const newKey = keyOf(bo)
    expect(newKey).not.toBe(key)

    // The friend still returns the same marks.
    await quit(bo)
    await start(bo)
    await say(cy, bo, 'later')
    await settle()
    expect([keyOf(bo), await textsOn(bo)]).toEqual([newKey, expect.arrayContaining(['later'])])
    await wait(15 * DAY)
    expect(await noticesOn(bo)).toEqual([])
  })
})

it('raises no alarm when the folder is moved, or the node is killed', async () => {
  const { bo, cy, start, quit, settle, say } = setUp()
  await start(bo, cy)
  const key = keyOf(bo)
  await bo.call('people.block', { who: prepared.images[0]?.did ?? '' })
  await say(bo, cy, 'one')
  await quit(bo)
  await bo.rollBack(bo.image())
  await start(bo)
  for (const point of [1, 2, 3, 4]) {
    bo.crashIn = point
    await say(cy, bo, `crash ${point}`)
    await start(bo)
  }
  await say(cy, bo, 'two')
  await settle()
  expect([keyOf(bo), await noticesOn(bo)]).toEqual([key, []])
})

it('changes nothing when a friend returns marks that this device did not make', async () => {
  const { bo, cy, start, settle, say } = setUp()
  await start(bo, cy)
  const key = keyOf(bo)
  await say(bo, cy, 'one')
  const witness = cy.node?.delivery.witness as unknown as { marksFor(...ids: unknown[]): Promise<{ seen: Uint8Array[] }> }
  const { marksFor } = witness
  let forged = 0
  witness.marksFor = async (...ids) => {
    // Bytes 10 to 14 hold the position.
    const seen = ((await marksFor(...ids)).seen ?? []).map((mark) => mark.with(11, 255))
    forged += seen.length
    return { seen }
  }
  await say(cy, bo, 'two')
  await settle()
  expect(forged).toBeGreaterThan(0)
  expect([keyOf(bo), await noticesOn(bo), await textsOn(bo)]).toEqual([key, [], ['one', 'two']])
})

it('warns on both computers while a copy of the folder runs beside the original', async () => {
  const { bo, cy, add, start, quit, wait, settle, say, snapshot } = setUp()
  await start(bo, cy)
  const twin = add('twin', await snapshot())
  await start(twin)
  for (const number of [1, 2, 3, 4, 5, 6]) await say(cy, bo, `message ${number}`)
  await wait(10 * MINUTE)
  await settle()
  for (const one of [bo, twin]) expect(await noticesOn(one)).toContain('copy-running')
  expect(keyOf(bo)).not.toBe(keyOf(twin))
  if (!soak) return

  for (let day = 0; day < 5; day++) await wait(DAY).then(settle)
  for (const one of [bo, twin]) expect(await noticesOn(one)).toContain('copy-running')

  await quit(twin)
  for (let day = 0; day < 4; day++) await wait(DAY)
  expect(await noticesOn(bo)).not.toContain('copy-running')
})

it.each(['original', 'copy'])('pairs two running copies by mail with a link from the %s', async (shows) => {
  const { world, bo, cy, add, start, wait, settle, say } = setUp()
  const twin = add('twin', bo.image())
  const [host, guest] = shows === 'original' ? [bo, twin] : [twin, bo]
  host.answersPairing = true
  await start(bo, twin, cy)
  await say(cy, bo, 'one')
  await wait(10 * MINUTE)
  await settle()
  await pairAgain(world, guest, host)
  await settle()
  await say(cy, bo, 'two')
  await settle()
  for (const one of [bo, twin]) expect([await textsOn(one), await noticesOn(one)]).toEqual([['one', 'two'], ['rolled-back']])
})

it('agrees on new chat keys after the owner has made two different commits for one epoch, as two copies can', async () => {
  const { bo, cy, start, wait, settle, say } = setUp()
  const [owner, member] = bo.did < cy.did ? [bo, cy] : [cy, bo]
  await start(bo, cy)
  await say(owner, member, 'one')
  await settle()
  const { reader, writer } = owner.node?.context ?? assert.fail()
  const rows = await reader.all<{ name: Uint8Array; sealed: Uint8Array }>('SELECT name, sealed FROM mls_session')
  // Sending a message replaces the chat keys with a commit once they are over a week old.
  await wait(8 * DAY)
  await say(member, owner, 'two')
  await settle()
  const sql = 'UPDATE mls_session SET sealed = ? WHERE name = ?'
  await writer.execute(rows.map(({ name, sealed }) => ({ sql, parameters: [sealed, name] })))
  await say(owner, member, 'three')
  await say(member, owner, 'four')
  for (const _ of [1, 2, 3]) await wait(HOUR).then(settle)
  for (const one of [owner, member]) expect(await textsOn(one)).toEqual(['four', 'one', 'three', 'two'])
})

describe('a start with the clock a year ahead', () => {
  /** Bo has one post that starts in a week, and one that ends then. He holds one of Cy's that ends then too. */
  async function withDatedPosts() {
    const world = setUp()
    const { bo, cy } = world
    await world.start(bo, cy)
    const date = (bo.node?.context.clock.now() ?? 0) + 7 * DAY
    await bo.call('shares.create', { comment: 'scheduled', policy: { people: [cy.did], starts: date } })
    await bo.call('shares.create', { comment: 'active', policy: { people: [cy.did], expires: date } })
    await cy.call('shares.create', { comment: 'from Cy', policy: { people: [bo.did], expires: date } })
    await world.settle()
    await world.quit(bo)
    const states = async () => (await bo.call('shares.list', {})).items.map(({ state }) => state).sort()
    return { ...world, states }
  }

  it('publishes, withdraws and erases nothing', async () => {
    const { bo, cy, start, quit, settle, states } = await withDatedPosts()
    bo.skew = 365 * DAY
    await start(bo)
    await settle()
    expect((await bo.call('problems.list', {})).items.map(({ kind }) => kind)).toContain('clock-ahead')
    await quit(bo)
    bo.skew = 0
    await start(bo)
    await settle()
    expect(await states()).toEqual(['active', 'scheduled'])
    for (const one of [bo, cy]) expect(await textsOn(one)).toEqual(['active', 'from Cy'])
  })

  it('puts right what it did if no other clock was seen for a day', async () => {
    const { bo, cy, offline, start, quit, wait, settle, states } = await withDatedPosts()
    bo.skew = 365 * DAY
    offline.add(bo)
    await start(bo)
    await wait(DAY + HOUR)
    await settle()
    expect(await states()).toEqual(['active', 'expired'])
    await bo.stop()
    bo.skew = 0
    offline.delete(bo)
    await start(bo)
    await settle()
    await quit(cy)
    await start(cy)
    expect([await states(), await textsOn(cy)]).toEqual([
      ['active', 'scheduled'],
      ['active', 'from Cy'],
    ])
  })

  it('differs from a real absence, after which a scheduled post leaves at once', async () => {
    const { bo, cy, start, wait, settle } = await withDatedPosts()
    await wait(8 * DAY)
    await start(bo)
    await settle()
    expect(await textsOn(cy)).toEqual(['scheduled'])
  })
})
