/** Groups hits by conversation, in order of first appearance. */
import type { Hit } from '../../queries/library/search.ts'

type Marks = Hit['snippet']['marks']
export interface HitGroup {
  readonly key: string
  /** Null for a standalone note. */
  readonly conversation: Hit['conversation']
  /** The title and its match ranges, if it matched. */
  readonly title: { readonly text: string; readonly marks: Marks } | undefined
  /** Message and note hits, best first. Empty if only the title matched. */
  readonly hits: readonly Hit[]
  /** Timestamp of the first hit. */
  readonly time: number | null
  /** Present if no message has all the words. */
  readonly nearest?: true | undefined
}

export function groupHits(hits: readonly Hit[]): HitGroup[] {
  const found = new Map<string, HitGroup & { hits: Hit[] }>()
  for (const hit of hits) {
    const { conversation, kind, snippet, time } = hit
    const key = conversation?.id ?? `note ${hit.note}`
    let one = found.get(key)
    if (!one) {
      one = { key, conversation, title: undefined, hits: [], time, nearest: hit.nearest }
      found.set(key, one)
    }
    if (kind === 'title') found.set(key, { ...one, title: snippet })
    else if (!one.hits.some((other) => keyOf(other) === keyOf(hit))) one.hits.push(hit)
  }
  return [...found.values()]
}

/** The key of a non-title hit. */
export const keyOf = ({ message, note, unit }: Hit): string => unit ?? message ?? note ?? ''

/** A hit's URL. Undefined for standalone notes, which have no page. */
export function addressOf(conversation: Hit['conversation'], hit: Hit | undefined): string | undefined {
  if (!conversation) return undefined
  return hit?.unit ? `/c/${conversation.id}?unit=${encodeURIComponent(hit.unit)}` : `/c/${conversation.id}`
}

/** A result row: a conversation's first hit or an additional one. */
export interface Line {
  readonly key: string
  readonly found: HitGroup
  readonly hit: Hit | undefined
  /** Whether this is the group's first row, which shows the remaining count. */
  readonly first: boolean
}

/** Flattens groups into rows. Collapsed groups show only their first hit. */
export function linesOf(found: readonly HitGroup[], expanded: readonly string[]): Line[] {
  return found.flatMap((one) => {
    const [first, ...rest] = one.hits
    const head: Line = { key: one.key, found: one, hit: first, first: true }
    if (!expanded.includes(one.key)) return [head]
    return [head, ...rest.map((hit): Line => ({ key: `${one.key} ${keyOf(hit)}`, found: one, hit, first: false }))]
  })
}
