/** Finds the name that belongs to an email address. Hiding the address alone would leave its owner in view. */
import type { Range } from '../detect/decode.ts'
import { before, matchesOf, type Span } from '../detect/spans.ts'
import { fold, isOrdinary, type Lexicon } from './lexicon.ts'
import { searchForm } from './name-forms.ts'
import { notName, particle } from './names.ts'

const part = String.raw`\p{Lu}(?:['’]\p{Lu})?\p{L}{1,24}(?:-\p{L}{2,24})?`
const capitalizedWords = new RegExp(
  String.raw`(?<![\p{L}\d_@./\\-])${part}(?: (?:${particle} |\p{Lu}\. )?${part}){1,5}(?![\p{L}\d_@])`,
  'gu',
)
const addressLabel = /\b(?:e-?mail|mail|correo|courriel|contact|contatto|contacto)(?:[ _]address)?\b/gi
const REACH = 120
/** Bounds the work for a list of addresses, in which each is the neighbour of another. */
const MAX_ADDRESSES = 2000

const partsOf = (name: string): string[] => name.match(/\p{L}{2,}/gu)?.map(fold) ?? []

const isNoName = (word: string, { languages, givenNames, surnames }: Lexicon): boolean =>
  notName.has(word) || (languages.some(({ stopWords }) => stopWords.has(word)) && !givenNames.has(word) && !surnames.has(word))

/** Whether capitalized words could be someone's name, unlike “Data Team” or “Best Regards”. */
export function couldBePerson(name: string, lexicon: Lexicon): boolean {
  const parts = partsOf(name)
  if (
    matchesOf(name, /\p{Lu}\p{L}+/gu).some(([word]) => isNoName(fold(word), lexicon)) ||
    lexicon.publicFigures.has(parts.join(' '))
  )
    return false
  const isRare = (word: string): boolean => !isOrdinary(word, lexicon) && !lexicon.otherTerms.has(word)
  return lexicon.givenNames.has(parts[0] ?? '') || parts.every((one) => isRare(one) || lexicon.surnames.has(one))
}

/** The usual ways to spell a name before the `@` of an address. */
function localPartsOf(words: readonly string[]): string[] {
  const parts = words.map((word) => searchForm(word).replaceAll(/\P{L}/gu, ''))
  const [first = '', last = ''] = [parts[0], parts.at(-1)]
  const short = [first.charAt(0) + last, last + first.charAt(0), first + last.charAt(0)].filter(({ length }) => length > 4)
  return [parts.join(''), first + last, last + first, ...short]
}

/** The names of two or three words within a run of capitalized words, longest first. */
function namesIn({ 0: run, index }: RegExpExecArray): (Range & { words: string[] })[] {
  const words = matchesOf(run, /\p{Lu}[\p{L}'’-]+/gu)
  return [3, 2].flatMap((length) =>
    words.slice(0, Math.max(0, words.length - length + 1)).map((first, at) => {
      const own = words.slice(at, at + length)
      const last = own.at(-1) ?? first
      return { start: index + first.index, end: index + last.index + last[0].length, words: own.map(([word]) => word) }
    }),
  )
}

/** Searches all text, whoever wrote it, including code. */
export function findNamesOfAddresses(text: string, emails: readonly Range[], lexicon: Lexicon): Span[] {
  if (emails.length === 0) return []
  const addresses = emails.slice(0, MAX_ADDRESSES)
  const localParts = new Set(
    addresses.map(({ start, end }) => searchForm(text.slice(start, end)).replaceAll(/[+@].*|\P{L}/gu, '')),
  )
  const isSpelled = ({ words }: { words: string[] }): boolean =>
    localPartsOf(words).some((one) => localParts.has(one)) &&
    !lexicon.publicFigures.has(fold(words.join(' '))) &&
    !words.some((word) => isNoName(fold(word), lexicon)) &&
    words.some((word) => lexicon.givenNames.has(fold(word)) || !isOrdinary(fold(word), lexicon))
  const spelled = matchesOf(text, capitalizedWords).flatMap((run) => namesIn(run).find(isSpelled) ?? [])

  /** Only punctuation, a label and at most one line break may separate a name from its address. */
  const isGap = (gap: string): boolean => /^[^\p{L}\d\0\n]*\n?[^\p{L}\d\0\n]*$/u.test(gap.replaceAll(addressLabel, ''))
  const beside = addresses.flatMap(({ start, end }) => {
    const [lead, rest] = [before(text, start, REACH), text.slice(end, end + REACH)]
    const [earlier, later] = [matchesOf(lead, capitalizedWords).at(-1), matchesOf(rest, capitalizedWords)[0]]
    const neighbours = [
      earlier && isGap(lead.slice(earlier.index + earlier[0].length)) && { run: earlier, offset: start - lead.length },
      later && isGap(rest.slice(0, later.index)) && { run: later, offset: end },
    ]
    return neighbours.flatMap((neighbour) => {
      if (!neighbour) return []
      const { run, offset } = neighbour
      // Words before a colon are the address's label, unless a given name starts them.
      if (text[offset + run.index + run[0].length] === ':' && !lexicon.givenNames.has(partsOf(run[0])[0] ?? '')) return []
      const names = namesIn(run).map((name) => ({ start: offset + name.start, end: offset + name.end }))
      return names.find((name) => couldBePerson(text.slice(name.start, name.end), lexicon)) ?? []
    })
  })
  return [...spelled, ...beside].map(({ start, end }) => ({ kind: 'name', start, end, hasAddress: true }))
}
