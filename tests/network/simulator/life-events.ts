/** The things that happen to an account. Each begins with all machines off. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mergeLibraries } from '../../../node-core/app/restore/merge.ts'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { newPhrase } from '../../../node-core/crypto/phrase.ts'
import { DAY, HOUR } from './chance.ts'
import { type Life, RESTRICTIONS, SHARED_RESTRICTIONS } from './life-model.ts'
import { checkNow, heldOn, problemsOn } from './life-rules.ts'
import { arrive, becomeHome, leave, meet, settle, visit, visitOffline } from './life-visits.ts'
import type { Machine } from './machine.ts'
import { decide, deviceOf, nodeOf, pairAgain, titlesForToken } from './own-computers.ts'

const MINUTE = 60_000
const laptopOf = ({ computers }: Life): Machine => computers[1] as Machine
const loseMailToFriends = ({ world }: Life): void => world.relays.lose(({ isOwn }) => !isOwn)

async function workOnLaptop(life: Life): Promise<void> {
  const laptop = laptopOf(life)
  if (life.pick([true, false])) await becomeHome(life, laptop)
  await life.close(laptop)
  await life.write(laptop)
}

async function homeOf({ computers }: Life): Promise<Machine> {
  for (const machine of computers) if ((await machine.call('delivery.status', {})).home.here) return machine
  assert.fail('Untrue: no computer is the home node')
}

/** The desktop is offline when it revokes the laptop, so it has not read the laptop's last mail. */
async function laptopIsStolen(life: Life): Promise<void> {
  const { world, desktop } = life
  const laptop = laptopOf(life)
  const device = await visit(life, laptop, () => workOnLaptop(life).then(() => deviceOf(laptop)))
  life.computers = life.computers.filter((one) => one !== laptop)
  await visitOffline(life, desktop, () => desktop.call('devices.revoke', { device }))
  await visit(life, desktop, () => decide(desktop, 'keep'))
  await world.wait(HOUR)
  const comment = 'by the thief'
  life.absent.push(comment)
  await world.visit(laptop, async () => {
    await laptop.call('people.block', { who: life.bo.did })
    await laptop.call('shares.create', { comment, policy: { circles: [life.ids.circle] } })
  })
  await visit(life, desktop, async () => assert(await titlesForToken(desktop), 'The thief has paused the desktop again'))
  life.mayHearFromThief = life.computers.length > 1
}

/** The laptop's last words reach only Bo, or nobody. The others must get them by catching up. */
async function laptopIsRetired(life: Life): Promise<void> {
  const { desktop } = life
  const laptop = laptopOf(life)
  const device = await visit(life, laptop, async () => {
    await becomeHome(life, laptop)
    await life.post(laptop, 'circle')
    await life.post(laptop)
    return deviceOf(laptop)
  })
  if (life.pick([true, false])) await visit(life, life.bo)
  life.world.relays.lose(({ isOwn, sender }) => !isOwn && sender === laptop.name)
  life.computers = life.computers.filter((one) => one !== laptop)
  const revoke = () => desktop.call('devices.revoke', { device, changes: 'keep' })
  const isOffline = life.pick([false, true])
  if (isOffline) await visitOffline(life, desktop, revoke)
  // No surviving computer holds the laptop's last changes before this visit.
  await visit(life, desktop, isOffline ? undefined : revoke)
}

async function laptopIsRestored(life: Life): Promise<void> {
  const laptop = laptopOf(life)
  const device = await visit(life, laptop, async () => deviceOf(laptop))
  const backup = laptop.image()
  await arrive(life, laptop)
  await life.capture(laptop, 'After the backup')
  await workOnLaptop(life)
  await meet(life)
  await leave(life, laptop)
  const restored = life.world.add('restored')
  life.computers = life.computers.with(1, restored)
  await restored.restore(backup, life.phrase)
  life.restored.add(restored)
  await restored.call('devices.revoke', { device })
  await restored.call('shares.keep-links', {})
  await settle(life)
  for (const machine of life.computers) await checkNow(life, machine)
  await decide(life.pick(life.computers), 'keep')
  await meet(life)
}

