/** Groups hits by conversation, in order of first appearance. */
import type { Hit } from '../../queries/library/search.ts'
import { socialAddressOf } from './social-address.ts'

type Marks = Hit['snippet']['marks']
type Passage = NonNullable<Hit['also']>[number]
export interface HitGroup {
  readonly key: string
  /** Null for a standalone note. */
  readonly conversation: Hit['conversation']
  /** The title and its match ranges, if it matched. */
  readonly title: { readonly text: string; readonly marks: Marks } | undefined
  /** Message and note hits, best first. Empty if only the title matched. */
  readonly hits: readonly Hit[]
  /** Passages with the words that the first hit lacks. */
  readonly also: readonly Passage[]
  /** How many messages and notes match, of which `hits` may hold only the best. */
  readonly passages: number
  /** Timestamp of the first hit. */
  readonly time: number | null
  /** Present if the conversation lacks a word. */
  readonly nearest?: true | undefined
  readonly meaning?: true | undefined
  /** Present for a post, which is in this list only as a match by meaning. */
  readonly social?: Hit['social']
}

/** The node gives one hit for each conversation. Its other passages, and all hits of an offline search, come singly. */
export function groupHits(hits: readonly Hit[]): HitGroup[] {
  const byKey = Map.groupBy(hits, ({ conversation, social, note }) => conversation?.id ?? social?.id ?? `note ${note}`)
  return [...byKey].map(([key, all]) => {
    const { conversation = null, time = null, nearest, meaning, social, also = [], passages = 0 } = all[0] ?? {}
    const texts = all.filter(({ kind }) => kind !== 'title')
    const distinct = texts.filter((hit, at) => texts.findIndex((other) => keyOf(other) === keyOf(hit)) === at)
    return {
      key,
      conversation,
      title: [...all, ...also].find(({ kind }) => kind === 'title')?.snippet,
      hits: distinct,
      also: also.filter(({ kind }) => kind !== 'title'),
      passages: passages || distinct.length,
      time,
      nearest,
      meaning,
      social,
    }
  })
}

/** The key of a non-title hit. */
export const keyOf = ({ message, note, unit }: Hit): string => message ?? note ?? unit ?? ''

/** A hit's URL. */
export function addressOf(conversation: Hit['conversation'], hit: Hit | undefined): string {
  if (!conversation) return hit?.social ? socialAddressOf(hit.social) : `/notes?note=${hit?.note ?? ''}`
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
