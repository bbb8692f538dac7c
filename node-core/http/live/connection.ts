/** One WebSocket connection, whatever its protocol: ordered input, bounded output and liveness. */

import type { Duplex } from 'node:stream'
import type { RawData, WebSocket } from 'ws'
import { VivimError } from '../../contract/errors.ts'
import { liveCloseBase, liveMessageBytes } from '../../contract/http/live.ts'
import { createLock } from '../../util/lock.ts'
import type { After } from '../events.ts'

/** Send buffer limit in bytes: two maximum-size messages. */
const MAX_BUFFERED_BYTES = 2 * liveMessageBytes
/** Event streams pause above this many buffered bytes. */
const STREAM_BUFFER_BYTES = 256 * 1024
/** Timeout for the closing handshake, in milliseconds. */
const CLOSE_GRACE_MS = 1000

export type Connection = ReturnType<typeof openConnection>

/** `raw` is the socket under `socket`. `binary` is the frame type that both sides must use. */
export function openConnection(socket: WebSocket, raw: Pick<Duplex, 'cork' | 'uncork'>, binary: boolean, after: After) {
  const gone = new AbortController()
  const frameType = { binary }
  let waiting = 0
  const exclusive = createLock()
  let alive = true
  let corked = false

  function close(code: number, reason: string, error: VivimError): void {
    if (gone.signal.aborted) return
    gone.abort(error)
    socket.close(code, reason)
    socket.once(
      'close',
      after(CLOSE_GRACE_MS, () => socket.terminate()),
    )
  }
  const end = (error: VivimError): void => close(liveCloseBase + error.status, error.code, error)
  function uncork(): void {
    corked = false
    raw.uncork()
  }
  /** Never blocks. A client with too large a backlog is disconnected. */
  function write(bytes: string | Uint8Array): void {
    if (gone.signal.aborted) return
    // One tick's messages share a write, since system calls dominate the cost.
    if (!corked) {
      corked = true
      raw.cork()
      process.nextTick(uncork)
    }
    socket.send(bytes, frameType)
    if (socket.bufferedAmount > MAX_BUFFERED_BYTES) end(new VivimError('connection-behind'))
  }
  function drained(): Promise<void> {
    if (socket.bufferedAmount === 0 || gone.signal.aborted) return Promise.resolve()
    return new Promise((resolve) => {
      const go = () => {
        gone.signal.removeEventListener('abort', go)
        resolve()
      }
      gone.signal.addEventListener('abort', go, { once: true })
      // The ping queues behind pending data, so its callback signals that the buffer has drained.
      socket.ping(undefined, undefined, go)
    })
  }

  socket.on('pong', () => {
    alive = true
  })
  socket.on('error', () => {})
  socket.on('close', () => {
    if (!gone.signal.aborted) gone.abort(new VivimError('cancelled'))
  })

  return {
    /** Aborted when either side closes the connection. */
    signal: gone.signal,
    end,
    write,
    drained,
    /** Closes without an error. */
    finish: (): void => close(1000, '', new VivimError('cancelled')),
    /** Like `write`, but returns a promise while the client is behind. */
    stream(bytes: string | Uint8Array): Promise<void> | undefined {
      write(bytes)
      return socket.bufferedAmount > STREAM_BUFFER_BYTES ? drained() : undefined
    },
    /** `handle` gets one message at a time, and must not reject. The socket is paused meanwhile. */
    onMessage(handle: (bytes: Uint8Array) => Promise<void>): void {
      socket.on('message', (data: RawData, isBinary: boolean) => {
        alive = true
        if (isBinary !== binary) return end(new VivimError('bad-request'))
        if (waiting++ === 0) socket.pause()
        void exclusive(() => (gone.signal.aborted ? undefined : handle(bytesOf(data)))).finally(() => {
          if (--waiting === 0) socket.resume()
        })
      })
    },
    onClose: (listener: () => void): void => void socket.once('close', listener),
    /** Sends a ping. Returns false, and terminates the connection, if the last one went unanswered. */
    ping(): boolean {
      if (!alive && waiting === 0) {
        socket.terminate()
        return false
      }
      alive = false
      socket.ping()
      return true
    },
  }
}

const bytesOf = (data: RawData): Uint8Array =>
  Array.isArray(data) ? Buffer.concat(data) : data instanceof ArrayBuffer ? new Uint8Array(data) : data
