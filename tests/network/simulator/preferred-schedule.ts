/**
 * Ada's preferred home goes down three times while Bo is offline, and her laptop stands in: six switches. A seed chooses how it
 * goes down, for how long, and whether the laptop still runs when it returns. It must be the home node within two minutes of each
 * start, and in the end both computers and Bo must hold every post and message once.
 */
import assert from 'node:assert/strict'
import { chanceOf, DAY, HOUR } from './chance.ts'
import { chatsOf, type PreparedComputers, startComputerWorld, textsOn } from './computer-world.ts'
import type { Machine } from './machine.ts'

const OUTAGES = 3
const MAX_ROUNDS = 4

export async function runPreferredSchedule({ images, group: circle }: PreparedComputers, seed: number): Promise<number> {
  await using world = startComputerWorld(images)
  const { machines, wait, visit, start, quit } = world
  const [server, laptop, bo] = machines as [Machine, Machine, Machine]
  const { pick } = chanceOf(`preferred ${seed}`)
  const chats = Object.entries(await visit(bo, () => chatsOf(bo, server)))
  const steps: string[] = []
  const written: string[] = []

  async function write({ call, name }: Machine): Promise<void> {
    const comment = `${name} ${written.length}`
    await call('shares.create', { comment, policy: { circles: [circle] } })
    written.push(comment)
    for (const [kind, chat] of chats) written.push((await call('chats.send', { chat, text: `${comment} ${kind}` })).text)
  }
  async function becomesHome(machine: Machine): Promise<void> {
    for (let waited = 0; !(await machine.call('delivery.status', {})).home.here; waited += 15_000) {
      assert(waited < 120_000, `${machine.name} is not the home node`)
      await wait(15_000)
    }
  }
  async function lacking(machine: Machine): Promise<string[]> {
    const texts = await textsOn(machine)
    assert(new Set(texts).size === texts.length, `${machine.name} has something twice`)
    return written.flatMap((text) => (texts.includes(text) ? [] : `${machine.name} lacks ${text}`))
  }

  try {
    await start(server)
    await server.call('computers.prefer', {})
    await visit(laptop, () => laptop.call('computers.remember', { remembered: true }))
    for (let outage = 0; outage < OUTAGES; outage++) {
      const [end, standIn] = [pick(['quits', 'is killed', 'is killed while sending']), pick(['runs', 'quits', 'is killed'])]
      steps.push(`server ${end}, laptop ${standIn}`)
      await write(server)
      if (end !== 'is killed while sending') await wait(1000)
      await (end === 'quits' ? quit(server) : server.stop())
      if (outage === 0) await visit(bo, () => write(bo))
      await wait(pick([1000, HOUR, DAY]))
      await start(laptop)
      await write(laptop)
      await becomesHome(laptop)
      await wait(1000)
      if (standIn !== 'runs') await (standIn === 'quits' ? quit(laptop) : laptop.stop())
      await start(server)
      await becomesHome(server)
    }
    // Bo writes to the keys from before all six switches.
    world.offline.add(bo)
    await visit(bo, () => write(bo))
    world.offline.clear()
    for (let round = 1; ; round++) {
      const faults: string[] = []
      for (const machine of [bo, laptop]) faults.push(...(await visit(machine, () => wait(15_000).then(() => lacking(machine)))))
      faults.push(...(await lacking(server)))
      if (faults.length === 0) break
      assert(round < MAX_ROUNDS, `After ${MAX_ROUNDS} rounds: ${faults.join('; ')}`)
      await wait(HOUR)
    }
    await becomesHome(server)
    assert.deepEqual(
      machines.flatMap(({ errors }) => errors),
      [],
    )
    return 0
  } catch (cause) {
    throw new Error(`Preferred home, DELIVERY_SEED=${seed}: ${steps.join('; ')}`, { cause })
  }
}
