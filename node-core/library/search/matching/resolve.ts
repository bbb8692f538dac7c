/** Turns a query's clauses into the terms that the index has for them. */

import type { Clause, Word } from '../../../text/search/query.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { entriesWith, FEW_DOCUMENTS, type ResolvedClause } from './matches.ts'
import type { SecretFilter } from './secrets.ts'
import { fuzzyTerms } from './typos.ts'

/** The index as one search sees it. */
export interface Snapshot {
  segments: readonly OpenSegment[]
  secrets?: SecretFilter | undefined
}

export const bytesOf = (term: string): Uint8Array => new TextEncoder().encode(term)

/**
 * Encodes a clause and adds its other forms, and fuzzy variants if its word is rare in the index. In a search for `nearest`
 * matches they would count like the word, so they are added only if no form of it is indexed.
 */
export async function resolve(index: Snapshot, { or, ...clause }: Clause, nearest: boolean): Promise<ResolvedClause> {
  const { segments } = index
  if (or)
    return { kind: 'any', alike: [], clauses: await Promise.all([clause, ...or].map((one) => resolve(index, one, nearest))) }
  const forms: Uint8Array[] = []
  for (const form of clause.forms ?? []) if (await hasAtLeast({ segments }, form, false, 1)) forms.push(bytesOf(form))
  if (clause.kind === 'phrase') {
    const phrase: ResolvedClause = { kind: 'phrase', parts: clause.parts.map((part) => ({ ...part, term: bytesOf(part.term) })) }
    return forms.length > 0 ? { kind: 'any', clauses: [phrase], alike: forms } : phrase
  }
  const term = bytesOf(clause.term)
  const rare =
    clause.typos > 0 &&
    segments.length > 0 &&
    (nearest ? await isUnknown(index, clause) : !(await hasAtLeast(index, clause.term, clause.prefix, FEW_DOCUMENTS)))
  return {
    kind: 'word',
    term,
    prefix: clause.prefix,
    alike: rare ? [...forms, ...(await fuzzyTerms(segments, term, clause.typos))] : forms,
  }
}

/** Whether the index has no form of a word. */
export async function isUnknown(index: Snapshot, word: Word): Promise<boolean> {
  if (await hasAtLeast(index, word.term, word.prefix, 1)) return false
  for (const form of word.forms ?? []) if (await hasAtLeast(index, form, false, 1)) return false
  return true
}

async function hasAtLeast({ segments, secrets }: Snapshot, word: string, prefix: boolean, count: number): Promise<boolean> {
  const term = bytesOf(word)
  if (secrets) return await secrets.hasAtLeast({ kind: 'word', term, prefix, alike: [] }, count)
  let documents = 0
  for (const segment of segments) {
    if (prefix) {
      for await (const entries of entriesWith(segment, term)) {
        for (const entry of entries) documents += entry.documents
        if (documents >= count) return true
      }
      continue
    }
    const entry = segment.find(term)
    documents += (entry instanceof Promise ? await entry : entry)?.documents ?? 0
    if (documents >= count) return true
  }
  return false
}

export const withoutTypos = (clause: Clause): Clause => ({
  ...clause,
  ...(clause.kind === 'word' && { typos: 0 }),
  ...(clause.or && { or: clause.or.map(withoutTypos) }),
})
