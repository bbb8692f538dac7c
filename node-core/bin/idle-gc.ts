/**
 * Returns memory to the OS while the node is idle. V8 keeps its grown heap, so without this a node that has served one
 * window retains an extra 35 MiB until it exits.
 */
import { getHeapStatistics } from 'node:v8'
import { collect } from '../util/collect-garbage.ts'

/** Sampling interval in milliseconds. */
const SAMPLE_INTERVAL_MS = 5000
/** Maximum CPU load that counts as idle. A collection blocks for about 100 ms and must not delay requests. */
const IDLE_UTILIZATION = 0.02
/** Minimum heap growth that triggers a collection, in bytes. */
const MIN_GROWTH_BYTES = 8 * 2 ** 20
/** The caches of assistants' reads and of searches expire within this many idle samples, without the heap growing. */
const SAMPLES_UNTIL_EXPIRED = 26

/** One sample of load and memory. */
export interface LoadSample {
  /** CPU load since the last sample; 1 is one busy core. */
  readonly busy: number
  /** Heap size in bytes. */
  readonly held: number
}

/** Decides per sample whether to collect: when idle and the heap has grown since the last collection, and once more some time later. */
export function createIdleGcPolicy(): { next(look: LoadSample): boolean; collected(held: number): void } {
  let least = 0
  let untilRepeat = 0
  return {
    next({ busy, held }) {
      if (busy > IDLE_UTILIZATION) return false
      if (held < least + MIN_GROWTH_BYTES) return --untilRepeat === 0
      untilRepeat = SAMPLES_UNTIL_EXPIRED
      return true
    },
    collected(held) {
      least = held
    },
  }
}

/** Measures CPU load between calls. Event loop utilization is no substitute: it is always 0 in Electron's utility process. */
export function createLoadMeter(usage: () => NodeJS.CpuUsage = process.cpuUsage): () => number {
  let last = usage()
  return () => {
    const before = last
    last = usage()
    return (last.user + last.system - before.user - before.system) / 1000 / SAMPLE_INTERVAL_MS
  }
}

/** Collects garbage during idle periods until disposed. */
export function collectWhileIdle(): Disposable {
  const resting = createIdleGcPolicy()
  const load = createLoadMeter()
  const timer = setInterval(() => {
    if (!resting.next({ busy: load(), held: getHeapStatistics().total_heap_size })) return
    resting.collected(collect())
  }, SAMPLE_INTERVAL_MS).unref()
  return { [Symbol.dispose]: () => clearInterval(timer) }
}
