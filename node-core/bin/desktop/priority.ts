/** Lowers the node's CPU priority to keep the desktop responsive. */
import { readdirSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import { attempt } from '../../contract/attempt.ts'

const { PRIORITY_BELOW_NORMAL: belowNormal } = constants.priority

/**
 * Permanently lowers this process's priority on Linux, where each of up to six import threads otherwise gets as much CPU as
 * the UI thread. macOS and Windows already favour the foreground window.
 */
export function lowerPriority(): void {
  if (process.platform !== 'linux') return
  // Linux priorities are per thread and inherited by new threads. See BUGS in setpriority(2).
  for (const thread of threads()) {
    try {
      if (getPriority(thread) < belowNormal) setPriority(thread, belowNormal)
    } catch {
      // The thread has exited.
    }
  }
}

function threads(): number[] {
  // A sandbox may hide /proc. Importer threads still inherit the main thread's priority.
  return attempt(() => readdirSync('/proc/self/task').map(Number)) ?? [process.pid]
}