/** After a theft, Ada recovers on an empty computer, replaces the root key, and pairs the desktop, which has survived. */
async function rootKeyIsReplaced(life: Life): Promise<void> {
  const { world, phrase, desktop } = life
  const laptop = laptopOf(life)
  await arrive(life, laptop)
  await life.capture(laptop, 'Before the theft')
  await workOnLaptop(life)
  await meet(life)
  await leave(life, ...life.computers.slice(1))
  const fresh = world.add('fresh')
  fresh.answersPairing = true
  await fresh.recover(phrase)
  life.restored.add(fresh)
  await fresh.call('account.succeed', { phrase, keep: [] })
  await fresh.call('profile.set', { handle: 'ada' })
  await world.wait(11_000)
  life.computers = [desktop, fresh]
  await pairAgain(world, desktop, fresh)
  fresh.answersPairing = false
  await meet(life)
}

/** One computer closes things while it is offline. Another edits the same things later, and tells the friends. */
async function changesConflict(life: Life): Promise<void> {
  const closer = life.pick(life.computers)
  const editor = life.pick(life.computers.filter((one) => one !== closer))
  const kinds = new Set([life.pick(SHARED_RESTRICTIONS), life.pick(RESTRICTIONS), 'hidden' as const])
  await visitOffline(life, closer, async () => {
    for (const kind of kinds) await life.close(closer, kind)
  })
  await life.world.wait(HOUR)
  await visit(life, editor, async () => {
    if (life.pick([true, false])) await becomeHome(life, editor)
    for (const kind of kinds) await life.edit(editor, kind)
  })
}

async function folderIsRolledBack(life: Life): Promise<void> {
  const { world, desktop, bo, cy, closed } = life
  const [image, written, closedBefore] = [desktop.image(), life.written, new Set(closed)]
  life.written = [...written]
  await world.wait(HOUR)
  await arrive(life, bo, desktop)
  await life.close(desktop, closed.has('member') ? undefined : 'member')
  await life.write(life.pick([desktop, bo]))
  await world.wait(2 * MINUTE)
  await leave(life)
  await desktop.rollBack(image)
  life.onlyForBo.push(...life.written.filter((text) => !written.includes(text) && text.startsWith(desktop.name)))
  life.written = life.written.filter((text) => !life.onlyForBo.includes(text))
  // No friend knows of these, and the node says that they may be lost.
  for (const one of closed) if (!closedBefore.has(one) && !SHARED_RESTRICTIONS.includes(one)) closed.delete(one)
  life.known.set(desktop, closedBefore)
  life.alarms.add('rolled-back')
  life.restored.add(desktop)

  await world.wait(HOUR)
  await arrive(life, desktop, cy)
  await life.post(desktop, 'circle')
  life.notForCy.push(life.written.at(-1) ?? '')
  await life.say(desktop, 'direct')
  await settle(life)
  for (const machine of [cy, desktop]) await checkNow(life, machine)
  if (!closedBefore.has('member'))
    assert((await problemsOn(desktop)).includes('rolled-back'), 'Untrue: the desktop says nothing of the roll-back')
  await visit(life, desktop, () => desktop.call('shares.keep-links', {}))
}

/** Both copies stay on until they warn. Ada then pairs them, or stops one. */
async function folderIsCopied(life: Life): Promise<void> {
  const { world, desktop, bo } = life
  const twin = world.add('twin', desktop.image())
  life.known.set(twin, new Set(life.known.get(desktop)))
  for (const kind of ['rolled-back', 'copy-running']) life.alarms.add(kind)
  for (const one of [desktop, twin]) life.restored.add(one)
  desktop.answersPairing = true
  await arrive(life, bo, desktop, twin)
  for (const _ of [1, 2, 3]) await life.say(bo).then(() => world.wait(1000))
  for (const pause of [10 * MINUTE, MINUTE, MINUTE]) await world.wait(pause)
  for (const one of [desktop, twin]) assert((await problemsOn(one)).includes('copy-running'), `Untrue: ${one.name} does not warn`)
  await life.write(bo)
  await world.wait(1000)
  if (life.pick([true, false])) {
    life.steps.push('pairs them')
    await pairAgain(world, twin, desktop)
    life.computers.push(twin)
    await meet(life)
  }
  desktop.answersPairing = false
}

