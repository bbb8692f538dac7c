/**
 * What `--size` megabytes of agents' sessions cost to import and to follow, beside the agentsview executable that `--agentsview`
 * names. Without it, only the rows that compare VIVIM with itself are judged. `--rounds` turns are added to the longest session,
 * which has 30 MB at the full size. The first turn has a row of its own, because it starts a thread. `--sessions` names a
 * folder of real sessions to use instead of generated ones. Linux only.
 *
 * The executable is `agentsview/bin/agentsview` in its Python package. It runs in a network namespace, with telemetry off.
 */
import { spawnSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { agentsview } from './kit/agentsview.ts'
import { runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import {
  busyDelay,
  cpuOf,
  diskBytes,
  type Follower,
  residentWithChildren,
  runCommand,
  type Session,
  searchCost,
  turnCosts,
  untilQuiet,
} from './kit/following.ts'
import { readOptions } from './kit/options.ts'
import { program, serve } from './kit/served.ts'
import { fillHome } from './kit/sessions.ts'

/** A node collects its garbage within this time of becoming idle. */
const SETTLING_MS = 11_000

const { size, seed, rounds, textOf, scaled, has } = readOptions(
  { size: 500, seed: 1, rounds: 5 },
  ['isolated'],
  ['agentsview', 'sessions'],
)
const real = textOf('sessions')
const peerProgram = textOf('agentsview')
if (peerProgram && !has('isolated')) {
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--isolated']
  process.exit(
    spawnSync('unshare', ['-rn', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...again], { stdio: 'inherit' }).status ?? 1,
  )
}

const folder = await runFolder('history')
await using _removal = { [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }) }
const homeOf = (name: string): string => join(folder, name, 'home')

async function start(name: string) {
  process.env['HOME'] = homeOf(name)
  const node = await serve(join(folder, name))
  await setTimeout(SETTLING_MS)
  const paths = ['.claude/projects', '.codex/sessions'].map((path) => join(homeOf(name), path))
  const vivim = (...args: string[]) =>
    runCommand(process.execPath, [program, ...args, '--data', join(folder, name, 'data')], process.env)
  return {
    ...node,
    [Symbol.asyncDispose]: node.stop,
    search: (word: string) => vivim('search', word),
    finds: async (word: string) =>
      JSON.parse((await node.get(`/api/v1/search?q=${word}&prefix=false`)).body.toString()).total > 0,
    async importAll() {
      const before = cpuOf(node.pid)
      // The import has a process of its own, so the peak is that of their sum.
      let peak = 0
      const sampling = setInterval(() => {
        peak = Math.max(peak, residentWithChildren(node.pid))
      }, 100)
      const { cpu } = await vivim('import', ...paths).finally(() => clearInterval(sampling))
      await untilQuiet(node.pid)
      await setTimeout(SETTLING_MS - 3000)
      return { cpu: cpu + cpuOf(node.pid) - before, peak: Math.max(peak, node.memory().most) }
    },
    async watch() {
      for (const path of paths) await vivim('watch', 'add', path)
    },
  }
}

say('Writing and importing a tenth of the history …')
fillHome(homeOf('tenth'), size / 10, seed, real)
await using small = await start('tenth')
const tenth = await small.importAll()
await small.stop()

say('Writing and importing the whole history …')
const sessions = fillHome(homeOf('whole'), size, seed, real)
const nearest = (bytes: number): Session =>
  sessions
    .filter(({ agent }) => agent === 'claude')
    .reduce((a, b) => (Math.abs(b.bytes - bytes) < Math.abs(a.bytes - bytes) ? b : a))
const [long, short] = [nearest(30e6), nearest(300e3)]
await using importing = await start('whole')
const first = await importing.importAll()
const again = await importing.importAll()
const idling = setTimeout(scaled(300_000, 20_000)).then(() => importing.memory().resident)

async function follow(follower: Follower) {
  await untilQuiet(follower.pid)
  const search = await searchCost(follower)
  const [firstTurn = Number.NaN] = await turnCosts(follower, long, 1)
  const delay = await busyDelay(follower, long, 3 * rounds)
  await untilQuiet(follower.pid)
  return { search, firstTurn, delay, turns: await turnCosts(follower, long, rounds) }
}
async function measurePeer(path: string) {
  say('Measuring agentsview while the node is idle …')
  const other = agentsview(path, homeOf('whole'), folder)
  const imported = await other.importAll()
  await using server = await other.serve()
  return { ...imported, ...(await follow(server)) }
}
const peer = peerProgram ? await measurePeer(peerProgram) : undefined
const idle = await idling
await importing.stop()
const disk = diskBytes(join(folder, 'whole/data'))

say('Restarting, and adding turns …')
await using node = await start('whole')
const restarted = node.memory().resident
await node.watch()
const ours = await follow(node)
const shortTurns = await turnCosts(node, short, rounds)

function row(value: number, against: number | undefined, target: number, unit = 1) {
  const compared = against === undefined ? undefined : { against: rounded(against / unit), ratio: rounded(value / against) }
  return { ours: rounded(value / unit), ...compared, target, ok: compared && compared.ratio <= target }
}
const rows = {
  importCpu: row(first.cpu, peer?.cpu, real ? 1.3 : 0.9),
  peakMegabytes: row(first.peak, peer?.peak, 1.3, 1e6),
  diskMegabytes: row(disk, peer?.disk, 1, 1e6),
  turnCpu: row(median(ours.turns), peer && median(peer.turns), 1),
  firstTurnCpu: row(ours.firstTurn, peer?.firstTurn, 1),
  turnCpuAgainstShortSession: row(median(ours.turns), median(shortTurns), 2),
  secondsUntilFound: row(ours.delay, peer?.delay, 1),
  importAgainCpu: row(again.cpu, first.cpu, 0.05),
  idleMegabytes: row(idle, restarted, 1.1, 1e6),
  searchCpu: row(ours.search, peer?.search, 1),
  importCpuAgainstTenth: row(first.cpu, tenth.cpu, 12),
  peakMegabytesAgainstTenth: row(first.peak, tenth.peak, 1.5, 1e6),
}
printFigures({
  name: 'history',
  size,
  unit: 's of CPU',
  ours: first.cpu,
  limit: peer?.cpu ?? null,
  target: 'each row’s ratio ≤ its target',
  ok: Object.values(rows).every(({ ok }) => ok !== false),
  details: {
    rows,
    // Part of the disk row: space that is held back for deleting on a full disk.
    reserveMegabytes: rounded(statSync(join(folder, 'whole/data/reserve')).size / 1e6),
    sessions: sessions.length,
    sessionBytes: { long: long.bytes, short: short.bytes },
    turns: { long: ours.turns.map(rounded), short: shortTurns.map(rounded), agentsview: peer?.turns.map(rounded) },
  },
})
