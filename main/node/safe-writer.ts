/** Forwards the node's output, discarding it if the terminal has closed. */
import type { Writable } from 'node:stream'

/** Creates a writer that ignores errors. `pipe` would stop draining the source after the first error. */
export function createSafeWriter(to: Writable): (text: string) => void {
  // Without a listener, Electron would show an error dialog when the terminal closes.
  to.on('error', () => undefined)
  return (text) => void to.write(text)
}
