/** Ada revokes a computer whose last changes have not reached the one that she uses. Time is simulated. */

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { DAY, HOUR } from '../simulator/chance.ts'
import { chatsOf, type PreparedComputers, prepareComputers, startComputerWorld, textsOn } from '../simulator/computer-world.ts'
import type { Machine } from '../simulator/machine.ts'
import {
  copyContent,
  decide,
  deviceOf,
  faultsLoggedBy,
  pairAgain,
  titlesForToken,
  titlesOn,
  waitingOn,
} from '../simulator/own-computers.ts'

let prepared: PreparedComputers
beforeAll(async () => {
  prepared = await prepareComputers()
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

const capture = ({ call }: Machine, title: string) => call('library.capture', { text: `${title}.`, title })
const problemsOn = async ({ call }: Machine) => (await call('problems.list', {})).items.map(({ kind }) => kind)
const isBlocked = async ({ call }: Machine, { did }: Machine) => (await call('people.get', { person: did })).blocked

async function setUp() {
  const world = startComputerWorld(prepared.images)
  const [desktop, laptop, bo, cy] = world.machines as [Machine, Machine, Machine, Machine]
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(faultsLoggedBy)).toEqual([])
  })
  const circle = prepared.group
  const device = await world.visit(laptop, async () => deviceOf(laptop))
  return {
    ...world,
    world,
    desktop,
    laptop,
    bo,
    cy,
    circle,
    device,
    phrase: prepared.phrases[0] ?? '',
    post: ({ call }: Machine, comment: string) => call('shares.create', { comment, policy: { circles: [circle] } }),
    readAt: (machine: Machine) => world.visit(machine, () => textsOn(machine)),
    membersOn: async ({ call }: Machine) => (await call('circles.get', { circle })).members.map(({ person }) => person.id),
    /** The desktop is offline at that moment, so it has not read the laptop's mail. It is online again afterwards. */
    async revokeUnread(changes?: 'keep' | 'discard') {
      world.offline.add(desktop)
      await world.visit(desktop, () => desktop.call('devices.revoke', { device, changes }))
      world.offline.clear()
      await world.start(desktop)
    },
  }
}

