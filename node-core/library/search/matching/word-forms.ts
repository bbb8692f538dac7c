// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** The words and the language of the library's index, for stemming. */
import { compareBytes } from '../segments/bytes.ts'
import { blockFor, DictionaryCursor, restartBefore } from '../segments/dictionary.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { commonLanguage, type Language } from '../text/languages.ts'
import type { Vocabulary } from '../text/stem-forms.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export const vocabularyOf =
  (segments: readonly OpenSegment[]): Vocabulary =>
  async (start, longest) => {
    const terms = new Set<string>()
    for (const segment of segments) await addTerms(segment, encoder.encode(start), longest, terms)
    return terms
  }

/** Adds the segment's terms that start with `prefix` and have at most `longest` bytes. */
async function addTerms(segment: OpenSegment, prefix: Uint8Array, longest: number, into: Set<string>): Promise<void> {
  const blocks = segment.header.dictionary
  for (let index = blockFor(blocks, prefix); index < blocks.length; index++) {
    const bytes = await segment.block('dictionary', index)
    const cursor = new DictionaryCursor(bytes, restartBefore(bytes, blocks[index]!, prefix))
    while (cursor.next()) {
      const order = compareBytes(cursor.term, 0, Math.min(cursor.length, prefix.length), prefix, 0, prefix.length)
      if (order > 0) return
      if (order === 0 && cursor.length <= longest) into.add(decoder.decode(cursor.term.subarray(0, cursor.length)))
    }
  }
}

/** Per segment, the number of documents with each language's marker. */
const markerCounts = new WeakMap<OpenSegment, Map<string, number>>()

export const libraryLanguage = (segments: readonly OpenSegment[]): Promise<Language | undefined> =>
  commonLanguage(async (marker) => {
    let total = 0
    for (const segment of segments) {
      const counts = markerCounts.get(segment) ?? new Map<string, number>()
      const count = counts.get(marker) ?? (await segment.find(encoder.encode(marker)))?.documents ?? 0
      markerCounts.set(segment, counts.set(marker, count))
      total += count
    }
    return total
  })
