/**
 * Normalizes provider citations: ChatGPT's `citations` and `content_references`, Claude and OpenAI annotations, and sources
 * from Gemini, Grok, Le Chat and Open WebUI. Pure.
 */
import type { Json, JsonObject } from '../../../contract/content.ts'
import { isPublicPage } from '../../../contract/library/public-pages.ts'

export interface Citation {
  /** 1-based, in text order. Citations of the same source share a number. */
  number: number
  /** Start of the citing passage, in UTF-16 code units. Absent if the citation covers the whole text. */
  start?: number
  end?: number
  title?: string
  url?: string
  /** Text quoted from the source. */
  quote?: string
  /** Set only for a page of the public web, as opposed to an upload, a connected drive, mail, a memory or an unknown kind. */
  public?: true
}

/** Maximum raw citations read per text. */
const MAX_CITATIONS = 2000
const longestQuote = 500

/** Returns citations that identify a source. Those with a position come first, in text order. */
export function citationsOf(text: string, raw: readonly Json[] | undefined): Citation[] {
  const found: Omit<Citation, 'number'>[] = []
  for (const one of raw?.slice(0, MAX_CITATIONS) ?? []) if (isObject(one)) found.push(...read(one, text))
  const placed = found.filter((one) => one.end !== undefined).sort((a, b) => (a.end ?? 0) - (b.end ?? 0))
  const ordered = [...placed, ...found.filter((one) => one.end === undefined)]
  const numbers = new Map<string, number>()
  const seen = new Set<string>()
  const citations: Citation[] = []
  for (const one of ordered) {
    const source = one.url ?? one.title ?? one.quote ?? ''
    const same = `${one.end ?? ''} ${source}`
    // A trailing source list repeats the inline citations.
    if (seen.has(same) || (one.end === undefined && numbers.has(source))) continue
    seen.add(same)
    const number = numbers.getOrInsert(source, numbers.size + 1)
    citations.push({ number, ...one })
  }
  return citations
}

function read(raw: JsonObject, text: string): Omit<Citation, 'number'>[] {
  // ChatGPT lists each name that it highlights, such as a band or a city, among its references.
  if (raw['type'] === 'entity') return []
  const place = rangeOf(raw, text)
  const inner = ['items', 'sources', 'fallback_items'].map((name) => listIn(raw, name)).find((list) => list?.length)
  // ChatGPT shows further pages behind the first of a group.
  const sources = (inner ?? [raw]).flatMap((source) => [source, ...(listIn(source, 'supporting_websites') ?? [])])
  const isWeb = isFromWeb(raw)
  return sources.flatMap((source) => {
    const named = sourceOf(source)
    const isPublic = isWeb && isFromWeb(source) && isPublicPage(named.url ?? '')
    return named.url || named.title || named.quote ? [{ ...place, ...named, ...(isPublic && { public: true as const }) }] : []
  })
}

/** The providers' names for what a web search or a fetched page gave. */
const webKind =
  /(?:^|_)web(?:pages?|sites?|search|fetch)?(?![a-z])|^(?:url|url_citation|link|search|search_result|news|view|fetch|academia|reddit|youtube|video|image|product|finance|forecast|sports|nav_list|sources_footnote|(?:tool_)?reference|render_inline_citation|citation(?:_card)?|generic_metadata)$/i

/** Whether every kind that the citation states is of the web. Readers that know only search results state none. */
function isFromWeb(raw: JsonObject): boolean {
  const places = [raw, ...[...nestedSourceKeys, 'refs'].flatMap((name) => firstObject(raw[name]))]
  const kinds = places.flatMap((place) => [place['type'], place['origin_tool_name'], place['ref_type']])
  const namesFile = places.some((place) => place['file_id'] || place['cloud_doc_url'] || place['connector_id'])
  return !namesFile && kinds.every((kind) => typeof kind !== 'string' || webKind.test(kind))
}

/** Keys under which providers nest source fields. The citation's own fields take precedence. */
const nestedSourceKeys = ['details', 'metadata', 'url_citation', 'file_citation', 'source', 'web', 'document'] as const

function sourceOf(raw: JsonObject): { title?: string; url?: string; quote?: string } {
  const places = [raw, ...nestedSourceKeys.flatMap((name) => firstObject(raw[name]))]
  const first = (names: readonly string[]) => {
    for (const place of places)
      for (const name of names) {
        const value = place[name]
        if (typeof value === 'string' && value.trim()) return value.trim()
      }
    return undefined
  }
  const address = first(['url', 'link', 'uri', 'href'])
  const url = address && /^https?:\/\//i.test(address) ? address : undefined
  const title = first(['title', 'name', 'filename', 'document_title', 'attribution'])
  const quote = first(['cited_text', 'snippet', 'preview', 'quote'])?.slice(0, longestQuote)
  return { ...(title ? { title } : {}), ...(url ? { url } : {}), ...(quote ? { quote } : {}) }
}

function rangeOf(raw: JsonObject, text: string): { start?: number; end?: number } {
  const matched = raw['matched_text']
  if (typeof matched === 'string' && matched.trim()) {
    // A marker can occur twice. ChatGPT counts code points, so its offset is never beyond ours.
    const stated = typeof raw['start_idx'] === 'number' ? text.indexOf(matched, raw['start_idx']) : -1
    const start = stated >= 0 ? stated : text.indexOf(matched)
    if (start >= 0) return { start, end: start + matched.length }
  }
  const places = [raw, ...firstObject(raw['url_citation']), ...firstObject(raw['file_citation'])]
  const number = (names: readonly string[]) => {
    for (const place of places)
      for (const name of names) {
        const value = place[name]
        if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= text.length) return value
      }
    return undefined
  }
  // ChatGPT's own fields count code points.
  const end = number(['end_index', 'at']) ?? codeUnitsBefore(text, number(['end_ix', 'end_idx']))
  const start = number(['start_index', 'at']) ?? codeUnitsBefore(text, number(['start_ix', 'start_idx']))
  return end !== undefined && start !== undefined && start <= end && end > 0 ? { start, end } : {}
}

/** The offset in UTF-16 code units after a number of code points. */
function codeUnitsBefore(text: string, codePoints: number | undefined): number | undefined {
  if (codePoints === undefined) return undefined
  let offset = codePoints
  for (const { index } of text.matchAll(/[\ud800-\udbff][\udc00-\udfff]/g)) {
    if (index >= offset) break
    offset++
  }
  return Math.min(offset, text.length)
}

const isObject = (value: Json | undefined): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
const firstObject = (value: Json | undefined): JsonObject[] => {
  const one = Array.isArray(value) ? (value as readonly Json[])[0] : value
  return isObject(one) ? [one] : []
}
const listIn = (raw: JsonObject, name: string): JsonObject[] | undefined =>
  Array.isArray(raw[name]) ? (raw[name] as readonly Json[]).filter(isObject) : undefined
