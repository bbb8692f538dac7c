/** Which documents of one segment a clause matches, and how often. */
import type { TermEntry } from '../segments/dictionary.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { decodePostings } from '../segments/postings.ts'
import { matchPhrase } from './match-phrase.ts'
import { addEntries, entriesWith, fuzzyFlag, gather, type Matches, none, type ResolvedClause } from './matches.ts'

/** Matches of `clause` in `segment`. Errors: those of {@link OpenSegment}'s loader. */
export const match = (segment: OpenSegment, clause: ResolvedClause): Matches | Promise<Matches> => {
  if (clause.kind === 'any') return matchAny(segment, clause)
  if (clause.kind === 'phrase') return matchPhrase(segment, clause.parts)
  if (clause.prefix || clause.alike.length > 0) return matchMany(segment, clause)
  const entry = segment.find(clause.term)
  if (entry === undefined) return none
  return entry instanceof Promise ? entry.then((found) => (found ? matchTerm(segment, found) : none)) : matchTerm(segment, entry)
}

function matchTerm(segment: OpenSegment, entry: TermEntry): Matches | Promise<Matches> {
  const bytes = segment.range('postings', entry.postings, entry.postingsEnd)
  const matchesOf = (postings: Uint8Array): Matches => {
    const documents = new Uint32Array(entry.documents)
    const times = new Uint16Array(entry.documents)
    decodePostings(postings, entry.documents, documents, times)
    return { count: entry.documents, documents, times, exact: undefined }
  }
  return bytes instanceof Uint8Array ? matchesOf(bytes) : bytes.then(matchesOf)
}

/** Matches a prefix or fuzzy word, summing term frequencies per document. */
async function matchMany(segment: OpenSegment, clause: ResolvedClause & { kind: 'word' }): Promise<Matches> {
  const entry = await segment.find(clause.term)
  const others: TermEntry[] = []
  for (const term of clause.alike) {
    const finding = segment.find(term)
    const other = finding instanceof Promise ? await finding : finding
    if (other) others.push(other)
  }
  if (!clause.prefix && others.length === 0) return entry ? await matchTerm(segment, entry) : none
  const size = segment.header.documents
  const times = new Uint16Array(size)
  let most = 0
  let exact: Uint16Array | undefined
  if (entry) {
    if (clause.prefix) exact = new Uint16Array(size)
    most += await addEntries(segment, [entry], exact ?? times)
  }
  if (clause.prefix)
    for await (const entries of entriesWith(segment, clause.term)) most += await addEntries(segment, entries, times)
  const alike = others.length > 0 ? new Uint16Array(size) : undefined
  if (alike) for (const other of others) most += await addEntries(segment, [other], alike)
  if (most === 0) return none
  return gather(times, exact, alike, Math.min(most, size))
}

/** Unites the matches of several clauses. A document counts as often as its best clause matches. */
async function matchAny(segment: OpenSegment, clause: ResolvedClause & { kind: 'any' }): Promise<Matches> {
  const size = segment.header.documents
  const times = new Uint16Array(size)
  const alike = new Uint16Array(size)
  let most = 0
  for (const term of clause.alike) {
    const entry = await segment.find(term)
    if (entry) most += await addEntries(segment, [entry], alike)
  }
  for (const alternative of clause.clauses) {
    const found = await match(segment, alternative)
    most += found.count
    for (let i = 0; i < found.count; i++) {
      const count = found.times[i] ?? 0
      const document = found.documents[i] ?? 0
      const into = count & fuzzyFlag ? alike : times
      into[document] = Math.max(into[document] ?? 0, count & ~fuzzyFlag)
    }
  }
  return most === 0 ? none : gather(times, undefined, alike, Math.min(most, size))
}
