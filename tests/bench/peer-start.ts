/** Time to ready and idle memory with every part of the peer on, beside mode off. Needs root, for a network namespace. */
import { setTimeout } from 'node:timers/promises'
import { newInternet } from '../kit/network/internet.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { memoryOf } from './kit/served.ts'

const IDLE_MS = 10_000
const targets = { ratio: 1.1, megabytes: 290 }
const { rounds } = readOptions({ size: 1, seed: 1, rounds: 7 })

await using internet = newInternet()
await using machine = await newMachine({ place: internet.home().host().place })
machine.environment['MALLOC_ARENA_MAX'] = '2'
await machine.done(['profile', 'set', '--handle', 'bench'])
const readyMs = { off: [] as number[], internet: [] as number[] }
const idleMegabytes = { off: 0, internet: 0 }
for (let round = 0; round <= rounds; round++)
  for (const mode of ['off', 'internet'] as const) {
    const { milliseconds, result } = await timed(() => machine.serve(['--network', mode]))
    await using serving = result
    if (round > 0) readyMs[mode].push(rounded(milliseconds))
    if (round < rounds) continue
    const { state } = (await machine.done(['peers', '--json'])).json()
    if (state !== (mode === 'off' ? 'off' : 'running')) throw new Error(`The peer is ${state}.`)
    await setTimeout(IDLE_MS)
    idleMegabytes[mode] = rounded(memoryOf(serving.child.pid ?? 0).resident / 1e6)
  }
const [ours, limit] = [median(readyMs.internet), median(readyMs.off)]
printFigures({
  name: 'peer-start',
  size: 0,
  unit: 'ms',
  ours,
  limit,
  target: `ready in ≤ ${targets.ratio} of the time with networking off; ≤ ${targets.megabytes} MB resident when idle`,
  ok: ours <= targets.ratio * limit && idleMegabytes.internet <= targets.megabytes,
  details: { readyMs, idleMegabytes },
})
