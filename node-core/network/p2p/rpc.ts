/** Request and reply protocols between peers, with one stream per call. */
import { addAbortListener } from 'node:events'
import type { Duplex } from 'node:stream'
import { z } from 'zod'
import { VivimError } from '../../contract/errors.ts'
import type { Peer, PeerTarget } from '../../ports/p2p.ts'
import { errorFrame, frame, readFrame, readReply } from './frames.ts'

export interface Rpc<Request, Reply> {
  readonly protocol: string
  readonly request: z.ZodType<Request>
  readonly reply: z.ZodType<Reply>
  /** Applies to the request and to the reply. */
  readonly maxBytes: number
}

export const bytes: z.ZodType<Uint8Array> = z.instanceof(Uint8Array)
/** Fits the largest envelope with its framing. */
export const ENVELOPE_FRAME_BYTES = (1 << 20) + 4096

/** Ends calls in which a peer trickles bytes or never reads the reply. */
const DEADLINE_MS = 120_000
const MAX_STREAMS = 128
const MAX_STREAMS_PER_PEER = 32

export const defineRpc = <Request, Reply>(
  name: string,
  request: z.ZodType<Request>,
  reply: z.ZodType<Reply>,
  maxBytes: number = 32 << 10,
): Rpc<Request, Reply> => ({ protocol: `/vivim/${name}/1.0.0`, request, reply, maxBytes })

export function setDeadline(stream: Duplex, milliseconds: number): NodeJS.Timeout {
  const timer = setTimeout(() => stream.destroy(new VivimError('peer-stalled')), milliseconds).unref()
  stream.once('close', () => clearTimeout(timer))
  return timer
}

/** Like `peer.handle`, with limits on open streams in total and per peer. Streams over a limit are reset. */
export function handleLimited(peer: Peer, protocol: string, handler: (stream: Duplex, from: string) => void): Promise<void> {
  const open = new Map<Duplex, string>()
  return peer.handle(protocol, (stream, from) => {
    const ofPeer = [...open.values()].filter((id) => id === from).length
    if (open.size >= MAX_STREAMS || ofPeer >= MAX_STREAMS_PER_PEER)
      return void stream.destroy(new VivimError('too-many-requests'))
    open.set(stream, from)
    stream.once('close', () => open.delete(stream))
    handler(stream, from)
  })
}

/** Answers calls. `from` is the authenticated peer id. The caller receives the code of a thrown error. */
export function serveRpc<Request, Reply>(
  peer: Peer,
  rpc: Rpc<Request, Reply>,
  handler: (request: Request, from: string) => Reply | Promise<Reply>,
): Promise<void> {
  return handleLimited(peer, rpc.protocol, (stream, from) => {
    setDeadline(stream, DEADLINE_MS)
    void readFrame(stream, rpc.request, rpc.maxBytes)
      .then(async (request) => frame({ ok: await handler(request, from) }))
      .catch(errorFrame)
      .then((reply) => stream.end(reply).resume())
  })
}

/** Errors: the handler's, `peer-unreachable`, `peer-stalled`. */
export async function callRpc<Request, Reply>(
  peer: Peer,
  target: PeerTarget,
  rpc: Rpc<Request, Reply>,
  request: Request,
  signal: AbortSignal = peer.stopped,
): Promise<Reply> {
  const stream = await peer.open(target, rpc.protocol, signal)
  using _listener = addAbortListener(signal, () => stream.destroy(new VivimError('peer-stalled')))
  setDeadline(stream, DEADLINE_MS)
  try {
    stream.write(frame(request))
    const reply = await readReply(stream, rpc.reply, rpc.maxBytes)
    stream.end().resume()
    return reply
  } catch (error) {
    stream.destroy()
    throw error
  }
}
