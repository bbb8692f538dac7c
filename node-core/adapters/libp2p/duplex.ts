/** Wraps a libp2p stream in a Node stream, with back-pressure in both directions. */
import { Duplex } from 'node:stream'
import type { Stream } from '@libp2p/interface'
import { VivimError } from '../../contract/errors.ts'

const lost = (cause: unknown): VivimError => new VivimError('peer-unreachable', 'The connection was lost.', { cause })

export function toDuplex(stream: Stream): Duplex {
  let onDrain: (() => void) | undefined
  const duplex = new Duplex({
    highWaterMark: 256 << 10,
    read() {
      try {
        if (stream.readStatus === 'paused') stream.resume()
      } catch (cause) {
        if (!stream.readableEnded) duplex.destroy(lost(cause))
      }
    },
    write(chunk: Uint8Array, _encoding, done) {
      try {
        stream.send(chunk)
      } catch (cause) {
        return done(lost(cause))
      }
      // `stream.onDrain()` waits only the first time, so the event is used.
      if (stream.writableNeedsDrain) onDrain = done
      else done()
    },
    final(done) {
      // A failed close must not discard data that was received but is still unread.
      stream.close().then(
        () => done(),
        () => done(),
      )
    },
    destroy(error, done) {
      stream.abort(error ?? new VivimError('cancelled'))
      done(error)
    },
  })
  stream.addEventListener('message', ({ data }) => {
    let hasRoom = true
    for (const chunk of data instanceof Uint8Array ? [data] : data) if (chunk.length > 0) hasRoom = duplex.push(chunk)
    if (!hasRoom && stream.readStatus === 'readable') stream.pause()
  })
  stream.addEventListener('drain', () =>
    // libp2p first sends its own backlog in a microtask, which may fill the window again.
    queueMicrotask(() => {
      if (stream.writableNeedsDrain) return
      const done = onDrain
      onDrain = undefined
      done?.()
    }),
  )
  const end = (): void => {
    if (stream.status === 'reset' || stream.status === 'aborted') duplex.destroy(lost(undefined))
    else duplex.push(null)
  }
  if (stream.readableEnded) end()
  else stream.addEventListener('end', end)
  stream.addEventListener('close', ({ error }) => {
    if (error || onDrain) duplex.destroy(lost(error))
  })
  // A reset may arrive before the owner listens. It then finds the stream destroyed.
  return duplex.on('error', () => {})
}
