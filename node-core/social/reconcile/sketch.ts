/**
 * A sketch describes a scope's items in a size that does not grow with their number, and another node can tell from it alone what
 * is missing. It lists the digests of the newest items. The older ones go into an invertible Bloom lookup table, which gives up a
 * small difference exactly. Hashes of ranges would not do: one edit of an old post would cost its whole range.
 */
import { setImmediate } from 'node:timers/promises'
import { z } from 'zod'
import { count } from '../../contract/api/fields.ts'
import { DIGEST_BYTES, packDigests, unpackDigests } from './tree.ts'

/** By level of detail: how many items are listed, and the table's cells. A table resolves about half as many differences. */
const SIZES = [128, 1024, 8192] as const
export const MAX_DETAIL = SIZES.length - 1
/** Each digest is in one cell of each of this many equal parts of the table. */
const PARTS = 4
/** A cell is the XOR of its digests' high halves, low halves and checksums. */
const WORDS = 3
const WORD_BYTES = 3
const WORD = 2 ** (8 * WORD_BYTES)
const ENTRIES_PER_STEP = 10_000

const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
/** `listed` has the items from version `from` on. `table` has the others, and is empty if there are none. */
export const sketch = z
  .object({ from: count, listed: bytes, table: bytes })
  .refine(({ listed }) => listed.length % DIGEST_BYTES === 0)
  .refine(({ from, table }) => (from === 0 ? [0] : SIZES).some((size) => table.length === size * WORDS * WORD_BYTES))
export type Sketch = z.output<typeof sketch>
export const emptySketch: Sketch = { from: 0, listed: new Uint8Array(), table: new Uint8Array() }

interface Entry {
  readonly version: number
  readonly digest: number
}

/** Digests are already uniform, so this only has to give unrelated values for different salts. */
function mix(high: number, low: number, salt: number): number {
  let value = Math.imul(high ^ (salt << 24), 0x9e3779b1)
  value = Math.imul(value ^ (value >>> 15) ^ low, 0x85ebca6b)
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35)
  return (value ^ (value >>> 16)) & (WORD - 1)
}

/** Adds a digest to the table, or removes it if it is there. */
function toggle(table: Int32Array, digest: number): void {
  const high = Math.floor(digest / WORD)
  const low = digest - high * WORD
  const checksum = mix(high, low, PARTS)
  const cellsPerPart = table.length / WORDS / PARTS
  for (let part = 0; part < PARTS; part++) {
    const at = WORDS * (part * cellsPerPart + (mix(high, low, part) % cellsPerPart))
    table[at] = (table[at] ?? 0) ^ high
    table[at + 1] = (table[at + 1] ?? 0) ^ low
    table[at + 2] = (table[at + 2] ?? 0) ^ checksum
  }
}

/** Removes and returns the digests that can be read. If there were too many, the table is not empty afterwards. */
function extractDigests(table: Int32Array): Set<number> {
  const found = new Set<number>()
  // An honest table needs a few passes. The limit ends the work on a crafted one.
  for (let pass = 0, before = -1; pass < 64 && found.size > before; pass++) {
    before = found.size
    for (let at = 0; at < table.length; at += WORDS) {
      const [high = 0, low = 0, checksum] = table.subarray(at, at + WORDS)
      if (checksum !== mix(high, low, PARTS)) continue
      found.add(high * WORD + low)
      toggle(table, high * WORD + low)
    }
  }
  return found
}

/** Lets other work run between the parts of a long history. */
async function inSteps<T>(entries: readonly T[], step: (part: readonly T[]) => void): Promise<void> {
  for (let at = 0; at < entries.length; at += ENTRIES_PER_STEP) {
    if (at > 0) await setImmediate()
    step(entries.slice(at, at + ENTRIES_PER_STEP))
  }
}

/** The lowest version that at most `size` of the entries reach. There must be more entries than that. */
async function firstListedVersion(entries: readonly Entry[], size: number): Promise<number> {
  let highest = new Float64Array(size + 1)
  await inSteps(entries, (part) => {
    const [least = 0] = highest
    const higher = part.filter(({ version }) => version > least).map(({ version }) => version)
    highest = new Float64Array([...highest, ...higher]).sort().slice(-size - 1)
  })
  return Math.min((highest[0] ?? 0) + 1, Number.MAX_SAFE_INTEGER)
}

export async function sketchOf(entries: readonly Entry[], detail: number): Promise<Sketch> {
  const size = SIZES[detail] ?? SIZES[0]
  if (entries.length <= 2 * size) return { ...emptySketch, listed: packDigests(entries.map(({ digest }) => digest)) }
  const from = await firstListedVersion(entries, size)
  const listed: number[] = []
  const words = new Int32Array(size * WORDS)
  await inSteps(entries, (part) => {
    for (const { version, digest } of part)
      if (version >= from) listed.push(digest)
      else toggle(words, digest)
  })
  const table = Buffer.alloc(words.length * WORD_BYTES)
  for (const [at, word] of words.entries()) table.writeUIntBE(word, at * WORD_BYTES, WORD_BYTES)
  return { from, listed: packDigests(listed.slice(0, size)), table }
}

/** The entries that the sketch lacks. Unless `isComplete`, a more detailed sketch may show more. */
export async function missingFrom<T extends Entry>(
  theirs: Sketch,
  entries: readonly T[],
): Promise<{ missing: T[]; isComplete: boolean }> {
  const packed = Buffer.from(theirs.table)
  const listed = new Set(unpackDigests(theirs.listed))
  const table = Int32Array.from({ length: packed.length / WORD_BYTES }, (_, at) => packed.readUIntBE(at * WORD_BYTES, WORD_BYTES))
  const missing: T[] = []
  await inSteps(entries, (part) => {
    for (const entry of part)
      if (entry.version < theirs.from) toggle(table, entry.digest)
      else if (!listed.has(entry.digest)) missing.push(entry)
  })
  const differing = extractDigests(table)
  await inSteps(differing.size > 0 ? entries : [], (part) => {
    missing.push(...part.filter(({ version, digest }) => version < theirs.from && differing.has(digest)))
  })
  return { missing, isComplete: table.every((word) => word === 0) }
}
