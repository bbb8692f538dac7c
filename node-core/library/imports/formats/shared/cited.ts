/** Replaces a provider's citation markers with citations at their places. */
import type { JsonObject } from '../../../../contract/content.ts'
import { codePattern } from './markdown-lines.ts'

/** `pagesOf` returns the pages that a marker names, or undefined to keep it as text. Code stays as it is. */
export function takeCitations(
  written: string,
  marker: RegExp,
  pagesOf: (marker: string) => readonly JsonObject[] | undefined,
): { text: string; citations: JsonObject[] } {
  const citations: JsonObject[] = []
  if (!marker.test(written)) return { text: written, citations }
  let text = ''
  let from = 0
  for (const { 0: found, index, groups } of written.matchAll(new RegExp(`${codePattern}|(?<marker>${marker.source})`, 'gm'))) {
    const pages = groups?.['marker'] ? pagesOf(found) : undefined
    if (!pages) continue
    text += written.slice(from, index)
    from = index + found.length
    for (const { url = null, title = null } of pages) citations.push({ url, title, at: text.length })
  }
  return { text: text + written.slice(from), citations }
}
