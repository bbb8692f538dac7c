/** Reads stored events in their wire format. */
import type { SignedEvent } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import { chunkKeyRange } from '../../log/chunk-place.ts'
import { openChunk } from '../../log/encoding/chunk.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'

/** Consecutive events read per query. Small, because chunks can be large. */
const SPAN = 16

const selectEnvelopes =
  'SELECT position, device AS local, seq, type, envelope FROM event WHERE account = ? AND position BETWEEN ? AND ? ORDER BY position'
const selectChunks = 'SELECT id, position, digest, sealed FROM chunk WHERE account = ? AND id BETWEEN ? AND ? ORDER BY id'

interface EventRow {
  position: number
  local: number
  seq: number
  type: string
  envelope: Uint8Array
}
interface ChunkRow {
  id: number
  position: number
  digest: Uint8Array
  sealed: Uint8Array | null
}

/** Yields the events at `positions` in order. `within` limits import events to the chunks with those IDs. */
export async function* readEvents(
  reader: Reader,
  { id, sealer, within }: { id: number; sealer: Sealer; within?: ReadonlySet<number> | undefined },
  positions: readonly number[],
): AsyncGenerator<SignedEvent & { local: number; position: number; seq: number }> {
  for (let at = 0; at < positions.length;) {
    const first = positions[at] ?? 0
    let count = 1
    while (count < SPAN && positions[at + count] === first + count) count++
    const last = first + count - 1
    const rows = await reader.all<EventRow>(selectEnvelopes, [id, first, last])
    if (rows.length < count) throw new VivimError('storage-corrupt', 'An event is missing.')
    const parts = await reader.all<ChunkRow>(selectChunks, [id, ...chunkKeyRange(id, first, last)])
    let part = 0
    for (const { position, local, seq, type, envelope } of rows) {
      const scoped = within !== undefined && type === 'library.conversations-imported'
      const chunks: SignedEvent['chunks'] = []
      for (let next = parts[part]; next?.position === position; next = parts[++part]) {
        const given = scoped && !within.has(next.id) ? null : next.sealed
        chunks.push(given ? plain(openChunk(id, next.digest, given, sealer)) : null)
      }
      yield { position, local, seq, envelope: plain(envelope), chunks }
    }
    at += count
  }
}

/** Views a Buffer as a plain `Uint8Array`, which the encoder requires. */
export const plain = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
