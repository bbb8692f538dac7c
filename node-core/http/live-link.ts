/** One WebSocket connection: routes messages to channels in order and limits buffered output. */
import type { Duplex } from 'node:stream'
import { decode, encode } from '@ipld/dag-cbor'
import type { RawData, WebSocket } from 'ws'
import { type Problem, toProblem, VivimError } from '../contract/errors.ts'
import { liveCloseBase, liveMessage, liveMessageBytes } from '../contract/live.ts'
import type { ChannelHandler, LiveCaller, LiveChannel } from '../ports/live.ts'
import { toJson } from './cbor.ts'
import type { After } from './events.ts'
import { toVivimError } from './problems.ts'

/** Send buffer limit in bytes: two maximum-size messages. */
const MAX_BUFFERED_BYTES = 2 * liveMessageBytes
/** Timeout for the closing handshake, in milliseconds. */
const CLOSE_GRACE_MS = 1000

export type Encoding = 'json' | 'cbor'
export interface LinkDeps {
  readonly socket: WebSocket
  /** The underlying socket. */
  readonly stream: Pick<Duplex, 'cork' | 'uncork'>
  readonly caller: LiveCaller
  readonly encoding: Encoding
  readonly channels: ReadonlyMap<string, LiveChannel>
  readonly after: After
  /** Called for server-side errors. */
  readonly onFault: (type: string, error: VivimError) => void
}

/** Serves a connection until it closes. Returns its heartbeat and close functions. */
export function serveLink({ socket, stream, caller, encoding, channels, after, onFault }: LinkDeps) {
  const gone = new AbortController()
  const ends = new Map<string, ChannelHandler>()
  let waiting = 0
  let turn = Promise.resolve()
  let alive = true

  const end = (error: VivimError): void => {
    if (gone.signal.aborted) return
    gone.abort(error)
    socket.close(liveCloseBase + error.status, error.code)
    const cancelTimer = after(CLOSE_GRACE_MS, () => socket.terminate())
    socket.once('close', cancelTimer)
  }
  let together = false
  /** Batches one tick's messages into a single write, since system calls dominate the cost. */
  const gather = (): void => {
    if (together) return
    together = true
    stream.cork()
    process.nextTick(() => {
      together = false
      stream.uncork()
    })
  }
  const write = (bytes: string | Uint8Array): void => {
    if (gone.signal.aborted) return
    gather()
    socket.send(bytes, { binary: encoding === 'cbor' })
    if (socket.bufferedAmount > MAX_BUFFERED_BYTES) end(new VivimError('connection-behind'))
  }
  const send = (type: string, payload: object, id: number | undefined): void => {
    write(id === undefined ? encodeOnce(encoding, type, payload) : encoded(encoding, { type, id, payload }))
  }
  const fail = (thrown: unknown, type: string, id: number | undefined): void => {
    const error = toVivimError(thrown)
    if (error.status >= 500) onFault(type, error)
    const payload: Problem = toProblem(error)
    write(encoded(encoding, { type: 'error', ...(id === undefined ? {} : { id }), payload }))
  }
  const endOf = (type: string): ChannelHandler => {
    const open = ends.get(type)
    if (open) return open
    const channel = channels.get(type)
    if (!channel) throw new VivimError('not-found')
    if (!caller.capabilities.includes(channel.capability)) throw new VivimError('forbidden')
    const made = channel.open({
      caller,
      signal: gone.signal,
      send: (payload, id) => send(type, payload, id),
      drained: () => drained(socket, gone.signal),
    })
    ends.set(type, made)
    return made
  }
  const take = async (bytes: Uint8Array): Promise<void> => {
    if (gone.signal.aborted) return
    const message = liveMessage.safeParse(read(encoding, bytes))
    if (!message.success) return end(new VivimError('bad-request'))
    const { type, id, payload } = message.data
    try {
      await endOf(type).receive(payload, id)
    } catch (error) {
      if (!gone.signal.aborted) fail(error, type, id)
    }
  }

  socket.on('message', (data: RawData, binary: boolean) => {
    alive = true
    if (binary !== (encoding === 'cbor')) return end(new VivimError('bad-request'))
    // Handle one message at a time, pausing the socket for backpressure.
    if (waiting++ === 0) socket.pause()
    turn = turn
      .then(() => take(bytesOf(data)))
      .finally(() => {
        if (--waiting === 0) socket.resume()
      })
  })
  socket.on('pong', () => {
    alive = true
  })
  socket.on('error', () => {})
  socket.on('close', () => {
    if (!gone.signal.aborted) gone.abort(new VivimError('cancelled'))
    for (const { close } of ends.values()) close?.()
    ends.clear()
  })

  return {
    end,
    /** Sends a ping, or terminates the connection if the last one went unanswered. */
    beat(): void {
      if (!alive && waiting === 0) {
        socket.terminate()
        return
      }
      alive = false
      socket.ping()
      write(encodeOnce(encoding, 'heartbeat', nothing))
    },
  }
}
export type ServedLink = ReturnType<typeof serveLink>

const nothing = {}
const encoded = (encoding: Encoding, message: object): string | Uint8Array =>
  encoding === 'cbor' ? encode(message) : toJson(message)

/** Caches encoded payloads, so a broadcast is encoded once. */
const encodingCache = {
  json: new WeakMap<object, Map<string, string | Uint8Array>>(),
  cbor: new WeakMap<object, Map<string, string | Uint8Array>>(),
}
function encodeOnce(encoding: Encoding, type: string, payload: object): string | Uint8Array {
  const byType = encodingCache[encoding].get(payload) ?? new Map<string, string | Uint8Array>()
  encodingCache[encoding].set(payload, byType)
  const bytes = byType.get(type) ?? encoded(encoding, { type, payload })
  byType.set(type, bytes)
  return bytes
}

/** Returns undefined if the bytes cannot be decoded. */
function read(encoding: Encoding, bytes: Uint8Array): unknown {
  try {
    return encoding === 'cbor' ? decode(bytes) : JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString())
  } catch {
    return undefined
  }
}

const bytesOf = (data: RawData): Uint8Array =>
  Array.isArray(data) ? Buffer.concat(data) : data instanceof ArrayBuffer ? new Uint8Array(data) : data

function drained(socket: WebSocket, gone: AbortSignal): Promise<void> {
  if (socket.bufferedAmount === 0 || gone.aborted) return Promise.resolve()
  return new Promise((resolve) => {
    const go = () => {
      gone.removeEventListener('abort', go)
      resolve()
    }
    gone.addEventListener('abort', go, { once: true })
    // The ping queues behind pending data, so its callback signals that the buffer has drained.
    socket.ping(undefined, undefined, go)
  })
}
