/** WebSocket client for a live connection to another node. */
import type { Agent } from 'node:http'
import WebSocket from 'ws'
import { VivimError } from '../../contract/errors.ts'
import type { PeerLink } from '../../ports/peer-transport.ts'
import { connectionError, trustOnly } from './authority.ts'

/** These must match the server (docs/reference/protocol.md, Live). */
const PATH = '/ws'
const PROTOCOL = 'vivim.v1.cbor'
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024
/** Idle timeout, in milliseconds. The server pings every 30 seconds. */
const IDLE_TIMEOUT_MS = 75_000
/** Handshake timeout, in milliseconds. */
const HANDSHAKE_TIMEOUT_MS = 20_000
/** Messages to buffer before pausing the socket. */
const READ_AHEAD = 4
/** Send buffer limit: two maximum-size messages. */
const MAX_BUFFERED_BYTES = 2 * MAX_MESSAGE_BYTES

/**
 * Resolves once connected. `authority` is the only trusted root certificate, as DER.
 * Errors: `unavailable`, `unauthenticated`, `certificate-unknown`.
 */
export function openLink(
  origin: string,
  token: string,
  signal: AbortSignal,
  authority: Uint8Array | undefined,
  agent?: Agent,
): Promise<PeerLink> {
  const url = new URL(PATH, origin)
  url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:'
  const socket = new WebSocket(url, PROTOCOL, {
    headers: { authorization: `Bearer ${token}` },
    agent,
    perMessageDeflate: false,
    maxPayload: MAX_MESSAGE_BYTES,
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    ...trustOnly(origin, authority),
  })
  const read: Uint8Array[] = []
  const gone = new AbortController()
  let asked: ((message: Uint8Array | undefined) => void) | undefined
  let silence: NodeJS.Timeout | undefined
  const alive = (): void => {
    clearTimeout(silence)
    silence = setTimeout(() => socket.terminate(), IDLE_TIMEOUT_MS).unref()
  }
  const close = (): void => socket.terminate()
  signal.addEventListener('abort', close, { once: true })
  socket.on('ping', alive)
  socket.on('message', (data: Buffer) => {
    alive()
    if (asked) {
      asked(data)
      asked = undefined
      return
    }
    read.push(data)
    if (read.length >= READ_AHEAD) socket.pause()
  })
  socket.on('close', () => {
    clearTimeout(silence)
    signal.removeEventListener('abort', close)
    gone.abort()
    asked?.(undefined)
    asked = undefined
  })
  return new Promise((resolve, reject) => {
    const failed = (cause?: unknown) => {
      socket.terminate()
      reject(connectionError(cause, signal))
    }
    // After the socket opens, errors only close it.
    socket.on('error', failed)
    socket.once('unexpected-response', (_request, { statusCode }) => {
      socket.terminate()
      reject(
        new VivimError(statusCode === 401 ? 'unauthenticated' : 'unavailable', `The other node returned HTTP ${statusCode}.`),
      )
    })
    socket.once('open', () => {
      alive()
      resolve({
        send(message) {
          socket.send(message, { binary: true })
          if (socket.bufferedAmount > MAX_BUFFERED_BYTES) close()
        },
        async next() {
          const first = read.shift()
          if (first) {
            if (read.length < READ_AHEAD && socket.isPaused) socket.resume()
            return first
          }
          if (gone.signal.aborted) return undefined
          return new Promise((answer) => {
            asked = answer
          })
        },
        gone: gone.signal,
        close,
      })
    })
    if (signal.aborted) failed()
  })
}