describe('revoking a lost laptop before reading its last mail', () => {
  async function loseLaptop(queued?: string) {
    const given = await setUp()
    const { laptop, desktop, bo, cy, circle, visit, wait, post } = given
    const { direct: chat } = await visit(bo, () => chatsOf(bo, desktop))
    const share = await visit(laptop, async () => {
      await laptop.call('delivery.set-home', {})
      await wait(1000)
      await laptop.call('circles.remove', { circle, who: cy.did })
      await laptop.call('people.block', { who: cy.did })
      await laptop.call('chats.send', { chat, text: 'Hello' })
      return await post(laptop, 'From the laptop')
    })
    await visit(bo)
    if (queued) {
      given.offline.add(desktop)
      await visit(desktop, () => post(desktop, queued))
    }
    await given.revokeUnread()
    return { ...given, share }
  }

  it('lists its changes in order, as one problem', async () => {
    const { desktop } = await loseLaptop()
    const expected = ['removed cy from “Friends”', 'blocked cy', 'wrote “Hello” in a chat', 'posted or changed “From the laptop”']
    expect((await waitingOn(desktop)).filter((text) => expected.includes(text))).toEqual(expected)
    expect((await problemsOn(desktop)).filter((kind) => kind === 'changes-waiting')).toHaveLength(1)
  })

  it('holds back tokens and posts until the decision, but tells friends of the revocation', async () => {
    const { desktop, laptop, bo, cy, wait, visit, post, readAt } = await loseLaptop('Queued')
    expect(await titlesForToken(desktop)).toBeUndefined()
    await wait(HOUR)
    await visit(laptop, () => post(laptop, 'Forged'))
    expect([await readAt(bo), await readAt(cy)]).toEqual([['From the laptop', 'Hello'], []])
    await decide(desktop, 'keep')
    await wait(11_000)
    expect(await titlesForToken(desktop)).toEqual([])
    expect([await readAt(bo), await readAt(cy)]).toEqual([['From the laptop', 'Hello', 'Queued'], []])
  })

  it('keeps the block, the removal, the message and a post that can be revoked, but not the home role', async () => {
    const { desktop, bo, cy, share, wait, membersOn, readAt } = await loseLaptop()
    await decide(desktop, 'keep')
    await wait(11_000)
    expect(await isBlocked(desktop, cy)).toBe(true)
    expect(await membersOn(desktop)).not.toContain(cy.did)
    expect(await textsOn(desktop)).toEqual(['From the laptop', 'Hello'])
    expect((await desktop.call('delivery.status', {})).home.here).toBe(true)
    expect(await problemsOn(desktop)).not.toContain('changes-waiting')
    expect(await readAt(bo)).toEqual(['From the laptop', 'Hello'])
    await desktop.call('shares.revoke', { share: share.id })
    await wait(11_000)
    expect(await readAt(bo)).toEqual(['Hello'])
  })

  it('keeps the changes up to a chosen one, also when asked twice', async () => {
    const { desktop, cy, device, membersOn } = await loseLaptop()
    const [{ changes } = { changes: [] }] = (await desktop.call('devices.changes', {})).items
    const upTo = changes.find(({ kind }) => kind === 'member-removed')?.id
    for (const _ of [1, 2]) await desktop.call('devices.review', { device, upTo, later: 'discard' })
    expect(await membersOn(desktop)).not.toContain(cy.did)
    expect([await isBlocked(desktop, cy), await textsOn(desktop), await waitingOn(desktop)]).toEqual([false, [], []])
  })

  it('keeps them without asking if the laptop was not lost', async () => {
    const { desktop, laptop, cy, visit, wait, revokeUnread } = await setUp()
    await visit(laptop, () => laptop.call('people.block', { who: cy.did }))
    await revokeUnread('keep')
    await wait(1000)
    expect([await isBlocked(desktop, cy), await waitingOn(desktop)]).toEqual([true, []])
  })

  it('reads the old mailboxes even if the ones that replace them connect first', async () => {
    const { desktop, laptop, cy, device, offline, visit, start, wait } = await setUp()
    await visit(laptop, () => laptop.call('people.block', { who: cy.did }))
    offline.add(desktop)
    await start(desktop)
    // Reconnecting now waits for minutes, and signing up again only for seconds.
    for (let failures = 1; failures < 9; failures++) await wait(1500 * 2 ** failures)
    await desktop.call('devices.revoke', { device })
    await wait(1000)
    offline.clear()
    for (const pause of [16_000, 16_000, 16_000, HOUR]) await wait(pause)
    expect(await waitingOn(desktop)).toContain('blocked cy')
  })

  it('does not hold anything back for imports alone', async () => {
    const { desktop, laptop, visit, revokeUnread } = await setUp()
    await visit(laptop, async () => void [await capture(laptop, 'One'), await capture(laptop, 'Two')])
    await revokeUnread()
    expect([await waitingOn(desktop), await titlesForToken(desktop)]).toEqual([['imported 2 conversations'], []])
  })

  it.each([1, 2, 9, 20, 28, 38])('loses nothing if the desktop is killed at write %i', async (write) => {
    const { desktop, laptop, cy, device, visit, wait, start, offline } = await setUp()
    await visit(laptop, () => laptop.call('people.block', { who: cy.did }))
    offline.add(desktop)
    await start(desktop)
    desktop.crashIn = write
    async function finish() {
      await desktop.call('devices.revoke', { device })
      offline.clear()
      desktop.node?.syncNow()
      await wait(60_000)
      await decide(desktop, 'keep')
      await wait(1000)
    }
    await finish().catch(() => {})
    desktop.crashIn = Infinity
    await wait(1000)
    await start(desktop)
    await finish()
    expect([await isBlocked(desktop, cy), await titlesForToken(desktop)]).toEqual([true, []])
  })
})

it('reads the lost desktop’s last mail before the recovery phrase gives an added computer a new key', async () => {
  const { desktop, cy, phrase, offline, addComputer, visit, start, wait } = await setUp()
  const [lost, added] = await visit(
    desktop,
    async () => [deviceOf(desktop), await addComputer(desktop, 'added', ['read', 'write', 'share', 'publish'])] as const,
  )
  for (const machine of [added, desktop]) await visit(machine)
  await visit(desktop, () => desktop.call('people.block', { who: cy.did }))
  offline.add(added)
  await start(added)
  await added.call('account.set-root', { cold: false, phrase })
  await added.call('devices.revoke', { device: lost })
  offline.clear()
  added.node?.syncNow()
  for (const pause of [11_000, 60_000]) await wait(pause)
  expect(await waitingOn(added)).toContain('blocked cy')
  await decide(added, 'keep')
  await wait(11_000)
  const own = (await added.call('devices.list', {})).items.find(({ current }) => current)
  expect([await isBlocked(added, cy), own?.capabilities]).toEqual([true, expect.arrayContaining(['grant'])])
  expect((await added.call('delivery.status', {})).home.here).toBe(true)
})

