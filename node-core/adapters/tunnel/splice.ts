/** Joins a TCP socket and a peer stream. */
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'

/** Longer than the node's own idle timeout and its heartbeats. */
const IDLE_MS = 300_000

/** Copies bytes both ways with back-pressure. An orderly end is passed on after the buffered data; a failure ends both at once. */
export function splice(socket: Socket, stream: Duplex): void {
  socket.setTimeout(IDLE_MS, () => socket.destroy())
  const pairs: [Duplex, Duplex][] = [
    [socket, stream],
    [stream, socket],
  ]
  for (const [from, to] of pairs) {
    const onClose = (): void => {
      if (!from.readableEnded) return void to.destroy()
      // Nothing reads from `to` any more, so it would never see its own end.
      to.resume()
      const timer = setTimeout(() => to.destroy(), IDLE_MS).unref()
      if (to.destroyed) clearTimeout(timer)
      else to.once('close', () => clearTimeout(timer))
    }
    from.on('error', () => {})
    if (from.destroyed) onClose()
    else from.once('close', onClose).pipe(to)
  }
}
