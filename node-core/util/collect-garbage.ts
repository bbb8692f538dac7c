/** Runs V8's garbage collector on the calling thread. */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

let gc: unknown

/** Collects everything, or only `young` objects, which takes about a millisecond. Returns the heap size in bytes. */
export function collect(only?: 'young'): number {
  if (typeof gc !== 'function') {
    setFlagsFromString('--expose-gc')
    gc = runInNewContext('globalThis.gc')
    setFlagsFromString('--no-expose-gc')
  }
  // `last-resort` makes V8 release free pages immediately.
  if (typeof gc === 'function') gc(only ? { type: 'minor' } : { type: 'major', flavor: 'last-resort' })
  return process.memoryUsage().heapTotal
}