describe('a thief', () => {
  it('erases nothing before it is kept', async () => {
    const { desktop, laptop, visit, revokeUnread } = await setUp()
    const { id } = await visit(desktop, () => capture(desktop, 'Mine'))
    await visit(laptop)
    await visit(laptop, async () => {
      await desktop.start()
      await copyContent(desktop, laptop)
      await desktop.stop()
      await laptop.call('conversations.delete', { conversation: id })
    })
    await revokeUnread()
    expect(await waitingOn(desktop)).toEqual(['deleted the conversation “Mine”'])
    await decide(desktop, 'discard')
    expect([await titlesForToken(desktop), await problemsOn(desktop)]).toEqual([
      ['Mine'],
      expect.not.arrayContaining(['changes-waiting']),
    ])
  })

  it('leaves the earlier profile on a computer that had applied a discarded change', async () => {
    const { desktop, laptop, visit, wait, start, addComputer, revokeUnread } = await setUp()
    const third = await visit(desktop, () => addComputer(desktop, 'third'))
    for (const machine of [third, desktop, laptop]) await visit(machine)
    await visit(laptop, () => laptop.call('profile.set', { bio: 'By the thief' }))
    const bioOnThird = async () => (await third.call('profile.get', {})).profile?.bio
    expect(await visit(third, bioOnThird)).toBe('By the thief')
    await revokeUnread()
    await decide(desktop, 'discard')
    await start(third)
    for (const pause of [11_000, 11_000, 11_000, 60_000, 60_000]) await wait(pause)
    expect(await bioOnThird()).toBe('')
  })

  it.each(['keep', 'discard'] as const)('cannot pause the node again after “%s”, even with an earlier date', async (answer) => {
    const { desktop, laptop, bo, cy, visit, wait, relays, revokeUnread } = await setUp()
    await visit(laptop, () => laptop.call('people.block', { who: cy.did }))
    await revokeUnread()
    await decide(desktop, answer)
    await wait(HOUR)
    laptop.skew = -DAY
    relays.lose(({ isOwn }) => isOwn)
    await visit(laptop, () => laptop.call('people.block', { who: bo.did }))
    await wait(HOUR)
    expect([await waitingOn(desktop), await titlesForToken(desktop), await isBlocked(desktop, bo)]).toEqual([[], [], false])
  })

  it('gets no access for a device that it added, even if that change is kept', async () => {
    const { desktop, laptop, cy, visit, addComputer, revokeUnread } = await setUp()
    await visit(laptop, async () => {
      await addComputer(laptop, 'extra')
      await laptop.call('people.block', { who: cy.did })
    })
    await revokeUnread()
    await decide(desktop, 'keep')
    expect((await desktop.call('devices.list', {})).items.find(({ name }) => name === 'extra')?.state).toBe('revoked')
  })
})

it('restoring a backup and revoking the lost laptop loses nothing that the desktop holds', async () => {
  const { desktop, laptop, device, phrase, add, addComputer, start, quit, wait } = await setUp()
  await start(desktop, laptop)
  const [secret, gone] = [await capture(laptop, 'Secret'), await capture(laptop, 'Gone')]
  await wait(11_000)
  await quit(laptop)
  const backup = laptop.image()
  await start(laptop)
  await capture(laptop, 'Later')
  await laptop.call('projects.set-private', { conversations: [secret.id], private: true })
  await laptop.call('conversations.delete', { conversation: gone.id })
  const third = await addComputer(laptop, 'third')
  await start(third)
  for (const pause of [11_000, 11_000]) await wait(pause)
  await copyContent(laptop, desktop)
  await laptop.stop()

  const restored = add('restored')
  await restored.restore(backup, phrase)
  await restored.call('devices.revoke', { device })
  for (const pause of [11_000, 11_000, 11_000]) await wait(pause)
  expect([await titlesForToken(desktop), await titlesForToken(restored)]).toEqual([undefined, undefined])
  expect(await waitingOn(restored)).toEqual(expect.arrayContaining(['made “Secret” private', 'deleted the conversation “Gone”']))

  await decide(restored, 'keep')
  const added = (await restored.call('devices.list', {})).items.filter(({ needsAuthorization }) => needsAuthorization)
  expect(added.map(({ name }) => name)).toEqual(['third'])
  await restored.call('devices.authorize', { device: deviceOf(third) })
  for (const pause of [11_000, 11_000, 11_000]) await wait(pause)
  for (const machine of [restored, desktop, third]) {
    await copyContent(desktop, machine)
    expect([await titlesOn(machine), await titlesForToken(machine)]).toEqual([['Later', 'Secret'], ['Later']])
    expect(await problemsOn(machine)).not.toContain('needs-update')
  }
  await third.call('notes.create', { text: 'From the third' })
  await wait(11_000)
  expect((await desktop.call('notes.list', {})).items).toHaveLength(1)
})

