/**
 * What agents wait for and what the node costs, on `--size` megabytes of generated sessions, or of those in the folder `--sessions`.
 * A node that has served an agent waits for `--idle` seconds. Then come its memory, a brief, and an MCP search beside the API's. The
 * two searches share their transport and words, and both return five hits. Last, each round times a brief that must start the node,
 * as after a reboot but with the files in the system's cache. Linux only.
 */
import { execFileSync, spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { liveHolder, stopBackground } from '../../node-core/bin/client/stop.ts'
import { localAddress } from '../../node-core/http/listeners/local.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { startMcp } from '../kit/services/agent-history.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { cpuOf } from './kit/following.ts'
import { readOptions } from './kit/options.ts'
import { ended, memoryOf } from './kit/served.ts'
import { fillHome } from './kit/sessions.ts'

const QUERIES = 30

const { size, seed, rounds, textOf } = readOptions({ size: 500, seed: 1, rounds: 7 }, [], ['sessions', 'idle'])
const idleSeconds = Number(textOf('idle') ?? 300)
await using machine = await newMachine({ bare: true })
const home = join(machine.folder, 'home')
// As for a new user without a keychain, the passphrase is generated.
const plain = { passphraseFile: null }
say('Writing and importing the history …')
const sessions = fillHome(home, size, seed, textOf('sessions'))
const [cwd] = [...Map.groupBy(sessions, (session) => session.cwd)].sort(([, a], [, b]) => b.length - a.length)[0] ?? []
await machine.vivim(['setup', '--yes'], plain)
const place = { dataDirectory: machine.data, shortDirectory: join(machine.folder, 'run'), platform: process.platform }
const { call } = socketClient(localAddress(place), undefined)
const hook: string = JSON.parse(readFileSync(join(home, '.claude/settings.json'), 'utf8')).hooks.SessionStart[0].hooks[0].command

const samples = new Map<string, number[]>()
const note = (name: string, value: number) => samples.set(name, [...(samples.get(name) ?? []), value])
const measure = async (name: string, work: () => unknown) => note(name, (await timed(work)).milliseconds)

/** Both go through a shell, as a hook does. */
const run = (line: string) => execFileSync('sh', ['-c', line], { env: machine.environment, input: JSON.stringify({ cwd }) })
function brief(): void {
  if (!run(hook).includes('The newest conversations')) throw new Error('The hook printed no brief.')
}

const bare = spawn(process.execPath, ['-e', 'process.stdin.resume()'])
await using _bare = { [Symbol.asyncDispose]: () => ended(bare) }

await stopBackground(machine.data)
// No brief has summarized these sessions yet.
await measure('unreadBriefMs', brief)
await stopBackground(machine.data)
brief()
const pid = (await liveHolder(machine.data))?.pid ?? 0
await using mcp = await startMcp(machine, machine.line(['mcp'], plain))
await mcp.call('search', { query: 'database' })
say(`Waiting for ${idleSeconds} seconds …`)
// The node collects its garbage in the first half.
await setTimeout(idleSeconds * 500)
const before = cpuOf(pid)
await setTimeout(idleSeconds * 500)
note('idleCpuPercent', ((cpuOf(pid) - before) * 200) / idleSeconds)
for (const [name, of] of Object.entries({ nodeMegabytes: pid, mcpMegabytes: mcp.pid, bareMegabytes: bare.pid ?? 0 }))
  note(name, memoryOf(of).resident / 1e6)

const measureBare = () => measure('bareMs', () => run(`'${process.execPath}' -e ''`))
await measureBare()
await measure('briefMs', brief)
await measure('searchAfterIdleMs', () => mcp.call('search', { query: 'database' }))
for (let round = 0; round < rounds; round++) await measure('laterBriefMs', brief)

const { items } = await call('conversations.list', { limit: 200 })
const words = new Set(items.flatMap(({ title }) => title?.match(/\b[a-z]{6,}\b/g) ?? []))
const queries = [...words].slice(0, QUERIES)
const mcpSearch = (query: string) => call('assistant.call', { name: 'bench', tool: 'search', input: { query } })
for (const [at, query] of queries.entries()) {
  const pair = [
    () => measure('mcpSearchMs', () => mcpSearch(query)),
    () => measure('apiSearchMs', () => call('search.find', { q: query, prefix: false, nearest: true, limit: 5 })),
  ]
  // The second of a pair finds the caches warm, so they take turns.
  for (const search of at % 2 ? pair : pair.toReversed()) await search()
}
// A session is summarized when it is first a hit. These searches show the cost without that.
for (const query of queries) await measure('repeatedMcpSearchMs', () => mcpSearch(query))

for (let round = 0; round < rounds; round++) {
  await stopBackground(machine.data)
  await measureBare()
  await measureBare()
  await measure('firstBriefMs', brief)
  note('firstBriefNodeCpuMs', cpuOf((await liveHolder(machine.data))?.pid ?? 0) * 1000)
}

const of = (name: string): number => median(samples.get(name) ?? [])
function row(ours: string, against: string, target: number) {
  const ratio = rounded(of(ours) / of(against))
  return { ratio, target, ok: ratio <= target }
}
const rows = {
  mcpSearch: row('mcpSearchMs', 'apiSearchMs', 2),
  mcpMemory: row('mcpMegabytes', 'bareMegabytes', 1.3),
}
printFigures({
  name: 'recall',
  size,
  unit: 'ms',
  ours: of('briefMs'),
  limit: of('bareMs'),
  target: 'each row’s ratio ≤ its target',
  ok: Object.values(rows).every(({ ok }) => ok),
  details: { rows, medians: Object.fromEntries([...samples.keys()].map((name) => [name, rounded(of(name))])) },
})
