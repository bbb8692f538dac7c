// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Decodes postings and positions. See format.ts for the encoding. */

/** Term frequencies are capped at this value. */
export const maxTermFrequency = 0x7fff

/** Decodes `count` postings into `documents` and `times`. A 16-bit `times` is capped at {@link maxTermFrequency}. */
export function decodePostings(bytes: Uint8Array, count: number, documents: Uint32Array, times: Uint16Array | Uint32Array): void {
  const most = times instanceof Uint16Array ? maxTermFrequency : 0xffffffff
  let document = 0
  let at = 0
  for (let i = 0; i < count; i++) {
    let byte = bytes[at++]!
    let value = byte & 127
    for (let shift = 7; byte > 127; shift += 7) {
      byte = bytes[at++]!
      value |= (byte & 127) << shift
    }
    document += value >>> 1
    documents[i] = document
    if (value & 1) times[i] = 1
    else {
      byte = bytes[at++]!
      value = byte & 127
      for (let shift = 7; byte > 127; shift += 7) {
        byte = bytes[at++]!
        value |= (byte & 127) << shift
      }
      times[i] = Math.min(value, most)
    }
  }
}

/** Adds `count` postings from `bytes[from…]` to `times`, which is indexed by document. */
export function addPostings(bytes: Uint8Array, from: number, count: number, times: Uint16Array): void {
  let document = 0
  let at = from
  for (let i = 0; i < count; i++) {
    let byte = bytes[at++]!
    let value = byte & 127
    for (let shift = 7; byte > 127; shift += 7) {
      byte = bytes[at++]!
      value |= (byte & 127) << shift
    }
    document += value >>> 1
    let sum = times[document]!
    if (value & 1) sum++
    else {
      byte = bytes[at++]!
      value = byte & 127
      for (let shift = 7; byte > 127; shift += 7) {
        byte = bytes[at++]!
        value |= (byte & 127) << shift
      }
      sum += value
    }
    times[document] = Math.min(sum, maxTermFrequency)
  }
}

/** Galloping search from `at` for the first index whose document is >= `document`. */
export function seek(documents: Uint32Array, at: number, count: number, document: number): number {
  if (at >= count || documents[at]! >= document) return at
  let step = 1
  let low = at
  while (low + step < count && documents[low + step]! < document) {
    low += step
    step *= 2
  }
  let high = Math.min(count, low + step)
  low++
  while (low < high) {
    const middle = (low + high) >>> 1
    if (documents[middle]! < document) low = middle + 1
    else high = middle
  }
  return low
}

/** Upper bound on positions, so that a (document, position) pair fits in one safe integer. */
export const positionSpan = 2 ** 24

/** A term's postings, decoded. */
export interface Postings {
  documents: Uint32Array
  times: Uint32Array
}

/**
 * Appends `document index × positionSpan + position − offset` to `keys`, without duplicates, for each occurrence in the
 * sorted `wanted` documents. Positions below `offset` produce keys that match no phrase start.
 */
export function collectPositions(
  { documents, times }: Postings,
  positions: Uint8Array,
  wanted: Uint32Array,
  offset: number,
  keys: number[],
): void {
  const count = documents.length
  let i = 0
  let at = 0
  for (let w = 0; w < wanted.length; w++) {
    const target = wanted[w]!
    let passed = 0
    while (i < count && documents[i]! < target) passed += times[i++]!
    // A varint ends with the byte whose top bit is clear.
    while (passed > 0) passed -= (positions[at++]! >>> 7) ^ 1
    if (i === count) return
    const next = documents[i]!
    if (next !== target) {
      // Skip ahead: a prefix can expand to thousands of rare terms, too many to scan `wanted` for each.
      w = seek(wanted, w, wanted.length, next) - 1
      continue
    }
    let place = 0
    for (let t = times[i++]!; t > 0; t--) {
      let byte = positions[at++]!
      let value = byte & 127
      for (let shift = 7; byte > 127; shift += 7) {
        byte = positions[at++]!
        value |= (byte & 127) << shift
      }
      place += value
      const key = w * positionSpan + place - offset
      if (keys[keys.length - 1] !== key) keys.push(key)
    }
  }
}
