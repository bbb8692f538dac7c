/**
 * Carries the finds of a whole conversation over to the part that is shared. Many finds depend on another turn, such as the one that
 * introduces a person, and leaving that turn out must not reveal them.
 */
import { hash } from 'node:crypto'
import { countUpTo, type Range } from './detect/decode.ts'
import { mayRecur } from './detect/secrets.ts'
import { coveredBy, disjoint, occurrences, type Span } from './detect/spans.ts'
import { idOf, thingOf } from './ids.ts'
import type { IntroducedPerson } from './people/persons.ts'

export interface CarriedFind extends Span {
  /** For a paragraph of a personal document: the id of the whole document. */
  documentId?: string
}
interface FieldFind extends CarriedFind {
  text: string
}
/** The finds of each field that was read, with positions in that field. The key is a hash of the field's text. */
export type Surroundings = ReadonlyMap<string, readonly FieldFind[]>

const keyOf = (text: string): string => hash('sha1', text.trimEnd(), 'base64')

/** A find that spans several fields is split, because any of them can be left out. */
export function findsByField(text: string, placed: readonly Range[], spans: readonly Span[]): Surroundings {
  const ends = placed.map(({ end }) => end)
  const finds = placed.map((): FieldFind[] => [])
  for (const span of spans) {
    const whole = span.value ?? text.slice(span.start, span.end)
    const thing = thingOf(span, whole)
    const find = span.kind === 'document' ? { ...span, documentId: idOf('document', whole) } : { identity: thing, ...span }
    for (let at = countUpTo(ends, span.start), field = placed[at]; field && field.start < span.end; field = placed[++at]) {
      const [start, end] = [Math.max(span.start, field.start), Math.min(span.end, field.end)]
      // A slice would keep the whole text in memory.
      const own = structuredClone(text.slice(start, end))
      if (own.trim()) finds[at]?.push({ ...find, start: start - field.start, end: end - field.start, text: own })
    }
  }
  const byField = new Map<string, FieldFind[]>()
  for (const [at, { start, end }] of placed.entries()) {
    const key = keyOf(text.slice(start, end))
    // A repeated text would otherwise repeat its finds.
    const all = [...(byField.get(key) ?? []), ...(finds[at] ?? [])]
    byField.set(key, [...new Map(all.map((find) => [placeOf(find), find])).values()])
  }
  return byField
}

const placeOf = ({ kind, start, end, identity, documentId }: FieldFind): string =>
  `${kind} ${start} ${end} ${documentId ?? identity}`

/** The people, organizations and other words. The rules search for these in every form. */
export function thingsIn(surroundings: Surroundings | undefined) {
  const byKind = Object.groupBy([...(surroundings?.values() ?? [])].flat(), ({ kind }) => kind)
  const identities = (finds: readonly Span[] = []): string[] => [...new Set(finds.flatMap(({ identity }) => identity ?? []))]
  const people = [...Map.groupBy(byKind.name ?? [], ({ identity = '' }) => identity)].map(
    ([identity, finds]): IntroducedPerson => ({
      identity,
      spellings: [...new Set(finds.flatMap(({ spellings = [] }) => spellings))],
      isSure: finds.some(({ isListed }) => !isListed),
    }),
  )
  return { people, organizations: identities(byKind.organization), words: identities(byKind.word) }
}

/** Whether a find is also looked for by its text. `thingsIn` covers names and words. */
function isSought({ kind, text, recurs, isRest }: FieldFind): boolean {
  if (isRest || kind === 'name' || kind === 'word' || kind === 'document') return false
  return kind !== 'secret' || recurs === true || mayRecur(text)
}

const inWord = /[\p{sc=Latin}\p{sc=Cyrillic}\d]{2}/u

/** Searches the fields that were not read with the conversation, such as a comment, a tool's output or an answer with links added. */
function foundByText(text: string, unread: readonly Range[], surroundings: Surroundings): CarriedFind[] {
  if (unread.length === 0) return []
  const sought = Map.groupBy([...surroundings.values()].flat().filter(isSought), ({ kind }) => kind)
  const isUnread = coveredBy(unread)
  const isWhole = ({ start, end }: Range): boolean =>
    !inWord.test(text.slice(start - 1, start + 1)) && !inWord.test(text.slice(end - 1, end + 1))
  return [...sought].flatMap(([kind, finds]) => {
    const byText = new Map(finds.map((find) => [find.text, find]))
    const counts = (range: Range): boolean =>
      isUnread(range) && (isWhole(range) || (kind === 'secret' && mayRecur(text.slice(range.start, range.end))))
    return occurrences(text, new Set(byText.keys()), kind, 3, counts).map((span) => ({
      ...byText.get(text.slice(span.start, span.end)),
      ...span,
    }))
  })
}

/** Joins the neighbouring paragraphs of each document. */
function joinedDocuments(text: string, paragraphs: readonly CarriedFind[]): CarriedFind[] {
  return [...Map.groupBy(paragraphs, ({ documentId }) => documentId).values()].flatMap((same) => {
    const joined: CarriedFind[] = []
    for (const paragraph of same) {
      const last = joined.at(-1)
      if (last && !text.slice(last.end, paragraph.start).trim()) last.end = paragraph.end
      else joined.push({ ...paragraph })
    }
    return joined
  })
}

/** The finds of `surroundings` in `text`, without those that `own` has already. `placed` are the fields. */
export function carriedFinds(
  text: string,
  placed: readonly Range[],
  own: readonly Span[],
  surroundings: Surroundings,
): CarriedFind[] {
  const unread: Range[] = []
  const inPlace = placed.flatMap((field) => {
    const finds = surroundings.get(keyOf(text.slice(field.start, field.end)))
    if (!finds) unread.push(field)
    return (finds ?? []).map((find) => ({
      ...find,
      start: field.start + find.start,
      end: Math.min(field.start + find.end, field.end),
    }))
  })
  const { documents = [], others = [] } = Object.groupBy(inPlace, ({ documentId }) => (documentId ? 'documents' : 'others'))
  // A personal detail keeps the id that it has in the whole conversation, so that a choice to hide it still applies.
  const groupOf = (span: Span): string =>
    span.isListed || span.kind === 'word'
      ? `${span.kind} ${span.identity ?? span.value ?? text.slice(span.start, span.end)}`
      : span.kind
  const covers = new Map([...Map.groupBy(own, groupOf)].map(([group, spans]) => [group, coveredBy(disjoint(spans))]))
  const fresh = [...others, ...foundByText(text, unread, surroundings)].filter((find) => !covers.get(groupOf(find))?.(find))
  // Without `recurs`, each is numbered at its place, which an update does not change.
  return [...fresh.map(({ recurs: _, ...find }) => find), ...joinedDocuments(text, documents)]
}
