/** Lists the documents that are personal as a whole, and removes those that the user leaves out. */
import type { PersonalDocument } from '../../contract/api/social/share-preview.ts'
import type { Range } from './detect/decode.ts'
import { coveredBy, disjoint } from './detect/spans.ts'
import type { Field } from './field.ts'
import { idOf } from './ids.ts'
import { MAX_DOCUMENTS } from './limits.ts'
import type { CarriedFind } from './surroundings.ts'

/** The minimum length at which a title counts as a quotation of the document. */
const QUOTING_TITLE = 12

/** A document that is left out takes the copies of its code blocks with it, and a title that quotes it. */
export function listDocuments(
  text: string,
  fields: readonly Field[],
  placed: readonly Range[],
  found: readonly CarriedFind[],
  accept: readonly string[] = [],
) {
  const isCarried = coveredBy(disjoint(found.filter(({ documentId }) => documentId)))
  const all = found.flatMap((span) => {
    const content = text.slice(span.start, span.end)
    const id = span.documentId ?? idOf('document', content)
    const applied = accept.includes(id)
    // The id of the whole document stays the same whichever of its paragraphs are shared.
    if (!span.documentId && !applied && isCarried(span)) return []
    const kind = span.identity as PersonalDocument['kind']
    return { span, content, entry: { id, kind, text: (/\S[^\r\n]{0,79}/.exec(content)?.[0] ?? '').toWellFormed(), applied } }
  })
  const title = fields[0]?.isTitle ? fields[0].text.replace(/…$/, '') : ''
  const leftOut = all.flatMap(({ span, content, entry: { id, applied } }) => {
    if (!applied) return []
    const own = placed.flatMap(({ start, end }, at) =>
      start < span.end && end > span.start
        ? { start: Math.max(start, span.start), end: Math.min(end, span.end), order: fields[at]?.order }
        : [],
    )
    const units = new Set(own.map(({ order }) => order))
    const copies = placed.filter((_, at) => fields[at]?.isCopy && units.has(fields[at].order))
    // Each paragraph is a field, and one stand-in is enough.
    const places = [...own, ...copies].map(({ start, end }, at) => ({ start, end, text: at === 0 ? '[redacted document]' : '' }))
    if (placed[0] && title.length >= QUOTING_TITLE && content.includes(title)) places.push({ ...placed[0], text: '' })
    return places.map((place) => ({ ...place, id, kind: 'custom' as const }))
  })
  const entries = [...Map.groupBy(all, ({ entry }) => entry.id).values()].flatMap(([first]) => first?.entry ?? [])
  return { leftOut, documents: entries.filter(({ applied }, at) => applied || at < MAX_DOCUMENTS) }
}
