/**
 * One schedule of direct and group chats, with the faults of `schedule.ts` and blocks, deleted chats and long absences. In one
 * of three, no two nodes are ever online together.
 */
import assert from 'node:assert/strict'
import { allowRefusal, chanceOf, DAY, HOUR, stayAway } from './chance.ts'
import { createChatModel } from './chat-model.ts'
import type { Image, Machine } from './machine.ts'
import { type Prepared, startWorld } from './world.ts'

const STEPS = 18
/** A lost envelope is mailed again within a week, and a rejoin then takes a few more visits. */
const DAYS_APART = 12

/** Returns the number of crashes. */
export async function runChatSchedule({ group, images, phrases }: Prepared, seed: number): Promise<number> {
  await using world = await startWorld(images)
  const { machines, wait, collect } = world
  const { below, pick, collectBadly } = chanceOf(`chats ${seed}`)
  const model = createChatModel(machines, group)
  const owner = machines[0] as Machine
  const isApart = seed % 3 === 0
  const steps = [isApart ? 'never online together' : 'connected']
  let absentee: Machine | undefined
  if (isApart) for (const [side, machine] of machines.entries()) machine.side = side

  const otherThan = (machine: Machine): Machine => pick(machines.filter((one) => one !== machine))
  const directChat = async ({ call }: Machine, { did }: Machine): Promise<string> => (await call('chats.open', { who: did })).id
  async function say(machine: Machine, chat: string): Promise<void> {
    const { members } = await machine.call('chats.get', { chat })
    const recipients = machines.filter(({ did }) => members.some(({ id }) => id === did))
    const message = await machine.call('chats.send', { chat, text: `Step ${steps.length}` })
    model.noteWritten(message, machine, recipients)
  }
  async function change(machine: Machine, own: boolean, apply: (target: { chat: string; message: string }) => Promise<unknown>) {
    const target = pick(model.shownAt(machine).filter((message) => message.own === own))
    if (target) await apply({ chat: target.chat, message: target.id })
  }

  const actions = {
    'write to the group': (machine) => say(machine, group),
    'write to a friend': async (machine) => say(machine, await directChat(machine, machine === owner ? otherThan(owner) : owner)),
    'edit': (machine) =>
      change(machine, true, (target) => machine.call('chats.edit', { ...target, text: `Edit ${steps.length}` })),
    'erase': (machine) => change(machine, true, (target) => machine.call('chats.delete-message', { ...target, everyone: true })),
    'react': (machine) =>
      change(machine, false, (target) => machine.call('chats.react', { ...target, emoji: pick(['👍', '🎉']) })),
    async 'delete a chat'(machine) {
      const chat = await directChat(machine, machine === owner ? otherThan(owner) : owner)
      model.noteCleared(machine, chat, false)
      await machine.call('chats.delete', { chat })
      model.noteCleared(machine, chat, machine.node !== undefined)
    },
    async 'is added'(machine) {
      if (machine === owner) return
      model.noteAdded(owner, machine)
      await owner.call('chats.add', { chat: group, who: machine.did })
    },
    async 'is removed'(machine) {
      if (machine === owner) return
      model.departed.add(machine)
      await (below(3)
        ? owner.call('chats.remove', { chat: group, who: machine.did })
        : machine.call('chats.leave', { chat: group }))
    },
    async block(machine) {
      const [blocked] = (await machine.call('people.list', { relation: 'blocked' })).items
      if (blocked) return await machine.call('people.unblock', { who: blocked.id })
      const other = otherThan(machine)
      model.noteBlock(machine, other)
      await machine.call('people.block', { who: other.did })
    },
    collect,
    'collect badly': (machine) => collectBadly(world, machine),
    'lose mailbox': async ({ mailbox }) => mailbox.splice(0),
    'partition': async (machine) => isApart || Object.assign(machine, { side: 1 - machine.side }),
    'skew': async (machine) => Object.assign(machine, { skew: machine.skew ? 0 : pick([DAY, -2 * HOUR, HOUR / 6, -HOUR / 6]) }),
    async stop(machine) {
      if (below(2) > 0 || absentee) return await machine.stop()
      absentee = machine
      steps.push('for 15 days')
      await stayAway(world, machine)
    },
  } satisfies Record<string, (machine: Machine) => Promise<unknown>>
  const often = [
    'write to the group',
    'write to the group',
    'write to the group',
    'write to a friend',
    'collect badly',
    'is added',
  ]
  const choices = [...Object.keys(actions), ...often] as (keyof typeof actions)[]

  async function act(): Promise<void> {
    const [machine, action] = [pick(machines), pick(choices)]
    const victim = below(6) === 0 ? pick([machine, pick(machines)]) : undefined
    if (victim) victim.crashIn = 1 + below(10)
    steps.push(
      `${machine.name} ${machine.node ? action : 'start'}${victim ? ` (${victim.name} fails in ${victim.crashIn})` : ''}`,
    )
    if (!machine.node) return await machine.start()
    await actions[action](machine).catch(allowRefusal)
    await world.quiet()
    await model.observe()
    if (isApart && below(2) === 0) await collectBadly(world, pick(machines))
  }

  /** Ends all faults. Nobody presses retry, and no time is given for a wrong clock to catch up. */
  async function heal(): Promise<void> {
    for (const machine of machines) Object.assign(machine, { skew: 0, crashIn: Infinity }, !isApart && { side: 0 })
    for (const machine of machines) if (!machine.node) await machine.start()
    // A node that crashed right after its restore becomes the home node only now.
    await world.quiet()
    const rounds = isApart ? 2 * DAYS_APART : 5
    for (let round = 1; ; round++) {
      for (const machine of machines) {
        await collect(machine)
        await machine.call('reconcile.resume', {})
        if (!isApart) await machine.call('reconcile.run', {})
        await wait(11_000)
        await model.observe()
      }
      try {
        return model.checkOutcome()
      } catch (error) {
        if (round === rounds) throw error
      }
      await wait(isApart ? DAY / 2 : HOUR / 5)
    }
  }

  /** Once nothing is left to deliver, nothing more goes through a mailbox. */
  async function checkSilence(): Promise<void> {
    const states = await Promise.all(machines.map(({ call }) => call('delivery.status', {})))
    if (states.some(({ pending, onItsWay }) => pending + onItsWay > 0) || machines.some(({ mailbox }) => mailbox.length > 0))
      return
    await wait(HOUR)
    const before = world.network.mailed
    await wait(HOUR)
    assert.equal(world.network.mailed, before, 'Idle nodes use their mailboxes')
  }

  try {
    const restorer = pick(machines)
    const backupAt = below(STEPS / 2)
    const restoreAt = backupAt + 2 + below(2 * STEPS)
    let backup: Image | undefined
    for (let step = 0; step < STEPS; step++) {
      if (step === backupAt && restoreAt < STEPS) {
        steps.push(`${restorer.name} backup`)
        backup = restorer.image()
        await wait(1)
      }
      if (backup && step === restoreAt) {
        steps.push(`${restorer.name} restore`)
        model.noteRestored(restorer)
        await restorer.restore(backup, phrases[machines.indexOf(restorer)] ?? '')
        await restorer.call('shares.keep-links', {})
        restorer.hasChanged = true
        await world.quiet()
        if (restorer === owner) await model.noteLostMembers(owner)
      } else await act()
      await wait(pick([100, 100, 1000, 15_000]))
      await model.observe()
    }
    await heal()
    await checkSilence()
    return machines.reduce((sum, { crashes }) => sum + crashes, 0)
  } catch (cause) {
    throw new Error(`Chats, DELIVERY_SEED=${seed}: ${steps.join(', ')}`, { cause })
  }
}
