/** Starts the node in an Electron utility process. */
import { utilityProcess } from 'electron'
import { serveHelperProcesses } from './helper-processes.ts'
import type { Child } from './node-process.ts'
import { createSafeWriter } from './safe-writer.ts'

/** Writes to the app's stderr. Shared across node restarts. */
let outlet: ((text: string) => void) | undefined

/** @param entry path of the node's built entry point */
export function forkNode(entry: string): Child {
  // The node exits when the given PID does. Its stderr is piped for forwarding and for crash reports.
  const child = utilityProcess.fork(entry, [String(process.pid)], {
    serviceName: 'VIVIM node',
    // Never mix `inherit` with `pipe`: that crashes Electron on Windows when there is no console.
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  outlet ??= createSafeWriter(process.stderr)
  for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', outlet)
  // An unhandled fatal V8 error would throw in the app. Drop it: `exit` follows, and its report contains the environment.
  child.on('error', () => undefined)
  serveHelperProcesses(child, entry)
  return {
    post: (message) => child.postMessage(message),
    onMessage: (listener) => void child.on('message', listener),
    onErrors: (listener) => void child.stderr?.on('data', listener),
    onExit: (listener) => void child.once('exit', listener),
    kill: () => void child.kill(),
  }
}
