/** A Bloom filter of the pairs of adjacent words in what an edit wrote. It tells `blame` which edits are worth loading. Pure. */

const BYTES_PER_PAIR = 2
const PROBES = 4
const MAX_BYTES = 64 * 1024

/** FNV-1a hashes. Line breaks and punctuation do not count, so reformatted code has the same pairs. */
export function pairsIn(text: string): number[] {
  const words = text.match(/[\p{L}\p{N}_]+/gu) ?? []
  return words.slice(1).map((word, at) => {
    const pair = `${words[at]} ${word}`
    let hash = 0x811c9dc5
    for (let n = 0; n < pair.length; n++) hash = Math.imul(hash ^ pair.charCodeAt(n), 0x01000193)
    return hash >>> 0
  })
}

const bitOf = (filter: Uint8Array, pair: number, probe: number): number =>
  (pair + probe * ((Math.imul(pair, 0x9e3779b1) >>> 9) | 1)) % (8 * filter.length)

export function filterOf(text: string): Uint8Array {
  const pairs = new Set(pairsIn(text))
  const filter = new Uint8Array(Math.min(MAX_BYTES, BYTES_PER_PAIR * pairs.size) + 7)
  for (const pair of pairs)
    for (let probe = 0; probe < PROBES; probe++) {
      const bit = bitOf(filter, pair, probe)
      filter[bit >>> 3] = (filter[bit >>> 3] ?? 0) | (1 << (bit & 7))
    }
  return filter
}

export const mayHold = (filter: Uint8Array, pairs: readonly number[]): boolean =>
  pairs.every((pair) => {
    for (let probe = 0; probe < PROBES; probe++) {
      const bit = bitOf(filter, pair, probe)
      if (!((filter[bit >>> 3] ?? 0) & (1 << (bit & 7)))) return false
    }
    return true
  })
