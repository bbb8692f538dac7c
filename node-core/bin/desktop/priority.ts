/** The node gives way to the windows, and to whatever else a person does at the machine. */
import { readdirSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'

const { PRIORITY_BELOW_NORMAL: belowNormal } = constants.priority

/**
 * Lowers this process's priority for good. An import keeps up to six threads busy, and Linux gives each of them as much time
 * as the one that draws a window. macOS and Windows prefer the window in front by themselves.
 */
export function lowerPriority(): void {
  if (process.platform !== 'linux') return
  // Each thread has a priority of its own there, which new ones inherit: setpriority(2), BUGS.
  for (const thread of threads()) {
    try {
      if (getPriority(thread) < belowNormal) setPriority(thread, belowNormal)
    } catch {
      // It has ended meanwhile.
    }
  }
}

function threads(): number[] {
  try {
    return readdirSync('/proc/self/task').map(Number)
  } catch {
    // A sandbox may hide them. The main one starts the importers.
    return [process.pid]
  }
}
