/**
 * One schedule in which Ada has two computers, and no two nodes ever run together. A seed chooses the visits, the switches, what
 * people write, and the faults: lost mail, crashes, days without a visit, and work without a network. Once the faults stop, both
 * computers and her friend must hold every post and message once, and exactly one computer must be the home node.
 */
import assert from 'node:assert/strict'
import { allowRefusal, chanceOf, DAY, HOUR } from './chance.ts'
import { chatsOf, type PreparedComputers, startComputerWorld, textsOn } from './computer-world.ts'
import type { Machine } from './machine.ts'

const STEPS = 10
/** A lost claim, the new chat keys and the messages that were sent again can each take a round. */
const MAX_ROUNDS = 4

/** Returns the number of crashes. */
export async function runComputerSchedule({ images, group: circle }: PreparedComputers, seed: number): Promise<number> {
  await using world = startComputerWorld(images)
  const { machines, relays, offline, wait, visit } = world
  const [desktop, laptop, bo, cy] = machines as [Machine, Machine, Machine, Machine]
  const { below, pick } = chanceOf(`computers ${seed}`)
  const chats = Object.entries(await visit(bo, () => chatsOf(bo, desktop)))
  const steps: string[] = []
  const written: string[] = []
  /** Ada's circle posts after Cy's removal. A computer can know of that only if its mail was sent and not lost. */
  const secret: string[] = []
  let isRemoved = false
  let isMailReliable = true

  async function write(machine: Machine): Promise<void> {
    const [name, chat] = pick(chats)
    const isPublic = below(3) === 0
    const [text, comment] = [`${name} ${steps.length}`, `${isPublic ? 'public' : 'circle'} ${steps.length}`]
    await machine.call('chats.send', { chat, text })
    written.push(text)
    await machine.call('shares.create', { comment, policy: isPublic ? { public: true } : { circles: [circle] } })
    written.push(comment)
    if (isRemoved && isMailReliable && !isPublic && machine !== bo) secret.push(comment)
  }

  async function visitWithFaults(machine: Machine): Promise<void> {
    const isAda = machine.did === desktop.did
    const fault = pick(['', '', '', '', '', 'lost mail', 'crash', 'offline'])
    const [switches, removes] = [isAda && below(3) > 0, isAda && !isRemoved && below(4) === 0]
    steps.push([machine.name, switches && 'switches', removes && 'removes', fault && `(${fault})`].filter(Boolean).join(' '))
    if (fault === 'lost mail') {
      const lost = relays.stored().filter(() => below(3) === 0)
      relays.lose((mail) => lost.includes(mail))
      if (lost.some(({ isOwn }) => isOwn)) isMailReliable = false
    }
    if (fault === 'offline') offline.add(machine)
    if (fault === 'offline' && removes) isMailReliable = false
    if (fault === 'crash') {
      await machine.start()
      machine.crashIn = 1 + below(30)
      await wait(1000)
      machine.crashIn = Infinity
    }
    await visit(machine, async () => {
      if (switches) await machine.call('delivery.set-home', {}).then(() => wait(1000))
      if (removes) await machine.call('circles.remove', { circle, who: cy.did })
      isRemoved ||= removes
      if (machine === cy) await checkRemoved()
      else await write(machine).catch(allowRefusal)
    })
    offline.clear()
  }
  async function checkRemoved(): Promise<void> {
    const leaked = (await textsOn(cy)).filter((text) => secret.includes(text))
    assert(leaked.length === 0, `Outsider: cy reads ${leaked.join()}`)
  }

  /** Everyone visits in one order and then in the opposite one. Returns what is still wrong. */
  async function round(): Promise<string[]> {
    const faults = new Map<Machine, string[]>()
    const homes = new Map<Machine, boolean>()
    await wait(2 * DAY)
    for (const machine of [desktop, laptop, bo, cy, laptop, desktop])
      await visit(machine, async () => {
        if (machine === cy) return await checkRemoved()
        const texts = await textsOn(machine)
        assert(new Set(texts).size === texts.length, `${machine.name} has something twice`)
        faults.set(
          machine,
          written.flatMap((text) => (texts.includes(text) ? [] : `${machine.name} lacks ${text}`)),
        )
        homes.set(machine, (await machine.call('delivery.status', {})).home.here)
      })
    return [...faults.values(), homes.get(desktop) === homes.get(laptop) ? 'not one home node' : []].flat()
  }

  try {
    for (let step = 0; step < STEPS; step++) {
      await wait(pick([HOUR, HOUR, HOUR, DAY, 3 * DAY]))
      await visitWithFaults(pick([desktop, desktop, laptop, laptop, bo, bo, cy]))
    }
    let faults = await round()
    for (let rounds = 1; rounds < MAX_ROUNDS && faults.length > 0; rounds++) faults = await round()
    assert(faults.length === 0, `After ${MAX_ROUNDS} rounds: ${faults.join('; ')}`)
    assert.deepEqual(
      machines.flatMap(({ errors }) => errors),
      [],
    )
    return machines.reduce((sum, { crashes }) => sum + crashes, 0)
  } catch (cause) {
    throw new Error(`Computers, DELIVERY_SEED=${seed}: ${steps.join(', ')}`, { cause })
  }
}
