/** Runs a schedule on the nodes and in the model, and compares both ways: nothing forbidden is readable, and nothing promised is missing. */
import { isVivimError } from '../../node-core/contract/errors.ts'
import { actionsIn } from './actions.ts'
import { drawSchedule } from './draw.ts'
import { levelsFor } from './levels.ts'
import { type Depth, readAs } from './reads.ts'
import { firstState, MUST, NAMES, NEVER, PARTIES, type Party, type State, WORD_KINDS } from './state.ts'
import type { Step } from './step-inputs.ts'
import { apply } from './steps.ts'
import { type PreparedReaders, type ReadersWorld, startReaders } from './world.ts'

const PLANTED = new RegExp(String.raw`zq(?:${WORD_KINDS.join('|')})\d{3}|${NAMES.join('|')}`, 'g')
/** `READERS_TRACE=WORD` prints each place where that word is read. */
const TRACED = process.env['READERS_TRACE']
const STEPS_BETWEEN_CHECKS = 13
const wordsIn = (text: string): string[] => text.toLowerCase().match(PLANTED) ?? []

const describe = ({ kind, actor, ...rest }: Step, index: number): string =>
  `${index + 1}. ${actor} ${kind} ${JSON.stringify(rest, (_, value) => (value === false ? undefined : value)).replaceAll('"', '')}`

/** `words` are all that were planted so far. Without them, only what is forbidden counts. */
async function compare(
  world: ReadersWorld,
  state: State,
  party: Party,
  depth: Depth,
  words: Iterable<string> = [],
): Promise<string[]> {
  const sources = new Map<string, Set<string>>()
  for (const [source, text] of await readAs(world, state, party, depth, state.now + world.ids.size)) {
    for (const word of wordsIn(text)) sources.set(word, (sources.get(word) ?? new Set()).add(source))
    const at = TRACED ? text.toLowerCase().indexOf(TRACED) : -1
    if (at >= 0) console.log(`${state.now} ${party} ${source}: ${text.slice(Math.max(0, at - 200), at + 200)}`)
  }
  const levelOf = levelsFor(state, party)
  return [
    ...[...sources].flatMap(([word, from]) =>
      levelOf(word) === NEVER ? `${party} reads ${word} in ${[...from].join(', ')}` : [],
    ),
    ...[...words].flatMap((word) => (levelOf(word) === MUST && !sources.has(word) ? `${party} lacks ${word}` : [])),
  ]
}

/** Returns the differences, each after the number of the step at which it first showed. */
export async function differencesIn(prepared: PreparedReaders, steps: readonly Step[], last: Depth = 'all'): Promise<string[]> {
  await using world = await startReaders(prepared)
  const { computers, laptop, settle } = world
  const actions = actionsIn(world)
  const state = firstState()
  const differences = new Map<string, string>()
  function note(found: string[]): void {
    for (const one of found)
      if (!differences.has(one.split(' in ')[0] as string))
        differences.set(one.split(' in ')[0] as string, `after ${state.now}: ${one}`)
  }
  async function check(depth: Depth): Promise<void> {
    await settle(11_000, 60_000)
    // After a restore, the other computers must be paired again.
    const hasLaptop = state.now === steps.length && !state.restored && steps.some(({ onLaptop }) => onLaptop)
    if (hasLaptop) await world.openLaptop()
    const words = new Set(wordsIn(JSON.stringify(state)))
    for (const party of PARTIES) if (party !== 'laptop' || hasLaptop) note(await compare(world, state, party, depth, words))
  }

  let checked = 0
  for (const step of steps) {
    if (step.kind === 'restore') await check('main')
    const before = state.restored && structuredClone(state)
    apply(state, step)
    if (step.onLaptop) await world.openLaptop()
    const machine = step.onLaptop ? laptop : computers[step.actor]
    try {
      await actions[step.kind](step as never, { state, machine, call: machine.call as never })
    } catch (error) {
      if (!isVivimError(error) || error.code === 'internal') throw new Error(`Step ${state.now} failed.`, { cause: error })
      // After a restore, Ada may lack the post, the circle or the role that the model knows of.
      if (before) Object.assign(state, before, { now: state.now })
      else if (!step.isForbidden)
        return [...differences.values(), `step ${state.now} was refused: ${error.code} ${error.detail ?? ''}`]
    }
    // What closes a conversation does so at once, and not only when its copies have been erased.
    const closes = step.kind === 'delete' || (step.kind === 'setPrivate' && step.to)
    if (closes && machine === computers.ada && !state.absent) note(await compare(world, state, 'token', 'lists'))
    await settle(...(laptop.node ? [1000, 11_000, 11_000] : [3000]))
    await laptop.stop()
    // A post ends on time even if its author is away.
    if (step.kind === 'wait' && state.absent) {
      const expired = state.posts.flatMap(({ timing, comment }) => (timing === 'expired' ? comment : []))
      for (const party of Object.keys(computers) as Party[])
        if (party !== state.absent.who)
          note((await compare(world, state, party, 'lists')).filter((one) => expired.some((word) => one.includes(word))))
    }
    if (state.absent || state.now - checked < STEPS_BETWEEN_CHECKS || steps.length - state.now < STEPS_BETWEEN_CHECKS / 2)
      continue
    checked = state.now
    await check('main')
  }
  await check(last)
  return [...differences.values()]
}

export async function runReadersSchedule(prepared: PreparedReaders, seed: number): Promise<number> {
  const steps = drawSchedule(seed)
  const fail = (cause: unknown): never => {
    throw new Error(`Schedule ${seed} of readers:\n  ${steps.map(describe).join('\n  ')}`, { cause })
  }
  const differences = await differencesIn(prepared, steps).catch((error) => fail(`${error.stack}\n${error.cause?.stack}`))
  return differences.length > 0 ? fail(differences.join('\n  ')) : 0
}
