// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Decides which vectors are close to a query's. Pure. */

export interface Vector {
  values: Int8Array
  length: number
}
export interface Close<T> {
  item: T
  /** By how many standard deviations its cosine exceeds the others'. */
  closeness: number
}

/** A search shows at most this many matches by meaning. */
export const MAX_CLOSE = 5
/** The model gives unrelated texts a high cosine too, so a match must stand out among the others, and be close in itself. */
const MIN_CLOSENESS = 3
const MIN_COSINE = 0.8
/** A few vectors say little about the usual cosine, so this many typical ones are counted with them. */
const TYPICAL = { count: 20, mean: 0.73, deviation: 0.03 }

function dot(a: Int8Array, b: Int8Array): number {
  let sum = 0
  for (let at = 0; at < a.length; at++) sum = (sum + Math.imul(a[at]!, b[at]!)) | 0
  return sum
}

export function vectorOf(bytes: Uint8Array | Int8Array): Vector {
  const values = new Int8Array(bytes)
  return { values, length: Math.sqrt(dot(values, values)) || 1 }
}

export const cosineOf = (a: Vector, b: Vector): number => dot(a.values, b.values) / (a.length * b.length)

/** Reads the lower half, so that many matches do not hide each other. 16% of a normal distribution lie a deviation below its median. */
function usualIn(cosines: Float32Array): { mean: number; deviation: number } {
  const sorted = cosines.toSorted()
  const [low = 0, median = 0] = [0.16, 0.5].map((part) => sorted[Math.floor(part * sorted.length)])
  const weight = sorted.length / (sorted.length + TYPICAL.count)
  return {
    mean: weight * median + (1 - weight) * TYPICAL.mean,
    deviation: weight * (median - low) + (1 - weight) * TYPICAL.deviation,
  }
}

/** The items that are close to `query`, the closest first. Every item affects the result, so pass only those of the caller's scope. */
export function closeTo<T extends { vector: Vector }>(query: Vector, items: readonly T[]): Close<T>[] {
  const cosines = new Float32Array(items.length)
  for (const [at, { vector }] of items.entries()) cosines[at] = cosineOf(query, vector)
  const { mean, deviation } = usualIn(cosines)
  const least = Math.max(MIN_COSINE, mean + MIN_CLOSENESS * deviation)
  const close: Close<T>[] = []
  for (const [at, cosine] of cosines.entries())
    if (cosine >= least) close.push({ item: items[at]!, closeness: (cosine - mean) / deviation })
  return close.sort((a, b) => b.closeness - a.closeness)
}
