/** Markers that preserve citation positions through Markdown parsing. */
import { withoutMarkers } from '../../contract/library/inline-markers.ts'
import type { Unit } from '../unit.ts'

export type Citation = NonNullable<Unit['citations']>[number]

/** A citation index between two Unicode noncharacters. */
const mark = /\ufdd0(\d{1,4})\ufdd1/g
/** Also U+FFFC, which dictation and pasting leave where an object was, and which fonts draw as a box. */
const stray = /[\ufdd0\ufdd1\ufffc]/g

/** A provider's own citation marker, which is replaced by a number. */
const marker = /^(?!\ue200\w*entity)[\ue000-\uf8ff\u3010]/

/** The range of the marker that `at` divides, or an empty one. */
function outsideMarker(text: string, at: number): [start: number, end: number] {
  const before = /[\ue200【][^\ue200\ue201【】\n]*$/.exec(text.slice(Math.max(0, at - 300), at))?.[0]
  const after = before && /^[^\ue200\ue201【】\n]*[\ue201】]/.exec(text.slice(at, at + 300))?.[0]
  return before && after ? [at - before.length, at + after.length] : [at, at]
}

/** Inserts a marker after each cited passage. */
export function markCitations(text: string, citations: readonly Citation[] | undefined): string {
  if (!citations?.length) return withoutMarkers(text).replace(stray, '')
  let marked = ''
  let from = 0
  citations
    .map((citation, index) => ({ ...citation, index }))
    .filter(({ start, end }) => start !== undefined && end !== undefined && end <= text.length)
    .sort((a, b) => (a.end ?? 0) - (b.end ?? 0))
    .forEach(({ index, ...range }) => {
      // A number within a marker would keep it from being removed.
      const [start, end] = [outsideMarker(text, range.start ?? 0)[0], outsideMarker(text, range.end ?? 0)[1]]
      const passage = text.slice(Math.max(from, start), end)
      const before = marker.test(passage) ? Math.max(from, start) : end
      if (before > from) marked += text.slice(from, before).replace(stray, '')
      marked += `\ufdd0${index}\ufdd1`
      from = Math.max(from, end)
    })
  return withoutMarkers(marked + text.slice(from).replace(stray, ''))
}

/** Strips markers, for code, formulas and URLs. */
export const unmarked = (text: string): string => text.replace(mark, '').replace(stray, '')

/** Splits into alternating text and citation indexes, starting and ending with text. */
export const splitAtMarks = (text: string): string[] => text.split(mark)
