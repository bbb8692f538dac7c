// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Stems at query time: finds the indexed words that share a query word's stem. The index holds words as written, so phrases
 * stay exact, and a change of stemmer needs no rebuild.
 */
import { compareBytes } from '../segments/bytes.ts'
import { blockFor, DictionaryCursor, restartBefore } from '../segments/dictionary.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { type Language, languageOfTerm, latinLanguages } from '../text/languages.ts'
import type { Clause, Query } from '../text/query.ts'

/** Maximum forms per word, the shortest first. */
const MAX_FORMS = 32
/** Maximum letters by which a form is longer than its stem. */
const MAX_ENDING = 8
/** Shorter stems are shared by unrelated words. */
const MIN_STEM = 3

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Adds the indexed words with the same stem to the `forms` of each unquoted word. */
export async function withStemForms(segments: readonly OpenSegment[], query: Query, ofLatin: Language): Promise<Query> {
  async function expand(clause: Clause): Promise<Clause> {
    const expanded = { ...clause }
    if (clause.or) expanded.or = await Promise.all(clause.or.map(expand))
    if (clause.kind === 'phrase' || !clause.forms) return expanded
    const language = languageOfTerm(clause.term, ofLatin)
    if (language) expanded.forms = [...new Set([...clause.forms, ...(await sameStem(segments, clause.term, language))])]
    return expanded
  }
  return { ...query, required: await Promise.all(query.required.map(expand)) }
}

async function sameStem(segments: readonly OpenSegment[], word: string, language: Language): Promise<string[]> {
  const stem = language.stem(word)
  if (stem.length < MIN_STEM) return []
  // A stemmer may rewrite the last vowel: `study` and `studies` become `studi`, and `making` becomes `make`.
  const start = stem.length > MIN_STEM ? stem.replace(/[eiy]$/, '') : stem
  const prefix = encoder.encode(start)
  const longest = (prefix.length / start.length) * (stem.length + MAX_ENDING)
  const candidates = new Set<string>()
  for (const segment of segments) await addTerms(segment, prefix, longest, candidates)
  return [...candidates]
    .filter(
      (term) =>
        term !== word &&
        language.letters.test(term) &&
        (language.mayEnd?.(term.slice(stem.length)) ?? true) &&
        language.stem(term) === stem,
    )
    .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
    .slice(0, MAX_FORMS)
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
const markerCounts = new WeakMap<OpenSegment, number[]>()

/** The most common Latin-script language of the documents, if any is recognised. */
export async function libraryLanguage(segments: readonly OpenSegment[]): Promise<Language | undefined> {
  const totals = latinLanguages.map(() => 0)
  for (const segment of segments) {
    let counts = markerCounts.get(segment)
    if (!counts) {
      counts = []
      for (const { marker } of latinLanguages) counts.push((await segment.find(encoder.encode(marker)))?.documents ?? 0)
      markerCounts.set(segment, counts)
    }
    for (const [at, count] of counts.entries()) totals[at]! += count
  }
  const most = Math.max(...totals)
  return most > 0 ? latinLanguages[totals.indexOf(most)] : undefined
}
