// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Compares conversations by the stems of their texts. A conversation is named by its position. Pure. */

type Vector = Map<string, number>

const STEMS_KEPT = 100
/** A conversation's heaviest stems say what it is about. */
const KEY_STEMS = 10

const addTo = (vector: Vector, stem: string, weight: number): unknown => vector.set(stem, (vector.get(stem) ?? 0) + weight)

export function countsOf(stems: Iterable<string>): Vector {
  const counts: Vector = new Map()
  for (const stem of stems) addTo(counts, stem, 1)
  return counts
}

/** The vector has length 1, and its heaviest stems come first. */
function vectorOf(counts: Vector, rarity: (stem: string) => number): Vector {
  const weights = Array.from(counts, ([stem, count]) => [stem, Math.sqrt(count) * rarity(stem)] as const)
  const kept = weights.sort((a, b) => b[1] - a[1]).filter(([, weight], at) => at < STEMS_KEPT && weight > 0)
  const length = Math.hypot(...kept.map(([, weight]) => weight))
  return new Map(kept.map(([stem, weight]) => [stem, weight / length]))
}

export function createLikeness(texts: readonly (readonly string[])[]) {
  const counts = texts.map(countsOf)
  const uses = countsOf(counts.flatMap((one) => [...one.keys()]))
  const rarity = (stem: string): number => Math.log(texts.length / (uses.get(stem) ?? 1))
  // A stem that only one conversation has cannot make two alike.
  const vectors = counts.map((one) => vectorOf(one, (stem) => (uses.get(stem)! > 1 ? rarity(stem) : 0)))
  const postings = Map.groupBy(
    vectors.flatMap((vector, at) => Array.from(vector, ([stem, weight]) => ({ stem, weight, at }))),
    ({ stem }) => stem,
  )

  function sumOf(members: Iterable<number>): Vector {
    const sum: Vector = new Map()
    for (const at of members) for (const [stem, weight] of vectors[at]!) addTo(sum, stem, weight)
    return sum
  }
  /** Each conversation's cosine with `vector`. */
  function cosinesWith(vector: Vector, ignored?: string): Float64Array {
    const length = Math.hypot(...vector.values())
    const cosines = new Float64Array(texts.length)
    for (const [stem, total] of vector)
      if (stem !== ignored) for (const { at, weight } of postings.get(stem)!) cosines[at]! += (weight * total) / length
    return cosines
  }
  return {
    counts,
    uses,
    rarity,
    sumOf,
    cosinesWith,
    /** The mean cosine between two of the conversations, apart from the stem that they share anyway. */
    cohesionOf(members: readonly number[], shared?: string): number {
      let pairs = 0
      for (const [stem, total] of sumOf(members)) if (stem !== shared) pairs += total * total
      for (const at of members) for (const [stem, weight] of vectors[at]!) if (stem !== shared) pairs -= weight * weight
      return pairs / Math.max(1, members.length * (members.length - 1))
    },
    /**
     * The part of the remaining library that resembles a conversation as much as the group's median member does. It is near 0
     * for a conversation that belongs to the group, and near a half for any other. Unlike a cosine, it means the same in a
     * varied library and in a uniform one. The `shared` stem counts only if it is one of the conversation's key stems.
     */
    distanceOf(at: number, group: readonly number[], shared?: string): number {
      const isKey = [...vectors[at]!.keys()].slice(0, KEY_STEMS).includes(shared ?? '')
      const cosines = cosinesWith(vectors[at]!, isKey ? undefined : shared)
      const others = group.filter((other) => other !== at)
      const median = Float64Array.from(others, (other) => cosines[other]!).sort()[(others.length - 1) >> 1] ?? 0
      for (const member of [at, ...others]) cosines[member] = -1
      return cosines.filter((cosine) => cosine >= median).length / Math.max(1, texts.length - others.length - 1)
    },
    /**
     * Like `distanceOf`, but a mean over the `compared` members, and without `stems`. So it is high if only one of those
     * stems holds the group together, as “oil” holds cooking and drilling.
     */
    spreadOf(at: number, compared: readonly number[], group: ReadonlySet<number>, stems: readonly string[]): number {
      const cosines = cosinesWith(new Map([...vectors[at]!].filter(([stem]) => !stems.includes(stem))))
      const outside = cosines.filter((_, other) => !group.has(other))
      const others = compared.filter((other) => other !== at)
      const nearer = others.reduce((sum, other) => sum + outside.filter((cosine) => cosine >= cosines[other]!).length, 0)
      return nearer / Math.max(1, others.length * outside.length)
    },
  }
}