async function clockIsAhead(life: Life): Promise<void> {
  const { world, bo } = life
  const machine = life.pick(life.computers)
  await visit(life, machine, async () => {
    await becomeHome(life, machine)
    const [people, date] = [[bo.did], nodeOf(machine).context.clock.now() + 100 * DAY]
    await machine.call('shares.create', { comment: 'scheduled', policy: { people, starts: date } })
    await machine.call('shares.create', { comment: 'active', policy: { people, expires: date } })
  })
  life.absent.push('scheduled')
  life.shareStates.set('scheduled', 'scheduled')
  life.written.push('active')
  machine.skew = 365 * DAY
  await world.start(bo, machine)
  await settle(life)
  assert(!(await heldOn(life, bo)).includes('scheduled'), 'Opened: bo reads the scheduled post')
  await leave(life)
  machine.skew = 0
}

/** Ada had used a computer under another account before she restored hers there. Cursor's reader would claim this text. */
async function libraryIsMerged(life: Life): Promise<void> {
  const { world } = life
  const [spare, into] = [world.add('spare'), life.pick(life.computers)]
  world.offline.add(spare)
  await world.start(spare, into)
  const text = `Plan\n\n${JSON.stringify({ role: 'user', message: { content: [{ type: 'text', text: 'secret' }] } })}\n`
  const { id } = await spare.call('library.capture', { text, title: 'Diary' })
  await spare.call('projects.set-private', { conversations: [id], private: true })
  life.titles.push('Diary')
  life.privateTitles.push('Diary')
  await life.capture(spare, 'Recipe')
  await mergeLibraries(nodeOf(spare).forMerging(), nodeOf(into).forMerging())
  await spare.stop()
  await meet(life)
}

/** Cy hosts a friend of Ada's. The account is deleted while Ada is away for longer than mail is kept. */
async function hostedFriendIsDeleted(life: Life): Promise<void> {
  const { world, cy } = life
  await arrive(life, cy, ...life.computers)
  await settle(life)
  const home = await homeOf(life)
  const connect = (from: Machine, to: Machine, account: string): void =>
    nodeOf(from).delivery.addTransport({
      name: 'simulated',
      reaches: (card) => card.account === account && to.node !== undefined,
      send: (_, envelope) => nodeOf(to).delivery.receive(envelope),
    })
  const { code } = await cy.call('hosting.create-invite', {})
  const { did } = await cy.call('hosting.sign-up', { code, phrase: newPhrase(randomBytes) })
  connect(cy, home, home.did)
  connect(home, cy, did)
  const { call } = inProcessClient(nodeOf(cy), did)
  await call('profile.set', { handle: 'di' })
  await home.call('people.follow', { who: (await call('delivery.invite', {})).link })
  await world.wait(1000)
  const comment = 'by a deleted account'
  await call('shares.create', { comment, policy: { people: [home.did] } })
  await settle(life)
  assert((await heldOn(life, home)).includes(comment), `Lost: ${home.name} lacks ${comment}`)
  await leave(life, ...life.computers)
  await world.whileTimePasses(cy.call('hosting.delete', { did }))
  await world.wait(MINUTE)
  loseMailToFriends(life)
  life.absent.push(comment)
  await arrive(life, home)
  await world.wait(11 * MINUTE)
}

/** `computers`: how many Ada may have at the start. */
export const lifeEvents: { name: string; computers: number[]; run(life: Life): Promise<void> }[] = [
  { name: 'nothing happens', computers: [2, 2, 3], run: async () => {} },
  { name: 'the root key is replaced', computers: [2, 2, 3], run: rootKeyIsReplaced },
  { name: 'the laptop is replaced from its backup', computers: [2, 2, 3], run: laptopIsRestored },
  { name: 'the laptop is stolen', computers: [2, 2, 3], run: laptopIsStolen },
  { name: 'the laptop is retired', computers: [2, 2, 3], run: laptopIsRetired },
  { name: 'two computers change the same things', computers: [2, 2, 3], run: changesConflict },
  { name: 'the folder is rolled back', computers: [1], run: folderIsRolledBack },
  { name: 'the folder is copied', computers: [1], run: folderIsCopied },
  { name: 'the clock is a year ahead', computers: [1, 2], run: clockIsAhead },
  { name: 'another library is merged', computers: [1, 2], run: libraryIsMerged },
  { name: 'a hosted friend is deleted', computers: [1, 2], run: hostedFriendIsDeleted },
]
