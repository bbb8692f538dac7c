/** Groups names by person, and finds each person's name wherever else it occurs: in part, in another case, or inside a URL. */

import type { Range } from '../detect/decode.ts'
import { matchSpans, occurrences, type Span } from '../detect/spans.ts'
import { hasTellingCapital, isStopWord } from './common-words.ts'
import { followedBy, type Reading } from './context.ts'
import { fold, isOrdinary, type Lexicon } from './lexicon.ts'
import {
  isSurelyVerb,
  isUnspaced,
  isUpper,
  isUsedAsName,
  mayBeName,
  mentionsOf,
  nameEnd,
  searchForm,
  spellings,
} from './name-forms.ts'
import { notName, particle } from './names.ts'
import { surnameOf } from './uncased-names.ts'

export interface KnownNames {
  /** The user's names: from the profile, git and exports. */
  own?: readonly string[] | undefined
  contacts?: readonly string[] | undefined
  /** The user's answers to whether a name is their own. */
  answers?: readonly { name: string; isOwn: boolean }[] | undefined
  /** The user's login name on this computer. */
  login?: string | undefined
}

interface Person {
  /** The name as it was first found. It stays when a fuller one follows, so that the find keeps its id. */
  identity: string
  /** As written, by their folded form. */
  parts: Map<string, string>
  /** The names under which the text has this person. */
  spellings: string[]
  source: 'own' | 'contact' | 'text'
  /** Removed without being asked. */
  isSure: boolean
  /** The text introduces this person, or has the whole name. */
  isPresent: boolean
}

export type IntroducedPerson = Pick<Person, 'identity' | 'spellings' | 'isSure'>

/** Bounds the work for a name that thousands of people in one text share. */
const NAMESAKES = 50
const isParticle = new RegExp(`^(?:${particle}|dr|prof|jr|بن|بنت|أبو|عبد|الله)$`, 'i')
const MAX_SPELLINGS = 20

/** Where the surname of a Japanese name may end. The list of surnames is short, and most have two characters. */
function splitsOf(name: string, lexicon: Lexicon): number[] {
  if (!isUnspaced(name) || /\s/.test(name) || name.length < 3) return []
  const listed = surnameOf(name, lexicon)?.length ?? 0
  if (listed > 1) return [listed]
  return [listed, ...(/^[一-龯々ヶ]{2}/.test(name) ? [2, name.length > 3 ? 3 : 0] : [])].filter(Boolean)
}

function partsOf(written: string, lexicon: Lexicon): string[] {
  const name = written.replace(/-(?:san|sama|kun|chan)$/, '')
  // A single character is too common to stand for a person, unless it is a known name.
  const pieces = splitsOf(name, lexicon)
    .flatMap((at) => [name.slice(0, at), name.slice(at)])
    .filter((piece) => piece.length > 1 || lexicon.surnames.has(piece) || lexicon.givenNames.has(piece))
  const parts = pieces.length > 0 ? pieces : (name.match(/(?:\p{L}['’](?=\p{L}{3}))?[\p{L}\p{M}]+(?:['’]\p{Lu}\p{L}+)?/gu) ?? [])
  return parts
    .filter(
      (part) =>
        (part.length > 1 || isUnspaced(part)) && (parts.length === 1 || !isParticle.test(part)) && !notName.has(fold(part)),
    )
    .slice(0, 6)
}

/** Account names that are made of a full name, such as `annaweber` and `aweber`. */
function handlesOf({ parts }: Person): string[] {
  const [first = '', ...others] = [...parts.values()].map((part) => part.toLowerCase())
  return others.flatMap((last) => [first + last, last + first, ...(last.length > 4 ? [first.charAt(0) + last] : [])])
}

const betweenParts = new RegExp(
  String.raw`^(?:[ \u3000_.+・-]?|, | (?:${particle}[ -]){1,2}| \p{Lu}\.? | (?:بن|بنت|عبد|أبو) )$`,
  'u',
)
const precedesSurname = followedBy(String.raw` \p{Lu}\p{Ll}`, 'u')

/** A surname of one character, before an honorific or as the subject. */
const singleKanji = /[一-龯](?=さん|さま|くん|ちゃん|[様君氏殿はがにとのもへを]|から|です|先生|先輩|[部課社係店]長)/g

