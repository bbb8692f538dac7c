/** Splits a large Yjs text update into updates that each fit a chunk. */
import { concatByteArrays, encodeVarString, encodeVarUint } from './bytes.ts'
import { type CountLimits, isTextUpdate, readUpdate, type TextStruct, updateLimits } from './yjs-update.ts'

/** Maximum UTF-16 units per run. Each takes at most three bytes. */
const PIECE = 32_000
/** Half the limit, because a piece may overshoot by one run. */
const FULL = updateLimits.bytes / 2
/** Disables the limits of {@link readUpdate}, for locally created updates. */
export const NO_COUNT_LIMITS: CountLimits = {
  clients: Number.MAX_SAFE_INTEGER,
  structs: Number.MAX_SAFE_INTEGER,
  deletions: Number.MAX_SAFE_INTEGER,
} as const

/**
 * Splits an update into pieces within the limits that merge, in any order, to the same result. Throws `RangeError` if it is
 * not a text update.
 */
export function splitTextUpdate(update: Uint8Array): Uint8Array[] {
  if (isTextUpdate(update)) return [update]
  const { clients, deletions } = readUpdate(update, NO_COUNT_LIMITS)
  const pieces: Uint8Array[] = []
  let piece = new Piece()
  const room = (bytes: number): void => {
    if (!piece.takes(bytes)) {
      pieces.push(piece.bytes())
      piece = new Piece()
    }
  }
  for (const { client, structs } of clients)
    for (const struct of structs) {
      // Gaps are recreated from the next run's clock.
      if (struct.kind === 'skip') continue
      for (const [clock, length, bytes] of runsOf(update, client, struct)) {
        room(bytes.length)
        piece.addRun(client, clock, length, bytes)
      }
    }
  for (const { client, ranges } of deletions)
    for (const [clock, length] of ranges) {
      room(12)
      piece.addDeletion(client, clock, length)
    }
  return [...pieces, piece.bytes()]
}

/** Yields a struct unchanged, or splits long text into consecutive runs. */
function* runsOf(
  update: Uint8Array,
  client: number,
  struct: TextStruct,
): Generator<[clock: number, length: number, bytes: Uint8Array]> {
  if (struct.kind === 'gone' || struct.length <= PIECE) {
    yield [struct.clock, struct.length, update.subarray(struct.from, struct.to)]
    return
  }
  const right = rightOriginOf(update, struct)
  const text = contentOf(update, struct)
  for (let at = 0; at < text.length;) {
    const end =
      at + PIECE < text.length && isLow(text.charCodeAt(at + PIECE)) ? at + PIECE - 1 : Math.min(text.length, at + PIECE)
    const head =
      at === 0
        ? update.subarray(struct.from, struct.content)
        : new Uint8Array([
            0x80 | (right.length > 0 ? 0x40 : 0) | 4,
            ...encodeVarUint(client),
            ...encodeVarUint(struct.clock + at - 1),
            ...right,
          ])
    yield [struct.clock + at, end - at, concatByteArrays([head, encodeVarString(text.slice(at, end))])]
    at = end
  }
}

/** Decodes a struct's length-prefixed text. */
function contentOf(update: Uint8Array, { content, to }: TextStruct): string {
  let at = content
  while ((update[at++] ?? 0) >= 128);
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(update.subarray(at, to))
}
/** A struct's encoded right origin; empty if it has none. */
function rightOriginOf(update: Uint8Array, { from, content }: TextStruct): Uint8Array {
  const info = update[from] ?? 0
  if ((info & 0x40) === 0) return new Uint8Array(0)
  let at = from + 1
  // Skip the left origin's two varints.
  if (info & 0x80) for (let numbers = 0; numbers < 2; numbers++) while ((update[at++] ?? 0) >= 128);
  return update.subarray(at, content)
}
interface Runs {
  client: number
  clock: number
  end: number
  count: number
  bytes: Uint8Array[]
}

interface Deletions {
  client: number
  count: number
  bytes: number[]
}

/** Builds one output update. */
class Piece {
  readonly #runs: Runs[] = []
  readonly #deletions: Deletions[] = []
  #size = 0
  #count = 0
  takes(bytes: number): boolean {
    const blocks = Math.max(this.#runs.length, this.#deletions.length)
    return this.#size + bytes <= FULL && blocks < updateLimits.clients && this.#count < updateLimits.deletions
  }
  /** Add clients in descending order, and each client's runs in clock order. */
  addRun(client: number, clock: number, length: number, bytes: Uint8Array): void {
    if (this.#runs.at(-1)?.client !== client) this.#runs.push({ client, clock, end: clock, count: 0, bytes: [] })
    const last = this.#runs.at(-1) as Runs
    if (clock > last.end) {
      last.bytes.push(new Uint8Array([10, ...encodeVarUint(clock - last.end)]))
      last.count++
    }
    last.bytes.push(bytes)
    last.count++
    last.end = clock + length
    this.#size += bytes.length + 16
    this.#count += 2
  }
  addDeletion(client: number, clock: number, length: number): void {
    if (this.#deletions.at(-1)?.client !== client) this.#deletions.push({ client, count: 0, bytes: [] })
    const last = this.#deletions.at(-1) as Deletions
    last.bytes.push(...encodeVarUint(clock), ...encodeVarUint(length))
    last.count++
    this.#size += 16
    this.#count++
  }
  bytes(): Uint8Array {
    return concatByteArrays([
      encodeVarUint(this.#runs.length),
      ...this.#runs.flatMap(({ client, clock, count, bytes }) => [
        [...encodeVarUint(count), ...encodeVarUint(client), ...encodeVarUint(clock)],
        ...bytes,
      ]),
      encodeVarUint(this.#deletions.length),
      ...this.#deletions.flatMap(({ client, count, bytes }) => [encodeVarUint(client), encodeVarUint(count), bytes]),
    ])
  }
}

const isLow = (unit: number): boolean => unit >= 0xdc00 && unit <= 0xdfff
