// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Groups conversations by the words of their titles. Their texts decide which of those words name a subject, and which belong
 * together. A word anywhere in the text would find too much, because a long conversation mentions many things. Pure.
 */

export interface Sample {
  title: readonly string[]
  text: readonly string[]
}
export interface Cluster {
  /** Each member has one of these stems in its title. The cluster formed around the first. */
  stems: string[]
  /** One or two stems that name it. */
  names: string[]
  /** The positions of its samples. */
  members: Set<number>
  /** Higher for a larger cluster, and the more of its conversations are alike and have its name in their title. */
  clarity: number
}

const STEMS_KEPT = 100
/** A text dwells on a word if it has the word this often. */
const DWELLING = 4
const MIN_DWELLING = 0.6
/** How much the texts under a title word must dwell on it, times its rarity. “Guide” and “ideas” stay below. */
const MIN_TELLING = 1.15
/** Many similar conversations may share a name that their texts seldom say, such as that of a project. */
const SERIES = { titles: 10, cohesion: 0.04, partOfUses: 0.4 }
/** How similar the conversations that start a cluster must be. The fewer they are, the more. */
const MIN_COHESION = { each: 0.03, together: 0.15 }
/** The least mean cosine with a cluster that a further word's conversations need. One conversation may fit by chance. */
const MIN_FIT = { several: 0.16, one: 0.2 }
const PART_FITTING = 0.75
export const MIN_MEMBERS = 4
const MAX_STEMS = 16
/** A second word of this part of the titles is part of the name. */
const PART_NAMED = 0.7

interface TitleWord {
  stem: string
  /** The samples that have it in their title. */
  members: number[]
  cohesion: number
}
type Vector = Map<string, number>

const addTo = (vector: Vector, stem: string, weight: number): unknown => vector.set(stem, (vector.get(stem) ?? 0) + weight)
const meanOf = (some: readonly number[], value: (at: number) => number): number =>
  some.reduce((sum, at) => sum + value(at), 0) / some.length

function countsOf(stems: Iterable<string>): Vector {
  const counts: Vector = new Map()
  for (const stem of stems) addTo(counts, stem, 1)
  return counts
}

/** The vector has length 1. */
function vectorOf(counts: Vector, rarity: (stem: string) => number): Vector {
  const weights = Array.from(counts, ([stem, count]) => [stem, Math.sqrt(count) * rarity(stem)] as const)
  const kept = weights.sort((a, b) => b[1] - a[1]).filter(([, weight], at) => at < STEMS_KEPT && weight > 0)
  const length = Math.hypot(...kept.map(([, weight]) => weight))
  return new Map(kept.map(([stem, weight]) => [stem, weight / length]))
}

