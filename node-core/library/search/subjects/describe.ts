/** Chooses the search that stands for a cluster: the one that finds most of it, and little else. Pure. */
import type { Cluster } from './cluster.ts'

/** All groups must match, each with any of its stems. */
type Groups = string[][]
export interface Description {
  groups: Groups
  /** One or two stems that most of its conversations have. */
  names: string[]
  /** The samples that the search finds. */
  found: ReadonlySet<number>
}

export const MIN_MEMBERS = 4
/** A conversation that does not belong costs as much as this many that do. */
const COST_OF_STRAY = 2
const MIN_PRECISION = 0.75
/** A further word must gain this much, and more for each stem that is better. A lesser stem often fits only by chance. */
const COST_OF_WORD = { least: 0.4, perRank: 0.15 }
const MAX_WORDS = 6
const MIN_NAMED = 0.7

/** `having` gives the samples in which a search finds each stem. Undefined if no search is precise enough. */
export function describe({ stems, near }: Cluster, having: ReadonlyMap<string, ReadonlySet<number>>): Description | undefined {
  const samplesWith = (stem: string): ReadonlySet<number> => having.get(stem) ?? new Set()
  function tried(groups: Groups) {
    const found = groups
      .map((group) => group.reduce((all, stem) => all.union(samplesWith(stem)), new Set<number>()))
      .reduce((all, one) => all.intersection(one))
    const right = found.intersection(near).size
    const cost = groups.flat().reduce((sum, stem) => sum + COST_OF_WORD.least + COST_OF_WORD.perRank * stems.indexOf(stem), 0)
    return { groups, found, right, score: right - COST_OF_STRAY * (found.size - right) - cost }
  }
  const bestOf = (all: readonly Groups[]) => all.map(tried).reduce((best, one) => (one.score > best.score ? one : best))
  /** Without this test, `OR` would join two subjects that only share a third word. */
  function goTogether(one: string, other: string): boolean {
    const [first, second] = [near.intersection(samplesWith(one)), near.intersection(samplesWith(other))]
    return first.intersection(second).size >= Math.max(2, Math.min(first.size, second.size) / 2)
  }
  function widened(groups: Groups): Groups[] {
    const unused = stems.filter((stem) => !groups.flat().includes(stem))
    return unused.flatMap((stem) => [
      [...groups, [stem]],
      ...groups.flatMap((group, at) => (goTogether(stem, group[0] ?? '') ? [groups.with(at, [...group, stem])] : [])),
    ])
  }
  let best = tried([stems.slice(0, 1)])
  while (best.groups.flat().length < MAX_WORDS) {
    const next = bestOf([best.groups, ...widened(best.groups)])
    if (next.groups === best.groups) break
    best = next
  }
  const { groups, found, right } = best
  if (right < MIN_MEMBERS || right < MIN_PRECISION * found.size) return undefined
  const names = stems.filter((stem) => found.intersection(samplesWith(stem)).size >= MIN_NAMED * found.size).slice(0, 2)
  return names.length > 0 ? { groups, found, names } : undefined
}
