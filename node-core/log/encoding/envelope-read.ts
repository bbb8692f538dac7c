/**
 * Fast path for parsing canonical envelopes without re-encoding them. Other input goes to the general parser, which reports
 * errors.
 */
import type { Envelope, Head } from '../../contract/envelope.ts'
import { type Did, didPattern } from '../../contract/ids.ts'

/** An envelope with the bytes that its signature covers. */
export interface ReadEnvelope {
  envelope: Envelope
  sig: Uint8Array
  unsigned: Uint8Array
}

/** A link: tag 42, 37 bytes: zero, and the CID (version 1, dag-cbor, sha2-256, 32 bytes). */
const link = Buffer.from('d82a58250001711220', 'hex')
const names = Object.fromEntries(
  ['v', 'seq', 'sig', 'deps', 'prev', 'time', 'type', 'owner', 'chunks', 'device'].map((name) => [
    name,
    Buffer.concat([Buffer.of(0x60 + name.length), Buffer.from(name)]),
  ]),
) as Record<string, Buffer>
/** CBOR map headers: ten entries with `sig`, nine without. */
const SIGNED = 0xaa
const UNSIGNED = 0xa9
const SIG = 64
const MAX_TYPE_LENGTH = 100
const fallback = new Error('another form')

/** Returns undefined for non-canonical bytes, or for more than `most` dependencies or chunks. */
export function readEnvelope(bytes: Uint8Array, most: number): ReadEnvelope | undefined {
  try {
    return new Reader(bytes).envelope(most)
  } catch (error) {
    if (error === fallback) return undefined
    throw error
  }
}

class Reader {
  readonly #bytes: Buffer
  #at = 0
  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  }

  envelope(most: number): ReadEnvelope {
    const signed = this.#bytes[0] === SIGNED
    this.#expect(signed ? SIGNED : UNSIGNED)
    this.#name('v')
    this.#expect(1)
    this.#name('seq')
    const seq = this.#number(0)
    const cutFrom = this.#at
    const sig = signed ? this.#sig() : new Uint8Array(0)
    const cutTo = this.#at
    this.#name('deps')
    const deps = this.#list(most, () => this.#head())
    this.#name('prev')
    const prev = this.#bytes[this.#at] === 0xf6 ? this.#nothing() : this.#link()
    this.#name('time')
    this.#expect(0x82)
    const time = [this.#number(0), this.#number(0)] as const
    this.#name('type')
    const type = this.#text(MAX_TYPE_LENGTH)
    this.#name('owner')
    const owner = this.#did()
    this.#name('chunks')
    const chunks = this.#list(most, () => this.#link())
    this.#name('device')
    const device = this.#did()
    if (this.#at !== this.#bytes.length || seq === 0 || type.length === 0) throw fallback
    this.#check(deps, device, chunks)
    // the same map without `sig`
    const unsigned = Buffer.concat([Buffer.of(UNSIGNED), this.#bytes.subarray(1, cutFrom), this.#bytes.subarray(cutTo)])
    return { envelope: { owner, device, seq, prev, deps, time, type, chunks }, sig, unsigned }
  }

  /** Dependencies must be sorted, unique and on other devices. Chunks must be unique. */
  #check(deps: readonly Head[], device: Did, chunks: readonly Uint8Array[]): void {
    for (const [n, dep] of deps.entries()) {
      const before = deps[n - 1]
      if (dep.device === device || dep.seq === 0 || (before && before.device >= dep.device)) throw fallback
    }
    if (chunks.length > 1 && new Set(chunks.map((one) => Buffer.from(one).toString('latin1'))).size < chunks.length)
      throw fallback
  }

  #take(length: number): Buffer {
    const end = this.#at + length
    if (end > this.#bytes.length) throw fallback
    const taken = this.#bytes.subarray(this.#at, end)
    this.#at = end
    return taken
  }
  #expect(byte: number): void {
    if (this.#bytes[this.#at++] !== byte) throw fallback
  }
  #name(name: string): void {
    const wanted = names[name] as Buffer
    if (!this.#take(wanted.length).equals(wanted)) throw fallback
  }
  #sig(): Uint8Array {
    this.#name('sig')
    this.#expect(0x58)
    this.#expect(SIG)
    return new Uint8Array(this.#take(SIG))
  }
  #nothing(): null {
    this.#at++
    return null
  }
  /** Reads a minimally encoded integer; `major` is the type's first byte. */
  #number(major: number): number {
    const low = (this.#bytes[this.#at++] ?? 0xff) - major
    if (low >= 0 && low < 24) return low
    if (low < 24 || low > 27) throw fallback
    const width = 1 << (low - 24)
    const part = this.#take(width)
    const value = width === 8 ? part.readUInt32BE(0) * 0x1_0000_0000 + part.readUInt32BE(4) : part.readUIntBE(0, width)
    const least = width === 1 ? 24 : 2 ** (width * 4)
    if (value < least || value > Number.MAX_SAFE_INTEGER) throw fallback
    return value
  }
  #text(most: number): string {
    const length = this.#number(0x60)
    if (length > most) throw fallback
    const part = this.#take(length)
    const text = part.toString('latin1')
    // Leave non-ASCII text to the general parser.
    for (const byte of part) if (byte > 0x7f) throw fallback
    return text
  }
  #did(): Did {
    const text = this.#text(MAX_TYPE_LENGTH)
    if (!didPattern.test(text)) throw fallback
    return text as Did
  }
  #link(): Uint8Array {
    if (!this.#take(link.length).equals(link)) throw fallback
    return new Uint8Array(this.#take(32))
  }
  #head(): Head {
    this.#expect(0x83)
    return { device: this.#did(), seq: this.#number(0), id: this.#link() }
  }
  #list<T>(most: number, read: () => T): T[] {
    const length = this.#number(0x80)
    if (length > most) throw fallback
    return Array.from({ length }, read)
  }
}
