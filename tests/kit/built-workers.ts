/**
 * Runs before every test file. A node that runs from source then starts its worker threads from the build, which takes a
 * fraction of the time. The npm scripts turn this on, because they build first.
 */
import { existsSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { basename, join } from 'node:path'
import threads, { type WorkerOptions } from 'node:worker_threads'

function builtEntry(entry: string | URL): string | URL {
  if (!(entry instanceof URL) || !/\/node-core\/.*\.ts$/.test(entry.pathname)) return entry
  const built = join(import.meta.dirname, '../../out/node', `${basename(entry.pathname, '.ts')}.js`)
  return existsSync(built) ? built : entry
}

class BuiltWorker extends threads.Worker {
  constructor(entry: string | URL, options?: WorkerOptions) {
    super(builtEntry(entry), options)
  }
}

// Files that share a process each run this module.
if (process.env['VIVIM_BUILT'] && threads.Worker.name !== BuiltWorker.name) {
  threads.Worker = BuiltWorker
  syncBuiltinESMExports()
}
