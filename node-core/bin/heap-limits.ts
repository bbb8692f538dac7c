/**
 * Keeps V8's heap small under load. V8 sizes it for the machine: with 16 GB of memory, a busy node's young generation alone
 * grows to 128 MiB. `--max-semi-space-size` cannot replace this file: it works only on Node's own command line, and it
 * overrides the `resourceLimits` of every thread, of which the importer needs a larger young generation.
 */
import { flushCompileCache } from 'node:module'
import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { collect } from '../util/collect-garbage.ts'
import { foreground } from '../util/foreground.ts'

/** The main thread's young generation stops growing once each of its two halves has this size. */
const SEMI_SPACE_MIB = 4
/** The flags apply to every thread, so other threads start with this size, or with their own limit if that is less. */
const THREAD_SEMI_SPACE_MIB = 16
/** A full collection runs when the old generation has grown by this much. V8 would wait for up to 300%. */
const OLD_GROWTH_PERCENT = 50
/** One small buffer that survives keeps its whole pool alive until the next full collection. */
const POOL_BYTES = 8192
/** Starting grows the young generation past its limit. A node that stays busy shrinks it after allocating this much. */
const BYTES_BEFORE_SHRINKING = 160 * 2 ** 20
/** A node that uses mail is busy connecting at first, and finds its backlog only then. */
const CONNECTING_MS = 10_000

function semiSpaceBytes(): number {
  const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')
  return young ? young.space_used_size + young.space_available_size : 0
}

/**
 * Call it on the main thread once the node has started: with changed flags, V8 compiles Node's own modules again instead of
 * using their cache. It changes no flag if the user has given Node a size.
 */
export function limitHeap({ usesMail = false } = {}): void {
  // Node otherwise holds a copy of all compiled code until it exits.
  flushCompileCache()
  if (/semi[-_]space/.test(`${process.execArgv} ${process.env['NODE_OPTIONS']}`)) return
  setFlagsFromString(`--heap-growing-percent=${OLD_GROWTH_PERCENT}`)
  setFlagsFromString(`--min-semi-space-size=${THREAD_SEMI_SPACE_MIB}`)
  // Finished compiler jobs otherwise queue up to be freed. A burst of them takes 50 MB, which the allocator then keeps.
  setFlagsFromString('--no-maglev-destroy-on-background')
  Buffer.poolSize = POOL_BYTES
  let mayGrow: boolean | undefined
  let allocated = 0
  let isConnecting = usesMail
  setTimeout(() => {
    isConnecting = false
  }, CONNECTING_MS).unref()
  function adjust(): void {
    // Shrinking stalls the thread for 100 ms or more. A backlog ends soon, and the idle collection then does it.
    if (!isConnecting && !foreground.hasBacklog() && allocated < BYTES_BEFORE_SHRINKING) {
      allocated += semiSpaceBytes()
      if (allocated >= BYTES_BEFORE_SHRINKING && semiSpaceBytes() > 1.5 * SEMI_SPACE_MIB * 2 ** 20) collect()
    }
    const isSmall = semiSpaceBytes() < 0.75 * SEMI_SPACE_MIB * 2 ** 20
    if (isSmall !== mayGrow) setFlagsFromString(`--semi-space-growth-factor=${isSmall ? 2 : 1}`)
    mayGrow = isSmall
  }
  adjust()
  // V8 shrinks the young generation of an idle node, so this is decided again after each collection.
  new PerformanceObserver(adjust).observe({ type: 'gc' })
}
