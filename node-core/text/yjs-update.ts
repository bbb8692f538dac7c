/**
 * Validates the plain-text subset of Yjs updates (format version 1) before Yjs sees untrusted bytes. This keeps time and
 * memory linear in the input and ensures that applying it cannot throw. Also runs in browsers.
 */

/** Limits per update. `cutUpdate` splits larger ones. */
export const updateLimits = { bytes: 224 * 1024, clients: 500, structs: 40_000, deletions: 40_000 } as const
export interface CountLimits {
  readonly clients: number
  readonly structs: number
  readonly deletions: number
}
/** The name of a document's only Y.Text. */
export const textName = 'note'

/** A run of characters from one client, or a gap. */
export interface TextStruct {
  readonly clock: number
  /** UTF-16 code units. */
  readonly length: number
  /** `text`: inserted characters. `gone`: deleted characters. `skip`: a gap. */
  readonly kind: 'text' | 'gone' | 'skip'
  /** The struct's byte range in the update. */
  readonly from: number
  readonly to: number
  /** For `text`: the byte offset of its content. */
  readonly content: number
}
export interface TextUpdate {
  readonly clients: readonly { readonly client: number; readonly structs: readonly TextStruct[] }[]
  readonly deletions: readonly {
    readonly client: number
    readonly ranges: readonly (readonly [clock: number, length: number])[]
  }[]
}

const MAX_CLIENT = 0xffff_ffff
const MAX_CLOCK = 0x7fff_ffff
const HAS_ORIGIN = 0x80
const HAS_RIGHT_ORIGIN = 0x40
const GONE = 1
const TEXT = 4
const SKIP = 10
const ROOT = 1

/** Whether `bytes` is a valid text update within the limits. */
export function isTextUpdate(bytes: unknown): bytes is Uint8Array {
  if (!(bytes instanceof Uint8Array) || bytes.length > updateLimits.bytes) return false
  try {
    readUpdate(bytes)
    return true
  } catch {
    return false
  }
}

/** Parses an update of any byte length. Throws `RangeError` if it is malformed or has non-text content. */
export function readUpdate(bytes: Uint8Array, limits: CountLimits = updateLimits): TextUpdate {
  const reader = new Reader(bytes)
  let structs = 0
  const clients = blocks(reader, limits.clients, () => {
    const count = reader.number(limits.structs - structs)
    if (count === 0) fault()
    structs += count
    const client = reader.number(MAX_CLIENT)
    return { client, structs: structsOf(reader, client, count) }
  })
  let ranges = 0
  const deletions = blocks(reader, limits.clients, () => {
    const client = reader.number(MAX_CLIENT)
    const count = reader.number(limits.deletions - ranges)
    if (count === 0) fault()
    ranges += count
    return { client, ranges: rangesOf(reader, count) }
  })
  if (reader.at !== bytes.length) fault()
  return { clients, deletions }
}

/** Reads per-client blocks, which must be in descending client order. */
function blocks<T extends { client: number }>(reader: Reader, most: number, read: () => T): T[] {
  const count = reader.number(most)
  const found: T[] = []
  for (let last = MAX_CLIENT + 1; found.length < count;) {
    const block = read()
    if (block.client >= last) fault()
    last = block.client
    found.push(block)
  }
  return found
}

function structsOf(reader: Reader, client: number, count: number): TextStruct[] {
  const structs: TextStruct[] = []
  let clock = reader.number(MAX_CLOCK)
  for (let n = 0; n < count; n++) {
    const from = reader.at
    const { kind, length, content } = structAt(reader, client, clock)
    if (length === 0 || clock + length > MAX_CLOCK) fault()
    structs.push({ clock, length, kind, from, to: reader.at, content })
    clock += length
  }
  return structs
}

function structAt(reader: Reader, client: number, clock: number): Pick<TextStruct, 'kind' | 'length' | 'content'> {
  const info = reader.byte()
  if (info === SKIP) return { kind: 'skip', length: reader.number(MAX_CLOCK), content: 0 }
  if (info & HAS_ORIGIN) reader.neighbour(client, clock)
  if (info & HAS_RIGHT_ORIGIN) reader.neighbour(client, clock)
  // Only an item without origins encodes its parent.
  if ((info & (HAS_ORIGIN | HAS_RIGHT_ORIGIN)) === 0 && (reader.number(ROOT) !== ROOT || reader.text() !== textName)) fault()
  switch (info & ~(HAS_ORIGIN | HAS_RIGHT_ORIGIN)) {
    case GONE:
      return { kind: 'gone', length: reader.number(MAX_CLOCK), content: 0 }
    case TEXT: {
      const content = reader.at
      return { kind: 'text', length: reader.text().length, content }
    }
    default:
      return fault()
  }
}

function rangesOf(reader: Reader, count: number): [number, number][] {
  const ranges: [number, number][] = []
  for (let end = -1; ranges.length < count;) {
    const clock = reader.number(MAX_CLOCK)
    const length = reader.number(MAX_CLOCK)
    if (clock <= end || length === 0 || clock + length > MAX_CLOCK) fault()
    end = clock + length - 1
    ranges.push([clock, length])
  }
  return ranges
}

function fault(): never {
  throw new RangeError('Not an update of a text.')
}

class Reader {
  at = 0
  readonly #bytes: Uint8Array
  readonly #decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }
  byte(): number {
    return this.#bytes[this.at++] ?? fault()
  }
  /** Reads a minimally encoded varint. */
  number(most: number): number {
    let value = 0
    for (let factor = 1; ; factor *= 128) {
      const byte = this.byte()
      value += (byte & 127) * factor
      if (value > most) fault()
      if (byte < 128) {
        if (byte === 0 && factor > 1) fault()
        return value
      }
    }
  }
  /** Reads an origin id. An origin from the same client must have an earlier clock. */
  neighbour(client: number, clock: number): void {
    const other = this.number(MAX_CLIENT)
    const place = this.number(MAX_CLOCK)
    if (other === client && place >= clock) fault()
  }
  text(): string {
    const length = this.number(this.#bytes.length)
    const from = this.at
    this.at += length
    if (this.at > this.#bytes.length) fault()
    // Throws on invalid UTF-8.
    return this.#decoder.decode(this.#bytes.subarray(from, this.at))
  }
}
