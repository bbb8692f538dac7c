/**
 * Keeps V8's heap small under load. V8 sizes it for the machine: with 16 GB of memory, a busy node's young generation alone
 * grows to 128 MiB. `--max-semi-space-size` would prevent that, but only on Node's own command line.
 */
import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/** The main thread's young generation stops growing once each of its two halves has this size. */
const SEMI_SPACE_MIB = 4
/** The flags apply to every thread, so other threads start with this size, or with their own limit if that is less. */
const THREAD_SEMI_SPACE_MIB = 16
/** A full collection runs when the old generation has grown by this much. V8 would wait for up to 300%. */
const OLD_GROWTH_PERCENT = 40

function semiSpaceBytes(): number {
  const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')
  return young ? young.space_used_size + young.space_available_size : 0
}

/**
 * Runs `start`, and limits the heap from then on. The young generation does not grow during `start`, because what modules
 * allocate survives anyway. It does nothing more if the user has given Node a size.
 */
export async function withSmallHeap<T>(start: () => Promise<T>): Promise<T> {
  if (/semi[-_]space/.test(`${process.execArgv} ${process.env['NODE_OPTIONS']}`)) return await start()
  setFlagsFromString(`--heap-growing-percent=${OLD_GROWTH_PERCENT}`)
  setFlagsFromString(`--min-semi-space-size=${THREAD_SEMI_SPACE_MIB}`)
  let mayGrow: boolean | undefined
  function allowGrowth(allowed: boolean): void {
    if (allowed !== mayGrow) setFlagsFromString(`--semi-space-growth-factor=${allowed ? 2 : 1}`)
    mayGrow = allowed
  }
  allowGrowth(false)
  const started = await start()
  // V8 shrinks the young generation of an idle node, so this is decided again after each collection.
  new PerformanceObserver(() => allowGrowth(semiSpaceBytes() < 0.75 * SEMI_SPACE_MIB * 2 ** 20)).observe({ type: 'gc' })
  return started
}
