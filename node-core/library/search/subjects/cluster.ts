// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Groups conversations whose texts resemble each other. Pure. */

export interface Sample {
  title: readonly string[]
  text: readonly string[]
}
export interface Cluster {
  /** The stems that tell it from the rest of the library, the best first. */
  stems: string[]
  /** The positions of its members, and of the samples that are near enough to be listed with them. */
  near: Set<number>
}

/** A word of the title counts as often as this. */
const TITLE_WEIGHT = 4
const STEMS_KEPT = 60
/** A cluster starts with the conversations that have one stem among this many of their most telling ones. */
const TELLING = 8
/** The least cosine with the sum of a cluster's members: to be one, to be listed with them, and to start no other cluster. */
const COSINE = { member: 0.1, near: 0.12, taken: 0.25 }
const MIN_SEED = 3
const STEMS_TRIED = 10

type Vector = Map<string, number>

const addTo = (vector: Vector, stem: string, weight: number): unknown => vector.set(stem, (vector.get(stem) ?? 0) + weight)
const byWeight = (vector: Vector): [string, number][] => [...vector].sort((a, b) => b[1] - a[1])

/** Each has length 1, and its heaviest stem first. A stem weighs more the fewer conversations have it, unless only one does. */
function vectorsOf(samples: readonly Sample[]): Vector[] {
  const having: Vector = new Map()
  const counted = samples.map(({ title, text }) => {
    const counts: Vector = new Map()
    for (const stem of title) addTo(counts, stem, TITLE_WEIGHT)
    for (const stem of text) addTo(counts, stem, 1)
    for (const stem of counts.keys()) addTo(having, stem, 1)
    return counts
  })
  return counted.map((counts) => {
    for (const [stem, count] of counts)
      counts.set(stem, having.get(stem)! > 1 ? Math.sqrt(count) * Math.log(samples.length / having.get(stem)!) : 0)
    const kept = byWeight(counts).filter(([, weight], at) => at < STEMS_KEPT && weight > 0)
    const length = Math.hypot(...kept.map(([, weight]) => weight))
    return new Map(kept.map(([stem, weight]) => [stem, weight / length]))
  })
}

/** The clusters, the clearest first. Each forms around one stem, which leads its `stems`. */
export function* clustersOf(samples: readonly Sample[]): Generator<Cluster> {
  const vectors = vectorsOf(samples)
  const entries = vectors.flatMap((vector, at) => [...vector].map(([stem, weight], rank) => ({ stem, weight, rank, at })))
  const postings = Map.groupBy(entries, ({ stem }) => stem)
  const taken = new Set<number>()

  function sumOf(members: readonly number[]): Vector {
    const sum: Vector = new Map()
    for (const at of members) for (const [stem, weight] of vectors[at]!) addTo(sum, stem, weight)
    return sum
  }
  /** A member is compared with the others only, or every small set would fit itself. */
  function cosinesWith(members: readonly number[], without?: string): Float64Array {
    const products = new Float64Array(samples.length)
    let square = 0
    for (const [stem, total] of sumOf(members)) {
      if (stem === without) continue
      square += total * total
      for (const { at, weight } of postings.get(stem)!) products[at]! += total * weight
    }
    const cosines = products.map((product) => product / Math.sqrt(square))
    for (const at of members) {
      const own = 1 - (vectors[at]!.get(without ?? '') ?? 0) ** 2
      cosines[at] = (products[at]! - own) / Math.sqrt(square - 2 * products[at]! + own)
    }
    return cosines
  }
  const above = (cosines: Float64Array, least: number): number[] => [...cosines.keys()].filter((at) => cosines[at]! >= least)
  /** A stem is better the more of its weight in the library lies in the cluster, and the more titles have it. */
  function stemsOf(members: readonly number[]): string[] {
    const scores = sumOf(members)
    for (const [stem, inside] of scores) {
      const everywhere = postings.get(stem)!.reduce((sum, { weight }) => sum + weight, 0)
      const titles = members.filter((at) => samples[at]!.title.includes(stem)).length
      scores.set(stem, inside * Math.sqrt(inside / everywhere) * (1 + (2 * titles) / members.length))
    }
    return byWeight(scores)
      .slice(0, STEMS_TRIED)
      .map(([stem]) => stem)
  }

  /** Those conversations that dwell on a stem and resemble each other. With a word such as “day”, few do. */
  function around(stem: string, all: typeof entries) {
    const seed = all.filter(({ rank, at }) => (rank < TELLING || samples[at]!.title.includes(stem)) && !taken.has(at))
    const cosines =
      seed.length >= MIN_SEED
        ? cosinesWith(
            seed.map(({ at }) => at),
            stem,
          )
        : []
    const fitting = seed.filter(({ at }) => cosines[at]! >= COSINE.member)
    const titles = fitting.filter(({ at }) => samples[at]!.title.includes(stem)).length
    const weight = fitting.reduce((sum, { weight, at }) => sum + weight * Math.sqrt(cosines[at]!), 0)
    const score = fitting.length < MIN_SEED ? 0 : weight * (fitting.length / seed.length) * (1 + titles / fitting.length)
    return { stem, all, score, members: fitting.map(({ at }) => at) }
  }

  const candidates = [...postings].map(([stem, all]) => around(stem, all)).filter(({ score }) => score > 0)
  for (;;) {
    const [best] = candidates.sort((a, b) => b.score - a.score)
    if (!best?.score) return
    const { stem, all, members } = best
    if (members.some((at) => taken.has(at))) {
      candidates[0] = around(stem, all)
      continue
    }
    const cosines = cosinesWith(members)
    for (const at of [...members, ...above(cosines, COSINE.taken)]) taken.add(at)
    const stems = [...new Set([stem, ...stemsOf(members)])]
    yield { stems, near: new Set([...members, ...above(cosines, COSINE.near)]) }
  }
}
