/**
 * One schedule in which no two nodes ever run together, from the first invitation on. A seed chooses the visits, what people post
 * and write in them, and the faults: lost and reordered mail, weeks in which mail expires, crashes, and a restore. Once the faults
 * stop, everyone must hold exactly what they are entitled to within the rounds of `visit-rounds.ts`.
 * If the circle takes anonymous posts, its owner also writes those, and restores a backup from before a removal.
 */
import assert from 'node:assert/strict'
import { allowRefusal, chanceOf, DAY, HOUR, namesOf } from './chance.ts'
import { createChatModel } from './chat-model.ts'
import type { Image, Machine } from './machine.ts'
import { trace, watchTraffic } from './trace.ts'
import { createAnonymousModel } from './visit-anonymous.ts'
import { createPostModel } from './visit-posts.ts'
import { EXPECTED_DELAYS, type Missing, ROUNDS, roundsAllowed } from './visit-rounds.ts'
import { type Prepared, startWorld } from './world.ts'

const STEPS = 12
/** A schedule that has missed its bound continues this long, to tell a delay from a loss. */
const MAX_ROUNDS = 10
/** A writer does not send a confirmed message again after this time, so a restored node cannot get it back. */
const RESEND_AGE_MS = 30 * DAY
const ANYONES = [
  'posts',
  'posts',
  'posts to a friend',
  'replies',
  'revokes',
  'writes to the group',
  'writes to a friend',
  'erases',
] as const
const OWNERS = [...ANYONES, 'invites', 'invites', 'removes', 'removes', 'rotates', 'changes the group'] as const

