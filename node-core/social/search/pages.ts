/** Merges pages of hits from different indexes. */
import type { search } from '../../contract/api/library/search.ts'
import type { Input, Output } from '../../contract/method.ts'

export type Find = (typeof search)['search.find']
export type Asked = Input<Find>
export type Hit = Output<Find>['items'][number]

export interface Page<Place> {
  /** A list continues after a hit from its `place`, and after the whole page from `last`. */
  hits: { hit: Hit; place: Place }[]
  last: Place | undefined
  more: boolean
  total: number
  /** Whether nothing has all the words. */
  nearest: boolean
  indexing: boolean
}

export const noHits: Page<never> = { hits: [], last: undefined, more: false, total: 0, nearest: false, indexing: false }
export const hitsOf = ({ hits }: Page<unknown>): Hit[] => hits.map(({ hit }) => hit)

/** The scores of two indexes cannot be compared, so by rank their hits alternate. Nearest matches come last. */
export function merge(left: readonly Hit[], right: readonly Hit[], { order, limit }: Asked): Hit[] {
  const merged: Hit[] = []
  let [a, b] = [0, 0]
  function precedes(first: Hit, second: Hit): boolean {
    if (first.nearest !== second.nearest) return !first.nearest
    return order === 'newest' ? (first.time ?? 0) >= (second.time ?? 0) : a <= b
  }
  while (merged.length < limit) {
    const [first, second] = [left[a], right[b]]
    const next = first && (!second || precedes(first, second)) ? left[a++] : right[b++]
    if (!next) break
    merged.push(next)
  }
  return merged
}

/** Where a list continues if only those of its hits were used that are among `shown`. */
export function after<Place>(
  page: Page<Place>,
  start: Place | undefined,
  shown: readonly Hit[],
): Pick<Page<Place>, 'last' | 'more'> {
  const used = page.hits.filter(({ hit }) => shown.includes(hit))
  return used.length === page.hits.length ? page : { last: used.at(-1)?.place ?? start, more: true }
}
