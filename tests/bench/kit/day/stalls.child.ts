/** Loaded into a node with `--import`. Notes when its main thread was held up, and writes that beside the data folder at exit. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isMainThread } from 'node:worker_threads'

export interface Stall {
  /** Its start, in milliseconds of the system's monotonic clock. CPU profiles use that clock too. */
  at: number
  ms: number
  /** The rest of `ms` was spent waiting for a core or for the disk. */
  cpuMs: number
  /** The part of `ms` that garbage collection took. */
  gcMs: number
}

const INTERVAL_MS = 5
const SHORTEST_MS = 10

function now(): { at: number; cpu: number } {
  const { user, system } = process.threadCpuUsage()
  return { at: Number(process.hrtime.bigint()) / 1e6, cpu: (user + system) / 1000 }
}

if (isMainThread) {
  const stalls: Omit<Stall, 'gcMs'>[] = []
  const collections: PerformanceEntry[] = []
  new PerformanceObserver((list) => collections.push(...list.getEntries())).observe({ type: 'gc' })
  const clockOffset = performance.now() - now().at
  const gcWithin = (at: number, ms: number): number =>
    collections
      .filter(({ startTime }) => startTime - clockOffset >= at && startTime - clockOffset < at + ms)
      .reduce((sum, { duration }) => sum + duration, 0)
  let last = now()
  setInterval(() => {
    const tick = now()
    if (tick.at - last.at >= SHORTEST_MS) stalls.push({ at: last.at, ms: tick.at - last.at, cpuMs: tick.cpu - last.cpu })
    last = tick
  }, INTERVAL_MS).unref()
  const data = process.argv[process.argv.indexOf('--data') + 1] ?? ''
  process.once('exit', () =>
    writeFileSync(
      join(data, '../stalls.json'),
      JSON.stringify(stalls.map((stall) => ({ ...stall, gcMs: gcWithin(stall.at, stall.ms) }))),
    ),
  )
}
