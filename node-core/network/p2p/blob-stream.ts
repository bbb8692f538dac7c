/** Resumable, verified transfer of a blob over a stream. */
import { createHash } from 'node:crypto'
import { addAbortListener } from 'node:events'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { z } from 'zod'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { BlobId } from '../../contract/ids.ts'
import { blobIdOf } from '../../crypto/blob-id.ts'
import type { Peer, PeerTarget } from '../../ports/p2p.ts'
import { errorFrame, frame, readBytes, readFrame, readReply, STALL_MS } from './frames.ts'
import { handleLimited, setDeadline } from './rpc.ts'
import { within } from './within.ts'

const PROTOCOL = '/vivim/blob/1.0.0'
const HEADER_BYTES = 512
/** A download may be resumed this often, and once more for each `BYTES_PER_RESUME` that arrived. */
const FREE_RESUMES = 8
const BYTES_PER_RESUME = 32 << 10
const LOOKUP_TIMEOUT_MS = 5000

const blobRequest = z.object({ id: z.string(), ticket: z.string(), offset: z.int().nonnegative() })
/** Returns the bytes from `offset` on. Throws to refuse. */
type BlobSource = (request: z.output<typeof blobRequest>) => Promise<AsyncIterable<Uint8Array> | Iterable<Uint8Array>>

export function serveBlobs(peer: Peer, source: BlobSource): Promise<void> {
  async function send(stream: Duplex): Promise<void> {
    const idle = setDeadline(stream, 2 * STALL_MS)
    const chunks = await source(await readFrame(stream, blobRequest, HEADER_BYTES))
    await pipeline(async function* () {
      yield frame({ ok: null })
      for await (const chunk of chunks) {
        idle.refresh()
        yield chunk
      }
    }, stream.resume())
  }
  return handleLimited(peer, PROTOCOL, (stream) => {
    send(stream).catch((error: unknown) => stream.destroyed || stream.end(errorFrame(error)).resume())
  })
}

/**
 * Downloads from `known`, then from providers in the DHT, and resumes where a stream broke. The hash is checked at the end,
 * so the bytes must not be used before then. Errors: `blob-mismatch`, `blob-not-found`, `peer-unreachable`, `peer-stalled`.
 */
export async function* fetchBlob(
  peer: Peer,
  { id, size, ticket }: { id: BlobId; size: number; ticket: string },
  known: readonly PeerTarget[],
  signal: AbortSignal = peer.stopped,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256')
  let offset = 0

  async function* sources(): AsyncGenerator<PeerTarget> {
    yield* known
    yield* peer.dht.providers(id, within(peer, LOOKUP_TIMEOUT_MS, signal))
  }
  async function* download(source: PeerTarget): AsyncGenerator<Uint8Array> {
    const stream = await peer.open(source, PROTOCOL, signal)
    using _listener = addAbortListener(signal, () => stream.destroy(new VivimError('cancelled')))
    try {
      stream.write(frame({ id, ticket, offset }))
      await readReply(stream, z.null(), HEADER_BYTES)
      for await (const chunk of readBytes(stream, size - offset)) {
        hash.update(chunk)
        offset += chunk.length
        yield chunk
      }
    } finally {
      stream.destroy()
    }
    if (blobIdOf(hash.digest()) !== id) throw new VivimError('blob-mismatch')
  }

  let failure: unknown
  for await (const source of sources()) {
    // A source is asked again only while it makes progress.
    for (let resumes = 0, before = -1; offset > before && resumes <= FREE_RESUMES + offset / BYTES_PER_RESUME; resumes++) {
      before = offset
      try {
        return yield* download(source)
      } catch (error) {
        if (signal.aborted || isVivimError(error, 'blob-mismatch')) throw error
        failure = error
      }
    }
  }
  throw failure ?? new VivimError('blob-not-found')
}