/** Syncs both computers, and loses one. Ada replaces the root key on a new computer, which is returned, and pairs the other with it. */
async function replaceRootKey(
  world: ReturnType<typeof startComputerWorld>,
  { lost, kept }: Record<'lost' | 'kept', Machine>,
): Promise<Machine> {
  await world.wait(11_000)
  await copyContent(lost, kept)
  await lost.stop()
  const fresh = world.add('fresh')
  fresh.answersPairing = true
  const [phrase = ''] = prepared.phrases
  await fresh.recover(phrase)
  await fresh.call('account.succeed', { phrase, keep: [] })
  await fresh.call('profile.set', { handle: 'ada' })
  await world.wait(11_000)
  await pairAgain(world, kept, fresh)
  for (const pause of [11_000, 11_000, 11_000]) await world.wait(pause)
  await copyContent(kept, fresh)
  return fresh
}

it('replacing the root key on an empty computer takes nothing from the desktop that is paired afterwards', async () => {
  const { world, desktop, laptop, bo, cy, start, wait, post, readAt } = await setUp()
  await start(desktop, laptop)
  for (const title of 'ABCDE') await capture(laptop, title)
  await laptop.call('people.block', { who: cy.did })
  const fresh = await replaceRootKey(world, { lost: laptop, kept: desktop })
  for (const machine of [desktop, fresh]) {
    expect([await titlesForToken(machine), await isBlocked(machine, cy)]).toEqual([[...'ABCDE'], true])
    expect((await machine.call('profile.get', {})).profile?.handle).toBe('ada')
  }
  await post(desktop, 'After the theft')
  // A computer that was recovered holds its circles until their members have answered.
  await start(bo, cy)
  for (const pause of [11_000, 60_000, HOUR, 60_000, DAY, 60_000]) await wait(pause)
  expect(await readAt(bo)).toEqual(['After the theft'])
})

it('replacing the root key on an empty computer takes nothing from a computer that the lost one had added', async () => {
  const { world, desktop: lost, laptop, start } = await setUp()
  await start(lost, laptop)
  await capture(lost, 'A')
  await capture(laptop, 'B')
  const fresh = await replaceRootKey(world, { lost, kept: laptop })
  for (const machine of [laptop, fresh]) expect(await titlesForToken(machine)).toEqual(['A', 'B'])
})

it('members can pass on the posts of a computer that was retired', async () => {
  const { desktop, laptop, bo, cy, device, relays, start, quit, visit, wait, post, readAt } = await setUp()
  await visit(laptop, async () => {
    await laptop.call('delivery.set-home', {})
    await wait(1000)
    await post(laptop, 'From the laptop')
  })
  await visit(bo)
  const loseCopies = () => relays.lose(({ isOwn }) => !isOwn)
  loseCopies()
  await start(desktop, bo)
  await desktop.call('delta-chat.revoke-device', { device })
  for (const pause of [11_000, 11_000]) await wait(pause)
  await bo.call('reconcile.run', {})
  for (const pause of [11_000, 60_000, 60_000]) await wait(pause)
  const card = await desktop.node?.delivery.card(desktop.did)
  await quit(desktop)
  loseCopies()
  await start(cy)
  await cy.node?.delivery.learn(cy.did, card?.bytes ?? new Uint8Array())
  for (let day = 0; day < 4; day++) for (const pause of [DAY, 60_000, 60_000]) await wait(pause)
  expect((await cy.call('reconcile.status', {})).problems).toEqual([])
  expect(await readAt(cy)).toEqual(['From the laptop'])
})

it('delivers a reply that a retired computer had signed, but whose mail was lost', async () => {
  const { laptop, bo, relays, start, visit, wait, post, revokeUnread } = await setUp()
  const { id } = await visit(bo, () => post(bo, 'Question'))
  await visit(laptop, async () => {
    await laptop.call('delivery.set-home', {})
    await wait(11_000)
    await laptop.call('feed.reply', { id, text: 'Answer' })
  })
  relays.lose(({ isOwn }) => !isOwn)
  await revokeUnread('keep')
  await start(bo)
  for (const pause of [11_000, 60_000]) await wait(pause)
  expect((await bo.call('feed.thread', { id, stored: true })).replies).toMatchObject([{ text: 'Answer' }])
})

it('gives a kept share back to a named recipient who has lost it', async () => {
  const { laptop, bo, start, visit, wait, revokeUnread } = await setUp()
  const before = bo.image()
  await start(bo)
  await visit(laptop, async () => {
    await laptop.call('delivery.set-home', {})
    await wait(1000)
    await laptop.call('shares.create', { comment: 'For Bo', policy: { people: [bo.did] } })
  })
  await bo.rollBack(before)
  await revokeUnread('keep')
  await start(bo)
  for (const pause of [8 * DAY, 60_000, 60_000]) await wait(pause)
  expect(await textsOn(bo)).toEqual(['For Bo'])
})
