/** Compares what each party can read with the model. It changes how threads start, so it needs a process of its own. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { api } from '../../node-core/contract/api/index.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { soak, testSeed } from '../kit/soak.ts'
import { takeShortcuts } from '../network/simulator/shortcuts.ts'
import { protectiveSteps, protectiveWithoutStep } from './actions.ts'
import { drawSchedule, seedsForEveryKind } from './draw.ts'
import { inputsFor, notRead, readMethods, readTools } from './reads.ts'
import { runReadersSchedule } from './schedule.ts'
import { kinds } from './steps.ts'
import { type PreparedReaders, prepareReaders } from './world.ts'

const SOAK_SEEDS = 200
const seedsFrom = (first: number, length: number): number[] => Array.from({ length }, (_, index) => first + index)

const quickSeeds = seedsForEveryKind(seedsFrom(1, SOAK_SEEDS))

describe('the model’s lists', () => {
  it('have a step, or a reason to have none, for exactly the protective methods', () => {
    const protective = Object.entries<Method>(api).flatMap(([name, { protective }]) => (protective ? name : []))
    expect([...Object.keys(protectiveSteps), ...Object.values(protectiveWithoutStep).flat()].sort()).toEqual(protective.sort())
  })

  it('have valid inputs for every read method and tool', () => {
    const invalid = [...readMethods, ...readTools].filter(([, { input }]) =>
      inputsFor(input).some((one) => !input.safeParse(one).success),
    )
    expect(invalid.map(([name]) => name)).toEqual([])
  })

  it('leave out only methods that exist', () => {
    expect(Object.keys(api)).toEqual(expect.arrayContaining(Object.values(notRead).flat()))
  })

  it('give every kind of step to a seed that `npm test` runs', () => {
    const drawn = new Set(quickSeeds.flatMap((seed) => drawSchedule(seed).flatMap((step) => (step.isForbidden ? [] : step.kind))))
    expect(kinds.filter((kind) => !drawn.has(kind))).toEqual([])
  })
})

describe('after random steps', () => {
  let prepared: PreparedReaders
  beforeAll(async () => {
    takeShortcuts()
    prepared = await prepareReaders()
  })
  afterAll(() => prepared[Symbol.dispose]())

  it.each(soak ? seedsFrom(testSeed, SOAK_SEEDS) : quickSeeds)(
    'each party reads all that it was promised, and nothing else (seed %i)',
    async (seed) => void (await runReadersSchedule(prepared, seed)),
  )
})
