/** The finds of a preview, and the user's choices about them as changes to the share's source. */
import type { Mark, MarkedText } from '../../../../node-core/contract/api/social/share-preview.ts'
import {
  MAX_CHOICES,
  MAX_PHRASE_LENGTH,
  MAX_PHRASES,
  type ShareSource,
} from '../../../../node-core/contract/api/social/shares.ts'

/** One person or thing, however often it is marked. */
export interface Find extends Pick<Mark, 'id' | 'kind' | 'hidden'> {
  /** Its longest spelling, and the words around that. */
  text: string
  before: string
  after: string
  count: number
}

const CONTEXT = 40

/** In the order of their first marks. A find counts as hidden only if every mark of it is. */
export function findsOf(marked: readonly MarkedText[]): Find[] {
  const finds = new Map<string, Find>()
  for (const { text, marks } of marked)
    for (const { id, kind, hidden, start, end } of marks) {
      const find = finds.get(id) ?? { id, kind, hidden, text: '', before: '', after: '', count: 0 }
      finds.set(id, find)
      find.count++
      find.hidden &&= hidden
      if (end - start <= find.text.length) continue
      find.text = text.slice(start, end)
      find.before = text.slice(Math.max(0, start - CONTEXT), start).replace(start > CONTEXT ? /^(?:.*\n|\S*\s)/s : /^.*\n/s, '')
      find.after = text.slice(end, end + CONTEXT).replace(end + CONTEXT < text.length ? /\n.*|\s\S*$/s : /\n.*/s, '')
    }
  return [...finds.values()]
}

/** Undefined if a share cannot hold so many choices. */
export function withChoice(
  { accept = [], keep = [] }: ShareSource,
  ids: readonly string[],
  hide: boolean,
): ShareSource | undefined {
  const chosen = new Set(ids)
  const list = (earlier: string[], adds: boolean): string[] => [...earlier.filter((id) => !chosen.has(id)), ...(adds ? ids : [])]
  const changes = { accept: list(accept, hide), keep: list(keep, !hide) }
  return Math.max(changes.accept.length, changes.keep.length) > MAX_CHOICES ? undefined : changes
}

/** Cuts a long text into phrases of like length, because a short last one would be hidden in many other places. */
function phrasesOf(text: string): string[] {
  if (text.length <= MAX_PHRASE_LENGTH) return [text]
  const middle = text.length >> 1
  const at = middle + Math.max(0, text.slice(middle, middle + 200).search(/\s/))
  const cut = text.slice(0, at).isWellFormed() ? at : at + 1
  return [text.slice(0, cut).trim(), text.slice(cut).trim()].filter(Boolean).flatMap(phrasesOf)
}

/** The `redact` list that also hides `texts`, or why there is none. */
export function withPhrases({ redact = [] }: ShareSource, texts: readonly string[]): string[] | 'short' | 'long' {
  // One letter, or punctuation alone, would be hidden all over the text.
  const wanted = texts.map((text) => text.trim()).filter((text) => /[\p{L}\p{N}].*[\p{L}\p{N}]|\p{Ideographic}/su.test(text))
  const all = [...new Set([...redact, ...wanted.flatMap(phrasesOf)])]
  return wanted.length === 0 ? 'short' : all.length > MAX_PHRASES ? 'long' : all
}
