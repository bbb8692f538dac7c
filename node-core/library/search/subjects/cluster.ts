// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Groups conversations by the words of their titles. Their texts decide which of those words name a subject, and which belong
 * together. A word anywhere in the text would find too much, because a long conversation mentions many things. Pure.
 */
import { countsOf, createLikeness } from './likeness.ts'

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
  /** The rank. It grows with the cluster's size, its members' similarity, and the number of titles that have its name. */
  clarity: number
}

/** A text that has a word this often counts as being about that word. */
const DWELLING = 4
const MIN_DWELLING = 0.6
/** The minimum of a title word's rarity times how much its texts are about it. “Guide” and “ideas” stay below. */
const MIN_TELLING = 1.15
/** Many similar conversations may share a name that their texts seldom say, such as that of a project. */
const SERIES = { titles: 10, cohesion: 0.04, partOfUses: 0.4 }
/** How similar the conversations that start a cluster must be. A small group must be more similar than a large one. */
const MIN_COHESION = { each: 0.03, together: 0.15 }
/** The least mean cosine with a cluster that a further word's conversations need. One conversation may fit by chance. */
const MIN_FIT = { several: 0.16, one: 0.2 }
/** Limits of `distanceOf`: for the mean of a seed's conversations, and for each added one. “Step” and “daily” exceed them. */
const MAX_DISTANCE = { seed: 0.25, added: 0.05 }
/** A seed must be among this many of its cluster's heaviest stems, unless it names a series. Otherwise the name would mislead. */
const NAMING_STEMS = 40
/** See `spreadOf`. Unrelated conversations have this spread. */
const RANDOM_SPREAD = 0.5
/** A distance or a spread is measured on this many of a group's conversations. */
const MEASURED = 20
const PART_FITTING = 0.75
export const MIN_MEMBERS = 4
/** A name that fewer titles have says little about the other members. */
const MIN_NAMED = 3
const MAX_STEMS = 16
/** A second word joins the name if this share of the seed's titles has it. */
const PART_NAMED = 0.7

interface TitleWord {
  stem: string
  /** The samples that have it in their title. */
  members: number[]
  cohesion: number
}

const meanOf = (some: readonly number[], value: (at: number) => number): number =>
  some.reduce((sum, at) => sum + value(at), 0) / some.length
const measured = (members: readonly number[]): number[] => members.filter((_, at) => (at * MEASURED) % members.length < MEASURED)

/** A conversation can be in several clusters. */
export function* clustersOf(samples: readonly Sample[]): Generator<Cluster> {
  const { counts, uses, rarity, sumOf, cosinesWith, cohesionOf, distanceOf, spreadOf } = createLikeness(
    samples.map(({ text }) => text),
  )
  const titled = new Map<string, number[]>()
  for (const [at, { title }] of samples.entries())
    for (const stem of new Set(title)) titled.set(stem, (titled.get(stem) ?? []).concat(at))

  function namesSubject({ stem, members, cohesion }: TitleWord): boolean {
    const dwelling = meanOf(members, (at) => Math.min(1, (counts[at]!.get(stem) ?? 0) / DWELLING))
    if (dwelling >= MIN_DWELLING && dwelling * rarity(stem) >= MIN_TELLING) return true
    return members.length >= Math.max(SERIES.titles, SERIES.partOfUses * (uses.get(stem) ?? 0)) && cohesion >= SERIES.cohesion
  }
  const words = Array.from(titled, ([stem, members]) => ({ stem, members, cohesion: cohesionOf(members, stem) })).filter(
    namesSubject,
  )
  const taken = new Set<number>()

  /** Adds the words that the cluster's texts use and whose conversations resemble the seed's, those with the most first. */
  function grow(seed: TitleWord): Pick<Cluster, 'stems' | 'members'> {
    const [stems, members] = [[seed.stem], new Set(seed.members)]
    const distances = new Map<number, number>()
    function isNear(at: number): boolean {
      return distances.getOrInsertComputed(at, () => distanceOf(at, seed.members)) <= MAX_DISTANCE.added
    }
    while (stems.length < MAX_STEMS) {
      // The seed counts twice, so that the cluster does not drift away from it.
      const sum = sumOf([...members, ...seed.members])
      const cosines = cosinesWith(sum)
      const [best] = words
        .filter(({ stem }) => sum.has(stem))
        .flatMap(({ stem, members: all }) => {
          const added = all.filter((at) => !members.has(at))
          const least = added.length > 1 ? MIN_FIT.several : MIN_FIT.one
          const fits = added.filter((at) => cosines[at]! >= least && isNear(at))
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

  function isNamedBy(seed: TitleWord, members: Set<number>): boolean {
    const sum = sumOf(members)
    const heavier = [...sum.values()].filter((weight) => weight > (sum.get(seed.stem) ?? 0))
    return seed.members.length >= SERIES.titles || (sum.has(seed.stem) && heavier.length < NAMING_STEMS)
  }

  const seeds = words
    .filter(
      ({ members, cohesion }) =>
        members.length > 1 && cohesion >= Math.max(MIN_COHESION.each, MIN_COHESION.together / members.length),
    )
    .flatMap((word) => {
      const { stem, members, cohesion } = word
      const confidence = 1 - meanOf(measured(members), (at) => distanceOf(at, members, stem)) / MAX_DISTANCE.seed
      return confidence > 0 ? { ...word, confidence, score: members.length * Math.sqrt(cohesion * confidence) } : []
    })
  for (const seed of seeds.sort((a, b) => b.score - a.score)) {
    if (seed.members.filter((at) => taken.has(at)).length >= seed.members.length / 2) continue
    const cluster = grow(seed)
    const { members } = cluster
    if (members.difference(taken).size < MIN_MEMBERS || !isNamedBy(seed, members)) continue
    const names = namesOf(cluster, seed.members)
    const named = new Set(names.flatMap((stem) => titled.get(stem)!)).intersection(members)
    if (named.size < MIN_NAMED) continue
    for (const at of members) taken.add(at)
    const compared = measured([...members])
    // Only rare title words are ignored here. A word in many titles counts as a subject, however varied its conversations are.
    const rare = cluster.stems.filter((stem) => titled.get(stem)!.length < SERIES.titles)
    const unity = 1 - meanOf(compared, (at) => spreadOf(at, compared, members, rare)) / RANDOM_SPREAD
    const strength = Math.sqrt(named.size * members.size * cohesionOf([...members]) * seed.confidence)
    yield { ...cluster, names, clarity: unity * strength }
  }
}
