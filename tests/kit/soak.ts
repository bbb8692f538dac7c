/** Test sizes. `npm run test:soak` does all repetitions; other runs do a repeatable sample. */
import { hash } from 'node:crypto'

export const soak: boolean = process.env['VIVIM_SOAK'] === '1'

/** Fixed, except in soak runs, which pick one and print it. */
export const testSeed: number = Number(process.env['VIVIM_TEST_SEED'] ?? 1)

/** A count or size: `usual` in ordinary runs, `soaking` in soak runs. */
export const sized = (usual: number, soaking: number): number => (soak ? soaking : usual)

/** `count` items chosen by the seed, in their original order. A soak run gets all items. */
export function sampled<T>(items: readonly T[], count: number): T[] {
  const ranks = items.map((_, index) => hash('sha256', `${testSeed}/${index}`))
  const chosen = new Set<string | undefined>(ranks.toSorted().slice(0, count))
  return items.filter((_, index) => soak || chosen.has(ranks[index]))
}
