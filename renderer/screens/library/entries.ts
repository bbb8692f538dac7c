/** List entries, built from conversations or title search hits. */

import type { ConversationId } from '../../../node-core/contract/ids.ts'
import type { Summary } from '../../queries/library/conversations.ts'
import { timeIn } from '../../queries/library/listing.ts'
import type { Hit } from '../../queries/library/search.ts'
import type { Dated } from './groups.ts'

export interface Entry extends Dated {
  readonly id: ConversationId
  readonly title: string | null
  readonly source: Summary['source']
  /** Match ranges in the title. */
  readonly marks: readonly (readonly [number, number])[]
  /** Undefined for a search hit until its conversation loads. */
  readonly summary: Summary | undefined
}

export const entryOf = (summary: Summary, order: 'updated' | 'created'): Entry => ({
  id: summary.id,
  title: summary.title,
  source: summary.source,
  time: timeIn(summary, order),
  marks: [],
  summary,
})

/** Converts a title hit. Returns undefined for other hits. */
export function entryOfHit({ conversation, snippet, time, kind }: Hit): Entry | undefined {
  if (!conversation || kind !== 'title') return undefined
  // Long titles are truncated, and the ranges refer to the truncated text.
  return { ...conversation, title: snippet.text, time, marks: snippet.marks, summary: undefined }
}

/** Empty test sessions and subagents are folded away, unless the user has marked them. */
export const isFolded = ({ minor, starred, tags }: Summary): boolean => minor === true && !starred && tags.length === 0
