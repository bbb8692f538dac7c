/**
 * Returns memory to the OS while the node is idle. V8 keeps its grown heap, so without this a node that has served one
 * window retains an extra 35 MiB until it exits.
 */
import { performance } from 'node:perf_hooks'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Sampling interval in milliseconds. */
const SAMPLE_INTERVAL_MS = 5000
/** Maximum event loop utilization that counts as idle. A collection blocks for about 100 ms and must not delay requests. */
const IDLE_UTILIZATION = 0.01
/** Minimum heap growth that triggers a collection, in bytes. */
const MIN_GROWTH_BYTES = 8 * 2 ** 20

/** One sample of load and memory. */
export interface LoadSample {
  /** Event loop utilization since the last sample, from 0 to 1. */
  readonly busy: number
  /** Heap size in bytes. */
  readonly held: number
}

/** Decides per sample whether to collect: only when idle and the heap has grown since the last collection. */
export function createIdleGcPolicy(): { next(look: LoadSample): boolean; collected(held: number): void } {
  let least = 0
  return {
    next: ({ busy, held }) => busy <= IDLE_UTILIZATION && held >= least + MIN_GROWTH_BYTES,
    collected(held) {
      least = held
    },
  }
}

/** Runs a full garbage collection and returns the heap size in bytes. */
export function collect(): number {
  setFlagsFromString('--expose-gc')
  const gc: unknown = runInNewContext('globalThis.gc')
  setFlagsFromString('--no-expose-gc')
  // `last-resort` makes V8 release free pages immediately.
  if (typeof gc === 'function') gc({ type: 'major', flavor: 'last-resort' })
  return process.memoryUsage().heapTotal
}

/** Collects garbage during idle periods until disposed. */
export function collectWhileIdle(): Disposable {
  const resting = createIdleGcPolicy()
  let last = performance.eventLoopUtilization()
  const timer = setInterval(() => {
    const now = performance.eventLoopUtilization()
    const { utilization: busy } = performance.eventLoopUtilization(now, last)
    last = now
    if (resting.next({ busy, held: process.memoryUsage().heapTotal })) resting.collected(collect())
  }, SAMPLE_INTERVAL_MS).unref()
  return { [Symbol.dispose]: () => clearInterval(timer) }
}
