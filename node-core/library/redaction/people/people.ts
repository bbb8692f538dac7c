/** Finds what identifies people without having a fixed shape: names, employers and schools, health and money. */

import type { ShareSource } from '../../../contract/api/social/shares.ts'
import type { Scan } from '../detect/blocks.ts'
import { findFormFields } from '../detect/form-fields.ts'
import { type Span, withRecurrences } from '../detect/spans.ts'
import { withCapitalNames } from './capitals.ts'
import { isForeignWord, isWordOfAnswers } from './common-words.ts'
import type { Reading } from './context.ts'
import { findDocuments, findInDocuments } from './documents.ts'
import { fold, isOrdinary, type Lexicon } from './lexicon.ts'
import { programWords } from './machine-output.ts'
import type { ModelNames } from './model-names.ts'
import { isUpper, mayBeName, mentionsOf, searchForm } from './name-forms.ts'
import { findNames, NAME_REACH } from './names.ts'
import { couldBePerson, findNamesOfAddresses } from './names-of-addresses.ts'
import { assistantsOwnNames, isSampleMember, isWordOfTitle } from './nobody.ts'
import { findOrganizations } from './organizations.ts'
import { findPassages } from './passages.ts'
import { findPersons, type IntroducedPerson, type KnownNames } from './persons.ts'
import { findUncasedNames } from './uncased-names.ts'

export interface PeopleOptions extends Pick<ShareSource, 'names'> {
  known?: KnownNames | undefined
  /** The share does not name its author, so the user's own name is removed by default. */
  anonymous?: boolean | undefined
  /** Finds that are only listed may be left out, because nobody reads the lists and none of their entries is hidden. */
  withoutListed?: boolean | undefined
}
/** What was collected from the prose before the rules run. */
export interface Candidates extends Pick<ModelNames, 'people' | 'employers'> {
  lexicon: Lexicon
  /** The people in the rest of the conversation. */
  introduced: readonly IntroducedPerson[]
  /** Whether the first text is a title. */
  hasTitle: boolean
  /** Whether an answer has this word in lower case. */
  isInAnswers(word: string): boolean
  /** The words of the second list that the user chose to hide, and the others. */
  hiddenWords: readonly string[]
  otherWords: readonly string[]
}

/** `authors` were found in git's output, or guessed from a header. Names inside `addresses` belong to streets. */
export function findPeople(
  reading: Reading,
  scan: Scan,
  { authors: allAuthors, addresses, emails }: Record<'authors' | 'addresses' | 'emails', readonly Span[]>,
  { lexicon, hasTitle, isInAnswers, people, introduced, employers, hiddenWords, otherWords }: Candidates,
  { known, anonymous = false, withoutListed, names: remembered = [] }: PeopleOptions,
): Span[] {
  const { text } = reading
  const authors = allAuthors.filter(({ isGuess }) => !isGuess)
  const fields = findFormFields(reading, scan, lexicon)
  const inFields = (...kinds: Span['kind'][]): Span[] => fields.filter(({ kind }) => kinds.includes(kind))
  const repeated = (...kinds: Span['kind'][]): Span[] => withRecurrences(text, inFields(...kinds), (found) => [found])
  if (withoutListed && authors.length === 0) return repeated('id', 'address')

  const searchable = { ...reading, searched: searchForm(text) }
  const earlier = (kind: Span['kind']): string[] => remembered.flatMap((one) => (one.kind === kind ? one.spellings : []))
  const spansOf = (kind: Span['kind'], names: Iterable<string>): Span[] =>
    mentionsOf(searchable, names, lexicon)
      .filter((one) => isUpper(text[one.start]) || !isOrdinary(fold(one.name), lexicon) || mayBeName(text, one))
      .map(({ start, end, name }) => ({ kind, start, end, identity: name, recurs: true }))

  const documents = findDocuments(reading, fields)
  const inDocuments = Object.groupBy(findInDocuments(text, documents, lexicon), ({ kind }) => kind)
  const byRules = [...findOrganizations(reading, scan, lexicon, inDocuments.organization ?? []), ...repeated('organization')]
  const taken = new Uint8Array(text.length)
  for (const { start, end } of [...byRules, ...addresses]) taken.fill(1, start, end)
  const isNameIn = (part: Reading) => (span: Span) => !isForeignWord(part, span, lexicon)
  const isProgramWord = programWords(text, lexicon)
  const isAssistantsOwn = assistantsOwnNames(reading)
  const isSample = (span: Span): boolean => isSampleMember(text, span) && isAssistantsOwn(span)
  const isSomeones = ({ start, end }: Span): boolean =>
    reading.voiceAt(start) !== 'assistant' || !/@example\.\w+$/i.test(text.slice(start, end))
  const guessed = [
    ...scan('names', (part) => findNames(withCapitalNames(part, lexicon), lexicon).filter(isNameIn(part)), NAME_REACH),
    ...findUncasedNames(reading, scan, lexicon),
    ...inFields('name'),
    ...(inDocuments.name ?? []).filter(isNameIn(reading)),
  ].filter((span) => !taken[span.start] && !isWordOfAnswers(text, span, isInAnswers, lexicon))
  const names = [
    ...guessed.filter(
      (span) => !isProgramWord(span) && !isAssistantsOwn(span) && !(hasTitle && isWordOfTitle(text, span, lexicon)),
    ),
    ...allAuthors.filter((span) => span.isGuess && couldBePerson(text.slice(span.start, span.end), lexicon) && !isSample(span)),
    ...findNamesOfAddresses(text, emails.filter(isSomeones), lexicon).filter(({ start }) => !taken[start]),
  ]
  const found = { names, authors, introduced, earlier: earlier('name'), fromModel: people }
  const persons = findPersons(searchable, found, { ...known, isAnonymous: anonymous }, lexicon)
  const { passages, faint } = findPassages(
    reading,
    scan,
    persons.toSorted((a, b) => a.start - b.start),
    documents,
    lexicon,
  )
  const organizations = new Set([...employers, ...earlier('organization'), ...byRules.flatMap(({ identity }) => identity ?? [])])
  const listed = [...byRules, ...spansOf('organization', organizations), ...passages, ...repeated('money', 'health')]
  // Hidden words are searched on their own, so that a longer candidate cannot cover one.
  return [
    ...persons,
    ...repeated('id', 'address'),
    ...listed.map((span) => ({ ...span, isListed: true })),
    ...documents,
    ...faint,
    ...spansOf('word', hiddenWords),
    ...spansOf('word', otherWords),
  ]
}
