/**
 * A brief and the idle node's memory, against the last release or the built program `--against`. Each has its own copy of `--size`
 * megabytes of generated sessions, or of those in `--sessions`, and they take turns. Linux only.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { liveHolder, stopBackground } from '../../node-core/bin/client/stop.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { builtProgram, RELEASE_COMMIT } from '../kit/nodes/released-node.ts'
import { startMcp } from '../kit/services/agent-history.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { cpuOf } from './kit/following.ts'
import { readOptions } from './kit/options.ts'
import { memoryOf } from './kit/served.ts'
import { fillHome } from './kit/sessions.ts'

/** Long enough for the first scan for credentials to finish, and for its thread to end. */
const IDLE_MS = 120_000
const { size, seed, rounds, textOf } = readOptions({ size: 20, seed: 1, rounds: 7 }, [], ['sessions', 'against'])
const plain = { passphraseFile: null }
type Samples = Record<'coldMs' | 'coldCpuMs' | 'warmMs' | 'idleMegabytes', number[]>

async function prepare(machine: Machine) {
  const home = join(machine.folder, 'home')
  const sessions = fillHome(home, size, seed, textOf('sessions'))
  const [cwd] = [...Map.groupBy(sessions, (session) => session.cwd)].sort(([, a], [, b]) => b.length - a.length)[0] ?? []
  await machine.vivim(['setup', '--yes'], plain)
  const [{ command }] = JSON.parse(readFileSync(join(home, '.claude/settings.json'), 'utf8')).hooks.SessionStart[0].hooks
  function brief(): void {
    const output = execFileSync('sh', ['-c', command], { env: machine.environment, input: JSON.stringify({ cwd }) })
    if (!output.includes('The newest conversations')) throw new Error('The hook printed no brief.')
  }
  brief()
  const samples: Samples = { coldMs: [], coldCpuMs: [], warmMs: [], idleMegabytes: [] }
  return { machine, brief, samples, pid: async () => (await liveHolder(machine.data))?.pid ?? 0 }
}

await using current = await newMachine({ bare: true })
await using released = await newMachine({ bare: true, program: textOf('against') ?? (await builtProgram(RELEASE_COMMIT)) })
const [ours, theirs] = [await prepare(current), await prepare(released)]
for (let round = 0; round < rounds; round++)
  for (const { machine, brief, samples, pid } of [ours, theirs]) {
    await stopBackground(machine.data)
    samples.coldMs.push((await timed(brief)).milliseconds)
    samples.coldCpuMs.push(cpuOf(await pid()) * 1000)
  }
for (const machine of [current, released]) {
  await using mcp = await startMcp(machine, machine.line(['mcp'], plain))
  await mcp.call('search', { query: 'database' })
}
await setTimeout(IDLE_MS)
for (const { samples, pid } of [ours, theirs]) samples.idleMegabytes.push(memoryOf(await pid()).resident / 1e6)
for (let round = 0; round < 3 * rounds; round++)
  for (const { brief, samples } of [ours, theirs]) samples.warmMs.push((await timed(brief)).milliseconds)

function row(name: keyof Samples, target: number) {
  const [value, before] = [median(ours.samples[name]), median(theirs.samples[name])]
  return { value: rounded(value), before: rounded(before), ratio: rounded(value / before), target }
}
const rows = { cold: row('coldMs', 1.3), warm: row('warmMs', 1), idleMemory: row('idleMegabytes', 1.2) }
printFigures({
  name: 'brief',
  size,
  unit: 'ms',
  ours: rows.cold.value,
  limit: rows.cold.before,
  target: 'each row’s ratio ≤ its target',
  ok: Object.values(rows).every(({ ratio, target }) => ratio <= target),
  details: { rows, coldCpu: row('coldCpuMs', 1.3) },
})
