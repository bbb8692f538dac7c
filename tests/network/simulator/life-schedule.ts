/**
 * One account's life. Ada has up to three computers and two friends. The seed's remainder chooses one of the events in
 * `life-events.ts`. The seed also chooses the visits around it, the switches, what people write, Ada's restrictions and edits, and the
 * faults: lost mail, crashes, days without a visit, and work without a network. The rules are in `life-rules.ts`.
 */
import assert from 'node:assert/strict'
import { allowRefusal, chanceOf, DAY, HOUR } from './chance.ts'
import { startComputerWorld } from './computer-world.ts'
import { lifeEvents } from './life-events.ts'
import { Life } from './life-model.ts'
import { type Findings, faultsIn, findingsOn } from './life-rules.ts'
import { arrive, becomeHome, leave, settle, visit } from './life-visits.ts'
import { MACHINES, type PreparedLife } from './life-world.ts'
import type { Machine } from './machine.ts'
import { decide, faultsLoggedBy, waitingOn } from './own-computers.ts'
import { trace } from './trace.ts'

/** A life without an event has more visits instead. */
const VISITS = { withEvent: 3, without: 8 }
/** A lost claim, the new chat keys and the messages that were sent again can each take a round. */
const MAX_ROUNDS = 4

async function visitWithFaults(life: Life, mayLoseOwnMail: boolean): Promise<void> {
  const { world, pick, computers, bo, cy } = life
  const machine = pick([...computers, ...computers, bo, cy])
  const oneIn = (count: number): boolean => pick([...Array(count).keys()]) === 0
  const fault = pick(['', '', '', 'lost mail', 'crash', 'offline'])
  life.steps.push(`${machine.name}${fault && ` (${fault})`}`)
  if (fault === 'lost mail') {
    // The number of mails varies between runs, and must not change the later choices.
    const { below } = chanceOf(life.steps.join())
    const lost = world.relays.stored().filter(({ isOwn }) => below(3) === 0 && (mayLoseOwnMail || !isOwn))
    world.relays.lose((mail) => lost.includes(mail))
  }
  if (fault === 'offline') world.offline.add(machine)
  if (fault === 'crash') {
    await machine.start()
    machine.crashIn = 1 + pick([...Array(30).keys()])
    await world.wait(1000)
    machine.crashIn = Infinity
  }
  await visit(life, machine, async () => {
    const isAda = computers.includes(machine)
    if (isAda && computers.length > 1 && oneIn(2)) await becomeHome(life, machine)
    if (isAda && oneIn(3)) await life.edit(machine)
    if (isAda && oneIn(3)) await life.close(machine)
    // Conflicting edits need at least two computers.
    const hiding = isAda && computers.length > 1 && chanceOf(`hiding ${life.steps}`).pick(['close', 'edit', '', ''] as const)
    if (hiding) await life[hiding](machine, 'hidden')
    if (machine !== cy) await life.write(machine).catch(allowRefusal)
  })
  world.offline.clear()
}

/** Ada is asked once about a thief's later changes, and discards them. A second question stays a fault. */
async function inspect(life: Life, machine: Machine): Promise<Findings> {
  if (life.mayHearFromThief && life.computers.includes(machine) && (await waitingOn(machine)).length > 0) {
    life.steps.push(`${machine.name} discards`)
    life.mayHearFromThief = false
    await decide(machine, 'discard')
  }
  return await findingsOn(life, machine)
}

/** No two nodes run together. Ada's computers come twice. */
async function roundApart(life: Life): Promise<string[]> {
  const findings = new Map<Machine, Findings>()
  await life.world.wait(2 * DAY)
  for (const machine of [...life.computers, life.bo, life.cy, ...life.computers.toReversed()])
    await visit(life, machine, async () => findings.set(machine, await inspect(life, machine)))
  return faultsIn(life, findings)
}

async function roundTogether(life: Life): Promise<string[]> {
  const everyone = [...life.computers, life.bo, life.cy]
  await life.world.wait(life.bo.node ? 2 * DAY : HOUR)
  await arrive(life, ...everyone)
  await life.world.wait(60_000)
  await settle(life)
  const findings = new Map<Machine, Findings>()
  for (const machine of everyone) findings.set(machine, await inspect(life, machine))
  return faultsIn(life, findings)
}

/** Returns the number of crashes. */
export async function runLifeSchedule(prepared: PreparedLife, seed: number): Promise<number> {
  const { below, pick } = chanceOf(`life ${seed}`)
  const event = lifeEvents[seed % lifeEvents.length] ?? assert.fail()
  await using world = startComputerWorld(prepared.images.get(pick(event.computers)), MACHINES)
  const life = new Life(world, prepared, pick)
  const isUneventful = event === lifeEvents[0]
  const visits = isUneventful ? VISITS.without : VISITS.withEvent
  const eventAt = isUneventful ? 0 : below(visits + 1)
  const round = isUneventful || below(5) === 0 ? roundApart : roundTogether
  life.steps.push(`${life.computers.length} computers`)
  try {
    for (let step = 0; step <= visits; step++) {
      await world.wait(pick([HOUR, HOUR, HOUR, DAY, 3 * DAY]))
      if (step === eventAt) {
        life.steps.push(event.name.toUpperCase())
        await event.run(life)
        await leave(life)
        // What a lost computer mailed in vain, no surviving one has held.
      } else await visitWithFaults(life, step > eventAt)
    }
    life.steps.push(round === roundApart ? 'they stay apart' : 'they come together')
    for (let rounds = 1, faults = await round(life); faults.length > 0; rounds++, faults = await round(life)) {
      trace(`After round ${rounds}: ${faults.join('; ')}`)
      assert(rounds < MAX_ROUNDS, `After ${MAX_ROUNDS} rounds: ${faults.join('; ')}`)
    }
    const errors = [...life.computers, life.bo, life.cy].flatMap(faultsLoggedBy)
    assert(errors.length === 0, `Logged: ${errors.map((one) => `${Reflect.get(one, 'message')}: ${Reflect.get(one, 'err')}`)}`)
    return world.machines.reduce((sum, { crashes }) => sum + crashes, 0)
  } catch (cause) {
    throw new Error(`Life, DELIVERY_SEED=${seed}: ${life.steps.join(', ')}`, { cause })
  }
}