export async function runVisitSchedule(
  { group: circle, chat = '', anonymous, images, phrases }: Prepared,
  seed: number,
): Promise<{ crashes: number; rounds: number }> {
  await using world = await startWorld(images, images.length, 'off')
  const { machines } = world
  let waited = 0
  function wait(milliseconds: number): Promise<void> {
    waited += milliseconds
    return world.wait(milliseconds)
  }
  // The details depend on what the nodes show, so they must not shift the plan, which is then the same for every release.
  const [plan, chance] = [chanceOf(`visits ${seed}`), chanceOf(`details ${seed}`)]
  const { below, pick } = chance
  const [owner, guest] = [machines[0], machines.at(-1)] as [Machine, Machine]
  const posts = createPostModel(machines, circle, chance)
  const chats = createChatModel(machines, chat)
  const anonymousPosts = anonymous ? createAnonymousModel(machines, circle) : undefined
  const held = new Map<Machine, string[]>()
  /** The group's members, as each node showed them last. */
  const rosters = new Map<Machine, string[]>()
  const steps: string[] = []
  let restored: Machine | undefined
  let now = 0

  async function write(writer: Machine, chat: string): Promise<void> {
    const { members } = await writer.call('chats.get', { chat })
    const recipients = machines.filter(({ did }) => members.some(({ id }) => id === did))
    chats.noteWritten(await writer.call('chats.send', { chat, text: `Step ${steps.length}` }), writer, recipients)
  }
  const actions = {
    ...posts.actions,
    'writes to the group': (writer) => write(writer, chat),
    async 'writes to a friend'(writer) {
      const friend = writer === owner ? pick(machines.slice(1)) : owner
      await write(writer, (await writer.call('chats.open', { who: friend.did })).id)
    },
    async erases(writer) {
      const message = pick(chats.shownAt(writer).filter(({ own }) => own))
      if (message) await writer.call('chats.delete-message', { chat: message.chat, message: message.id, everyone: true })
    },
    async 'changes the group'() {
      const one = pick([guest, ...machines.slice(1)])
      if (one === guest) chats.noteAdded(owner, guest)
      else chats.departed.add(one)
      await owner.call(one === guest ? 'chats.add' : 'chats.remove', { chat, who: one.did })
    },
  } satisfies Record<string, (machine: Machine) => Promise<unknown>>

  async function visit(machine: Machine, action?: keyof typeof actions, fault = ''): Promise<void> {
    if (fault === 'lost mailbox') machine.mailbox.length = 0
    if (!machine.node) await machine.start()
    const traffic = watchTraffic(machine, machines)
    anonymousPosts?.watch(machine)
    if (fault === 'crash') machine.crashIn = 1 + below(20)
    if (fault === 'bad mailbox') await chance.collectBadly(world, machine)
    await world.collect(machine)
    await wait(1000)
    machine.crashIn = Infinity
    if (action && machine === guest) await guest.call('circles.accept', { circle }).catch(allowRefusal)
    if (action) await actions[action](machine).catch(allowRefusal)
    if (action && machine === owner && owner.node) await anonymousPosts?.write()
    await wait(11_000)
    trace(`Day ${(waited / DAY).toFixed(1)}: ${machine.name} ${action ?? 'reads'}${fault && ` (${fault})`}: ${traffic.join(' ')}`)
    if (!machine.node) return await machine.stop()
    now = machine.node.context.clock.now()
    await posts.observe(machine)
    await anonymousPosts?.observe(machine)
    await chats.observe()

    const { members = [], state } = (await machine.call('chats.get', { chat }).catch(allowRefusal)) ?? {}
    rosters.set(machine, state === 'active' ? [machine.did, ...members.map(({ id }) => id)] : [])
    held.set(
      machine,
      (await machine.call('reconcile.status', {})).held.map(({ id }) => id),
    )
    // Until the hold ends, a member may still return the roster that names them.
    if (machine === owner && restored === owner && !held.get(owner)?.includes(chat)) await chats.noteLostMembers(owner)
    await machine.stop()
    machine.hasChanged = false
  }

  /** A new or restored member writes to the others once the owner has answered its key package. */
  const awaitsOwner = (writer: Machine, to: Machine): boolean =>
    writer !== owner && to !== owner && (writer === restored || writer === guest || to === guest)

  function* missing(): Iterable<Missing> {
    yield* posts.missing()
    for (const { index, chat, writer, to, readers, time } of chats.missing())
      if (to !== restored || !readers.has(to) || time > now - RESEND_AGE_MS)
        yield { kind: 'message', index, group: chat, from: writer, to, isRelayed: awaitsOwner(writer, to) }
    for (const [to, roster] of rosters)
      if (roster.includes(to.did) && !rosters.get(owner)?.includes(to.did))
        yield { kind: 'removal', group: chat, from: owner, to }
    for (const [to, groups] of held)
      for (const group of groups)
        if (group === circle ? posts.members().includes(to) : !chats.departed.has(to))
          yield { kind: 'end of a hold', group, from: owner, to }
  }

  const describe = ({ to, kind, index, from, group }: Missing): string =>
    `${to.name} lacks ${kind} ${index ?? ''} of ${from.name}${group === chat ? ' in the group' : ''}`

  async function pause(milliseconds: number): Promise<void> {
    if (milliseconds >= DAY) steps.push(`${milliseconds / DAY} d`)
    if (milliseconds > DAY) posts.noteLongPause(milliseconds > 20 * DAY)
    await wait(milliseconds)
  }

  /** The owner's last change reaches at most one of the two members. Then all mail expires, and they return before the owner. */
  async function returnWithoutOwner(): Promise<void> {
    const pair = machines.slice(1, -1)
    const [change, witness] = [plan.pick(['posts', 'revokes', 'removes'] as const), plan.pick([...pair, guest])]
    steps.push(`${owner.name} ${change}`, `${witness.name} reads`)
    await visit(owner, change)
    await visit(witness)
    await pause(25 * DAY)
    steps.push(`${namesOf(pair).join(' and ')} post and return`)
    for (const action of ['posts', undefined] as const) for (const member of pair) await visit(member, action)
    // A list from a backup does not entitle anyone to posts.
    if (!pair.some((member) => member === restored)) posts.checkPassedOn(pair)
  }

  /** Nobody presses a button. Returns the number of rounds. */
  async function heal(): Promise<number> {
    const order: Machine[] = []
    for (const machine of machines) order.splice(plan.below(order.length + 1), 0, machine)
    steps.push(`rounds of ${namesOf(order).join(' ')}`)
    const lastHeld = new Map<string, number>()
    const allowed = (one: Missing): number =>
      roundsAllowed(one, {
        order,
        heldUntil: lastHeld.get(one.from.name + one.group) ?? 0,
        isOwnerRestored: restored === owner,
        areKeysChanging: one.group === chat && (!!restored || !!rosters.get(owner)?.includes(guest.did)),
      })
    let delay: string | undefined
    for (let round = 1; ; round++) {
      await wait(2 * DAY)
      for (const machine of order) await visit(machine)
      for (const [{ name }, groups] of held) for (const group of groups) lastHeld.set(name + group, round)
      const all = [...missing()]
      trace(`After round ${round}: ${all.map(describe).join('; ')}`)
      if (round < ROUNDS) continue
      if (all.length === 0) {
        assert(
          delay === (anonymous ? undefined : EXPECTED_DELAYS[seed]),
          `${delay ?? 'The expected delay is gone'}. Complete after ${round}.`,
        )
        return round
      }
      const late = all.filter((one) => allowed(one) <= round)
      const faults = late.map(describe)
      if (late.length > 0) delay ??= `After ${round} rounds: ${faults.join('; ')}`
      assert(late.length === 0 || round < MAX_ROUNDS, `Lost: ${faults.join('; ')}`)
    }
  }

  try {
    const restorer = anonymous ? owner : plan.pick([owner, ...machines])
    const backupAt = plan.below(STEPS / 2)
    const restoreAt = backupAt + 3 + plan.below(anonymous ? STEPS / 3 : STEPS)
    let backup: Image | undefined
    for (let step = 0; step < STEPS; step++) {
      if (step === backupAt && restoreAt < STEPS) {
        steps.push(`${restorer.name} backup`)
        backup = restorer.image()
        posts.noteBackup()
      }
      await pause(plan.below(8) === 0 ? plan.pick([10 * DAY, 25 * DAY]) : plan.pick([HOUR, HOUR, DAY]))
      if (backup && step === restoreAt) {
        steps.push(`${restorer.name} restore`)
        restored = restorer
        for (const model of [posts, chats, anonymousPosts]) model?.noteRestored(restorer)
        await restorer.restore(backup, phrases[machines.indexOf(restorer)] ?? '')
        await restorer.call('shares.keep-links', {})
      }
      const isRemoval = anonymous && step === backupAt + 1
      const machine = step === restoreAt || isRemoval ? restorer : plan.pick([owner, ...machines])
      const action = isRemoval ? 'removes' : plan.pick(machine === owner ? OWNERS : ANYONES)
      const fault = plan.pick(['', '', '', '', 'bad mailbox', 'lost mailbox', 'crash'])
      steps.push(`${machine.name} ${action}${fault && ` (${fault})`}`)
      await visit(machine, action, fault)
    }
    if (seed % 5 === 0) await returnWithoutOwner()
    const rounds = await heal()
    // Two more rounds bring the last receipts, and repair those that were lost.
    for (let round = 0; round < ROUNDS; round++) {
      await wait(2 * DAY)
      for (const machine of machines) await visit(machine)
    }
    chats.checkOutcome((to, time) => to === restored && time <= now - RESEND_AGE_MS)
    anonymousPosts?.checkOutcome()
    trace(`Seed ${seed} took ${rounds} rounds: ${steps.join(', ')}`)

    return { rounds, crashes: machines.reduce((sum, { crashes }) => sum + crashes, 0) }
  } catch (cause) {
    throw new Error(`${anonymous ? 'Anonymous' : 'Visits'}, DELIVERY_SEED=${seed}: ${steps.join(', ')}`, { cause })
  }
}
