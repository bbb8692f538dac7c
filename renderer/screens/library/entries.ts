/** List entries, built from conversations or search hits. */

import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { shownTitle } from '../../../node-core/text/shown-title.ts'
import type { Order, Summary } from '../../queries/library/conversations.ts'
import { timeIn } from '../../queries/library/listing.ts'
import type { Hit } from '../../queries/library/search.ts'
import { addressOf, type HitGroup } from '../search/hit-groups.ts'
import type { Dated } from './groups.ts'

export interface Entry extends Dated {
  readonly id: ConversationId
  readonly href: string
  readonly title: string | null
  readonly source: Summary['source']
  /** Match ranges in the title. */
  readonly marks: readonly (readonly [number, number])[]
  /** Undefined for a search hit until its conversation loads. */
  readonly summary: Summary | undefined
  /** For a search's result: its best passage, and the words that matched. */
  readonly snippet?: Hit['snippet'] | undefined
  readonly matched?: readonly string[]
}

export const entryOf = (summary: Summary, order: 'updated' | 'created'): Entry => ({
  id: summary.id,
  href: `/c/${summary.id}`,
  title: summary.title && shownTitle(summary.title),
  source: summary.source,
  time: timeIn(summary, order),
  marks: [],
  summary,
})

/**
 * Puts the starred conversations first. `starred` is a separate query, because an old conversation may not be on the loaded pages
 * of `all`. Both lists are searched, because a new star appears in `all` first.
 */
export function withStarredFirst(
  all: readonly Summary[],
  starred: readonly Summary[],
  hasMoreStarred: boolean,
  order: Order,
): Summary[] {
  const first = new Map([...starred, ...all].filter((one) => one.starred).map((one) => [one.id, one]))
  const sorted = [...first.values()].sort((a, b) => (timeIn(b, order) ?? 0) - (timeIn(a, order) ?? 0))
  return hasMoreStarred ? sorted : [...sorted, ...all.filter(({ id }) => !first.has(id))]
}

/** Converts a title hit. Returns undefined for other hits. */
export function entryOfHit({ conversation, snippet, time, kind }: Hit): Entry | undefined {
  if (!conversation || kind !== 'title') return undefined
  // Long titles are truncated, and the ranges refer to the truncated text.
  return { ...conversation, href: `/c/${conversation.id}`, title: snippet.text, time, marks: snippet.marks, summary: undefined }
}

/** Undefined for a note that belongs to no conversation. */
export function entryOfGroup({ conversation, title, hits: [hit], also, time }: HitGroup): Entry | undefined {
  const href = addressOf(conversation, hit)
  if (!conversation || !href) return undefined
  const snippets = [title ?? [], hit?.snippet ?? [], also.map(({ snippet }) => snippet)].flat()
  return {
    ...conversation,
    href,
    title: title?.text ?? conversation.title,
    marks: title?.marks ?? [],
    time,
    summary: undefined,
    snippet: hit?.snippet,
    matched: snippets.flatMap(({ text, marks }) => marks.map(([from, to]) => text.slice(from, to))),
  }
}

/** Empty test sessions and subagents are folded away, unless the user has marked them. */
export const isFolded = ({ minor, starred, tags }: Summary): boolean => minor === true && !starred && tags.length === 0
