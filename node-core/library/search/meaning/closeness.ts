// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Decides which vectors are close to a query's. Pure. */

export interface Vector {
  values: Int8Array
  length: number
}

/** A search shows at most this many matches by meaning. */
export const MAX_CLOSE = 5
/**
 * The model gives unrelated texts a cosine of about 0.72. A fixed limit told queries with an answer from those without one better
 * than a limit from the library's own cosines did, and it lets no conversation affect another's result.
 */
const MIN_COSINE = 0.83

/** A search runs this for every conversation. Four products in each step nearly halve its time. */
function dot(a: Int8Array, b: Int8Array): number {
  const { length } = a
  let sum = 0
  let at = 0
  for (; at + 3 < length; at += 4) {
    sum = (sum + Math.imul(a[at]!, b[at]!) + Math.imul(a[at + 1]!, b[at + 1]!)) | 0
    sum = (sum + Math.imul(a[at + 2]!, b[at + 2]!) + Math.imul(a[at + 3]!, b[at + 3]!)) | 0
  }
  for (; at < length; at++) sum = (sum + Math.imul(a[at]!, b[at]!)) | 0
  return sum
}

export function vectorOf(bytes: Uint8Array | Int8Array): Vector {
  const values = new Int8Array(bytes)
  return { values, length: Math.sqrt(dot(values, values)) || 1 }
}

export const cosineOf = (a: Vector, b: Vector): number => dot(a.values, b.values) / (a.length * b.length)

/** The items that are close to `query`, the closest first. */
export function closeTo<T extends { vector: Vector }>(query: Vector, items: readonly T[]): { item: T; cosine: number }[] {
  const close = []
  for (const item of items) {
    const cosine = cosineOf(query, item.vector)
    if (cosine >= MIN_COSINE) close.push({ item, cosine })
  }
  return close.sort((a, b) => b.cosine - a.cosine)
}