/** A conversation can be in several clusters. */
export function* clustersOf(samples: readonly Sample[]): Generator<Cluster> {
  const counts = samples.map(({ text }) => countsOf(text))
  const uses = countsOf(counts.flatMap((one) => [...one.keys()]))
  const rarity = (stem: string): number => Math.log(samples.length / (uses.get(stem) ?? 1))
  // A stem that only one conversation has cannot make two alike.
  const vectors = counts.map((one) => vectorOf(one, (stem) => (uses.get(stem)! > 1 ? rarity(stem) : 0)))
  const postings = Map.groupBy(
    vectors.flatMap((vector, at) => Array.from(vector, ([stem, weight]) => ({ stem, weight, at }))),
    ({ stem }) => stem,
  )
  const titled = new Map<string, number[]>()
  for (const [at, { title }] of samples.entries())
    for (const stem of new Set(title)) titled.set(stem, (titled.get(stem) ?? []).concat(at))

  function sumOf(members: Iterable<number>): Vector {
    const sum: Vector = new Map()
    for (const at of members) for (const [stem, weight] of vectors[at]!) addTo(sum, stem, weight)
    return sum
  }
  /** The mean cosine between two of the conversations, apart from the stem that they share anyway. */
  function cohesionOf(members: readonly number[], shared?: string): number {
    let pairs = 0
    for (const [stem, total] of sumOf(members)) if (stem !== shared) pairs += total * total
    for (const at of members) for (const [stem, weight] of vectors[at]!) if (stem !== shared) pairs -= weight * weight
    return pairs / Math.max(1, members.length * (members.length - 1))
  }
  function namesSubject({ stem, members, cohesion }: TitleWord): boolean {
    const dwelling = meanOf(members, (at) => Math.min(1, (counts[at]!.get(stem) ?? 0) / DWELLING))
    if (dwelling >= MIN_DWELLING && dwelling * rarity(stem) >= MIN_TELLING) return true
    return members.length >= Math.max(SERIES.titles, SERIES.partOfUses * (uses.get(stem) ?? 0)) && cohesion >= SERIES.cohesion
  }
  const words = Array.from(titled, ([stem, members]) => ({ stem, members, cohesion: cohesionOf(members, stem) })).filter(
    namesSubject,
  )
  const taken = new Set<number>()

  /** Adds the words whose conversations resemble the seed's, those with the most conversations first. */
  function grow(seed: TitleWord): Pick<Cluster, 'stems' | 'members'> {
    const [stems, members] = [[seed.stem], new Set(seed.members)]
    while (stems.length < MAX_STEMS) {
      // The seed counts twice, so that the cluster does not drift away from it.
      const sum = sumOf([...members, ...seed.members])
      const length = Math.hypot(...sum.values())
      const cosines = new Float64Array(samples.length)
      for (const [stem, total] of sum) for (const { at, weight } of postings.get(stem)!) cosines[at]! += (weight * total) / length
      const [best] = words
        .flatMap(({ stem, members: all }) => {
          const added = all.filter((at) => !members.has(at))
          const least = added.length > 1 ? MIN_FIT.several : MIN_FIT.one
          const fits = added.filter((at) => cosines[at]! >= least)
          const isNew = added.some((at) => !taken.has(at))
          return isNew && fits.length >= PART_FITTING * added.length
            ? { stem, added, gain: fits.reduce((all, at) => all + cosines[at]!, 0) }
            : []
        })
        .sort((a, b) => b.gain - a.gain)
      if (!best) break
      stems.push(best.stem)
      for (const at of best.added) members.add(at)
    }
    return { stems, members }
  }
  function namesOf({ stems }: Pick<Cluster, 'stems' | 'members'>, seed: readonly number[]): string[] {
    const together = [...countsOf(seed.flatMap((at) => [...new Set(samples[at]!.title)]))].filter(
      ([, count]) => count >= PART_NAMED * seed.length,
    )
    const second = stems.slice(1).filter((stem) => titled.get(stem)!.length >= Math.max(2, seed.length / 2))
    return [
      ...new Set([
        ...(together.length > 1 && seed.length >= MIN_MEMBERS ? together.map(([stem]) => stem) : []),
        stems[0]!,
        ...second,
      ]),
    ].slice(0, 2)
  }

  const scoreOf = ({ members, cohesion }: TitleWord): number => members.length * Math.sqrt(cohesion)
  const seeds = words.filter(
    ({ members, cohesion }) =>
      members.length > 1 && cohesion >= Math.max(MIN_COHESION.each, MIN_COHESION.together / members.length),
  )
  for (const seed of seeds.sort((a, b) => scoreOf(b) - scoreOf(a))) {
    if (seed.members.filter((at) => taken.has(at)).length >= seed.members.length / 2) continue
    const cluster = grow(seed)
    if (cluster.members.difference(taken).size < MIN_MEMBERS) continue
    for (const at of cluster.members) taken.add(at)
    const names = namesOf(cluster, seed.members)
    const named = new Set(names.flatMap((stem) => titled.get(stem)!)).intersection(cluster.members)
    yield { ...cluster, names, clarity: Math.sqrt(named.size * cluster.members.size) * cohesionOf([...cluster.members]) }
  }
}
