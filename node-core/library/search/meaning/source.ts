/** What search by meaning needs of conversations, and of posts. */
import type { search } from '../../../contract/api/library/search.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handler, Input, Output } from '../../../contract/method.ts'
import type { Vector } from './closeness.ts'

type Method = (typeof search)['search.find']
export type Find = Handler<Method>
export type Call = Parameters<Find>[1]
export type Asked = Input<Method>
export type Page = Output<Method>
/** With the input `meaning`, the library marks the nearest matches that have most of the words. The mark is not passed on. */
export type Hit = Page['items'][number] & { isStrong?: boolean }

export interface VectorSource {
  /** How many items of the caller's scope there are, and how many of them were never indexed. */
  count(call: Call): Promise<{ total: number; left: number }>
  /** A step for each of some items that are new or have changed, the newest first. Empty when there are none. */
  pending(account: Did): Promise<((embed: (text: string) => Promise<Uint8Array>) => Promise<void>)[]>
  clear(account: Did): Promise<void>
}

export interface SearchedSource extends VectorSource {
  isSearched(input: Asked): boolean
  /** The closest first. A hit's score is its cosine. */
  closeTo(call: Call, query: Vector, input: Asked): Promise<Hit[]>
  /** Drops what is in memory. */
  forget?(account: Did): void
}

/** The model reads less than this. */
const MAX_CHARACTERS = 600

/** The text to embed, from texts without credentials. Empty if they have no word. */
export function embeddedText(texts: readonly string[]): string {
  const lines = texts.map((text) =>
    text
      .slice(0, 4 * MAX_CHARACTERS)
      .replaceAll('[redacted secret]', '')
      .replace(/\s+/g, ' ')
      .trim(),
  )
  const whole = lines.filter(Boolean).join('\n').slice(0, MAX_CHARACTERS).toWellFormed()
  return /\p{L}/u.test(whole) ? whole : ''
}
