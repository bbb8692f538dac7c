/** The parts that a user selects and arranges for one post. */
import { type PartHeading, type ShareSource, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { partFinder } from '../../../../node-core/contract/social/share-choices.ts'
import { useSnapshot } from '../../../queries/api.ts'

/** A conversation, a message, or the messages and units of a passage. */
export type Part = PartHeading['items']

export const usePartDescriptions = (parts: readonly Part[], enabled = true) =>
  useSnapshot('parts', shares['shares.describe-parts'], { items: parts.flatMap((part) => part.slice(0, 1)) }, { enabled })

/** The selection with `kept` as its parts, in that order. Each entry of `kept` must be one of the source's heading objects. */
export function arranged({ items = [], headings = [] }: ShareSource, kept: readonly PartHeading[]): ShareSource {
  const partOf = partFinder(headings)
  // A passage can lie within another part, and stays when that part is removed.
  const owners = Map.groupBy(items, (id) => headings.find((heading) => heading.items.includes(id)) ?? headings[partOf(id)])
  return { headings: [...kept], items: kept.flatMap((heading) => owners.get(heading) ?? []) }
}

/** `parts` with `part` added at the end, or removed. */
export const withPart = (parts: readonly Part[], part: Part, isSelected: boolean): Part[] => [
  ...parts.filter(([first]) => first !== part[0]),
  ...(isSelected ? [part] : []),
]
