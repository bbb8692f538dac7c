/**
 * Gives the system its memory back while the node has nothing to do. V8 keeps what its heap has once grown to: without this a
 * node that has served one window goes on holding 35 MiB more than one that has not, for as long as it runs.
 */
import { performance } from 'node:perf_hooks'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** A look every so many milliseconds. */
const SAMPLE_INTERVAL_MS = 5000
/** The part of that time for which a node at rest works at most. A collection takes it a tenth of a second: nobody may wait for it. */
const IDLE_UTILIZATION = 0.01
/** Less is not worth a collection, in bytes. */
const MIN_GROWTH_BYTES = 8 * 2 ** 20

/** What one look sees. */
export interface LoadSample {
  /** The part of the time since the last look in which the main thread worked, from 0 to 1. */
  readonly busy: number
  /** Bytes that the heap holds. */
  readonly held: number
}

/** Decides whether to collect, look by look: at rest, and where the heap has grown since it was last collected. */
export function createIdleGcPolicy(): { next(look: LoadSample): boolean; collected(held: number): void } {
  let least = 0
  return {
    next: ({ busy, held }) => busy <= IDLE_UTILIZATION && held >= least + MIN_GROWTH_BYTES,
    collected(held) {
      least = held
    },
  }
}

/** Collects all that nobody uses, and answers the bytes that the heap still holds. */
export function collect(): number {
  setFlagsFromString('--expose-gc')
  const gc: unknown = runInNewContext('globalThis.gc')
  setFlagsFromString('--no-expose-gc')
  // V8's word for a collection after which free pages are given back at once.
  if (typeof gc === 'function') gc({ type: 'major', flavor: 'last-resort' })
  return process.memoryUsage().heapTotal
}

/** Looks from now on until it is disposed of. */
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