interface Found {
  names: readonly Span[]
  authors: readonly Span[]
  /** People from the rest of the conversation. They come first, so that their ids do not depend on what is shared. */
  introduced: readonly IntroducedPerson[]
  /** Names that an earlier version of the share had, and names that the model found. */
  earlier: readonly string[]
  fromModel: readonly string[]
}

/** `authors` are removed by default, as is the user's own name if `isAnonymous`. The others are only listed. */
export function findPersons(
  { text, searched, voiceAt }: Reading & { searched: string },
  found: Found,
  { own = [], contacts = [], isAnonymous }: KnownNames & { isAnonymous: boolean },
  lexicon: Lexicon,
): Span[] {
  const everyone: Person[] = []
  const byPart = new Map<string, Person[]>()
  /** One name is another's short form if it has no part that the other lacks. */
  function personNamed(name: string, source: Person['source']): Person {
    const parts = new Map(partsOf(name, lexicon).map((part) => [fold(part), part]))
    const covers = (a: Person['parts'], b: Person['parts']): boolean => [...b.keys()].every((part) => a.has(part))
    const matching = [...parts.keys()]
      .flatMap((part) => byPart.get(part) ?? [])
      .filter((one) => covers(one.parts, parts) || (covers(parts, one.parts) && (one.source === source || one.parts.size > 1)))
    const same = matching.find(({ isPresent }) => isPresent) ?? matching[0]
    const person = same ?? {
      identity: name,
      parts: new Map(),
      spellings: [],
      source,
      isSure: source === 'own' && isAnonymous,
      isPresent: false,
    }
    if (!same) everyone.push(person)
    for (const [key, part] of parts) {
      const namesakes = byPart.get(key) ?? []
      if (!person.parts.has(key) && namesakes.length < NAMESAKES) byPart.set(key, [...namesakes, person])
      person.parts.set(key, part)
    }
    return person
  }
  for (const name of own) personNamed(name, 'own')
  for (const name of contacts) personNamed(name, 'contact')
  const placed: (Span & { person: Person })[] = []
  const authors = new Set(found.authors)
  const named = new Map<string, Person>()
  function introduce(name: string): Person {
    const person = named.get(name) ?? personNamed(name, 'text')
    if (!named.has(name) && person.spellings.length < MAX_SPELLINGS) person.spellings.push(name)
    named.set(name, person)
    person.isPresent = true
    return person
  }
  for (const { identity, spellings: names, isSure } of found.introduced) {
    const count = everyone.length
    // A short form could be taken for a namesake.
    const person = personNamed(
      names.reduce((longest, name) => (name.length > longest.length ? name : longest), identity),
      'text',
    )
    if (everyone.length > count) person.identity = identity
    person.isPresent = true
    person.isSure ||= isSure
    names.forEach(introduce)
  }
  found.earlier.forEach(introduce)
  for (const span of [...found.authors, ...found.names].sort((a, b) => a.start - b.start)) {
    const person = introduce(text.slice(span.start, span.end))
    person.isSure ||= authors.has(span)
    placed.push({ ...span, person })
  }
  found.fromModel.forEach(introduce)
  // A whole name also covers its initials and particles.
  const fullNames = [...named.keys()].filter((name) => /\P{L}/u.test(name) || isUnspaced(name))
  for (const { name, ...range } of mentionsOf({ text, searched }, fullNames, lexicon))
    placed.push({ kind: 'name', ...range, person: introduce(name), recurs: true })

  const forms = new Map<string, { people: Person[]; isHandle: boolean; key: string }>()
  for (const person of everyone)
    for (const key of handlesOf(person))
      if (key.length > 5 && !lexicon.words.has(key))
        for (const form of spellings(key)) forms.set(form, { people: [person], isHandle: true, key })
  for (const [key, people] of byPart)
    for (const form of spellings(people[0]?.parts.get(key) ?? key)) forms.set(form, { people, isHandle: false, key })

  // Neighbouring parts of one person's name are one occurrence.
  const runs: (Span & { people: Person[]; isWhole: boolean; key: string })[] = []
  const formAt = ({ start, end }: Range) => forms.get(searched.slice(start, end))
  const endOf = (range: Range): number | undefined =>
    formAt(range)?.isHandle && range.end - range.start > 8 ? range.end : nameEnd(text, range, lexicon)
  const matches = [
    ...occurrences(searched, new Set(forms.keys()), 'name', 2, (range) => endOf(range) !== undefined),
    ...(forms.keys().some(({ length }) => length === 1)
      ? matchSpans(text, singleKanji, 'name', (kanji) => forms.has(kanji))
      : []),
  ]
  for (const match of matches.sort((a, b) => a.start - b.start)) {
    const [form, end] = [formAt(match), endOf(match)]
    if (!form || end === undefined) continue
    const span = { ...match, end }
    const last = runs.at(-1)
    const isNext =
      last && last.key !== form.key && span.start - last.end < 12 && betweenParts.test(text.slice(last.end, span.start))
    const both = isNext ? last.people.filter((one) => form.people.includes(one)) : []
    if (last && both.length > 0) Object.assign(last, { end: span.end, people: both, isWhole: true })
    else runs.push({ ...span, people: form.people, isWhole: form.isHandle, key: form.key })
  }
  const isMentioned = new Set(runs.flatMap(({ isWhole, people }) => (isWhole ? people.slice(0, 1) : [])))

  const isPresent = (person: Person): boolean => person.isPresent || isMentioned.has(person)

  const mayName = (key: string): boolean => lexicon.givenNames.has(key) || lexicon.surnames.has(key) || !isOrdinary(key, lexicon)

  /** Whether one part of a name, on its own, means a person who is in the text. */
  function meansPresent(person: Person, run: (typeof runs)[number]): boolean {
    const { start, end, key } = run
    const written = text.slice(start, end)
    if (written.toLowerCase() === written.toUpperCase()) return true
    if (!isUpper(written[0]) && isStopWord(text, run, lexicon)) return isUsedAsName(text, run)
    const isWord = isOrdinary(key, lexicon)
    // The words of a name such as “Data Team” mean something else on their own.
    if (isWord && person.parts.size > 1 && person.source === 'text' && person.isSure && !person.parts.keys().some(mayName))
      return false
    if (!isWord && (key.length > 2 || written === person.parts.get(key))) return true
    // In code and its output, `max` and `MAX` are rarely people.
    if (voiceAt(start) === 'tool' && !/^\p{Lu}\p{Ll}/u.test(written)) return !lexicon.words.has(key) || isUsedAsName(text, run)
    if (isUpper(written[0])) return !isSurelyVerb(text, run)
    // An assistant writes names with a capital.
    return voiceAt(start) === 'user' && (key.length > 2 || !isWord) ? mayBeName(text, run) : isUsedAsName(text, run)
  }
  /** The same for the user or a contact, whose full name the text does not have. */
  function meansAbsent(person: Person, { start, end, key }: (typeof runs)[number]): boolean {
    const written = text.slice(start, end)
    const isGiven = lexicon.givenNames.has(key)
    if (lexicon.words.has(key) || (isGiven && precedesSurname(text, end))) return false
    if (isStopWord(text, { start, end }, lexicon) && !hasTellingCapital(text, start)) return false
    if (person.source === 'contact')
      return isGiven && written !== key && searchForm(written) === searchForm(key) && voiceAt(start) === 'user'
    if (written === written.toUpperCase())
      return written === written.toLowerCase() || written === person.parts.get(key) || key.length > 3
    if (isUpper(written[0])) return true
    if (key.length < 3) return false
    const isInIdentifier = /[/_@=~"-]|\.\w|\w\./.test(`${text.slice(Math.max(0, start - 2), start)} ${text.slice(end, end + 2)}`)
    return isGiven || written === person.parts.get(key) || (key.length > 3 && isInIdentifier) || key.length > 6
  }
  for (const run of runs) {
    const [person = run.people[0], ...others] = run.people.filter(isPresent)
    if (!person || !(run.isWhole || (isPresent(person) ? meansPresent : meansAbsent)(person, run))) continue
    const namesakes = others.map(({ identity }) => identity)
    placed.push({ kind: 'name', start: run.start, end: run.end, person, namesakes, recurs: person.source === 'text' })
  }
  return placed.map(({ person: { identity, spellings, isSure, source }, hasAddress, ...span }) => ({
    ...span,
    ...(hasAddress && source === 'text' && { hasAddress }),
    identity,
    spellings,
    isListed: !isSure,
  }))
}
