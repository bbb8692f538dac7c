/**
 * The CPU time of a start, beside that of earlier releases: until the node has answered a signed-in request, and until it is quiet.
 * The builds take turns, each on a store of its own with `--size` posts. `--against` lists the versions, and the last of them sets
 * the target. The time includes deriving the key from the passphrase. Linux only.
 */
import { rm } from 'node:fs/promises'
import { setTimeout } from 'node:timers/promises'
import { builtProgram, releases } from '../kit/nodes/released-node.ts'
import { runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { oneAtATime, publicPost } from './kit/one-at-a-time.ts'
import { readOptions } from './kit/options.ts'
import { program, serve } from './kit/served.ts'
import { processorTime } from './kit/stored.ts'

const TARGET_RATIO = 0.75
const QUIET_MS = 500

const { size, rounds, textOf } = readOptions({ size: 20, seed: 1, rounds: 9 }, [], ['against'])
const versions = (textOf('against') ?? '0.6.0,0.9.0').split(',')
await using cleanup = new AsyncDisposableStack()

async function start(folder: string, built: string): Promise<{ answered: number; quiet: number }> {
  const node = await serve(folder, [], ['--port', '0'], built)
  try {
    const answered = processorTime(node.pid)
    let quiet = answered
    for (let before = 0; quiet - before > 0.015; quiet = processorTime(node.pid)) {
      before = quiet
      await setTimeout(QUIET_MS)
    }
    return { answered: answered * 1000, quiet: quiet * 1000 }
  } finally {
    await node.stop()
  }
}

async function prepare(name: string, built: string) {
  const folder = cleanup.adopt(await runFolder('start-cpu'), (path) => rm(path, { recursive: true, force: true }))
  const node = await serve(folder, [], ['--port', '0'], built)
  try {
    await node.local('POST', '/api/v1/profile', { handle: 'writer' })
    await oneAtATime(node, size, publicPost)
  } finally {
    await node.stop()
  }
  // This start fills the cache of compiled code.
  await start(folder, built)
  return { name, folder, built, answered: [] as number[], quiet: [] as number[] }
}

const builds = []
for (const version of versions) {
  const commit = new Map(Object.entries(releases)).get(version)
  if (!commit) throw new RangeError(`“${version}” is none of ${Object.keys(releases).join(', ')}.`)
  builds.push(await prepare(version, await builtProgram(commit)))
}
builds.push(await prepare('this build', program))
for (let round = 1; round <= rounds; round++) {
  say(`Round ${round} …`)
  for (const build of round % 2 ? builds : builds.toReversed()) {
    const { answered, quiet } = await start(build.folder, build.built)
    build.answered.push(rounded(answered))
    build.quiet.push(rounded(quiet))
  }
}
const rows = builds.map(({ name, answered, quiet }) => ({
  name,
  answeredMs: median(answered),
  quietMs: median(quiet),
  answeredByRound: answered.join(' '),
}))
const [theirs, ours] = rows.slice(-2)
printFigures({
  name: 'start-cpu',
  size,
  unit: 'ms of CPU until the node has answered',
  ours: ours.answeredMs,
  limit: theirs.answeredMs,
  target: `≤ ${TARGET_RATIO}× that of ${theirs.name}`,
  ok: ours.answeredMs <= TARGET_RATIO * theirs.answeredMs,
  details: { rows },
})
