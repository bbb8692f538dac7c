/** Groups names by person, and finds each person's name wherever else it occurs: in part, in another case, or inside a URL. */
import { occurrences, type Span } from '../detect/spans.ts'
import { followedBy, type Reading } from './context.ts'
import { fold, type Lexicon, withoutAccents } from './lexicon.ts'
import { notName, particle } from './names.ts'
import { surnameOf } from './uncased-names.ts'

export interface KnownNames {
  /** The user's names: from the profile, git and exports. */
  own?: readonly string[] | undefined
  contacts?: readonly string[] | undefined
  /** The user's login name on this computer. */
  login?: string | undefined
}

interface Person {
  /** The name as it was first found. It stays when a fuller one follows, so that the find keeps its id. */
  identity: string
  /** As written, by their folded form. */
  parts: Map<string, string>
  source: 'own' | 'contact' | 'text'
  /** Removed without being asked. */
  isSure: boolean
  /** The text introduces this person, or has the whole name. */
  isPresent: boolean
}

/** Bounds the work for a name that thousands of people in one text share. */
const NAMESAKES = 50
const isParticle = new RegExp(`^(?:${particle}|dr|prof|jr|بن|بنت|أبو|عبد|الله)$`, 'i')
const isUnspaced = (text: string): boolean => /^[ぁ-ー一-龯々]/.test(text)

function partsOf(name: string, lexicon: Lexicon): string[] {
  const surname = isUnspaced(name) && !/\s/.test(name) && name.length > 2 ? surnameOf(name, lexicon) : undefined
  const parts = surname ? [surname, name.slice(surname.length)] : (name.match(/[\p{L}\p{M}]+(?:['’]\p{Lu}\p{L}+)?/gu) ?? [])
  return parts
    .filter((part) => (part.length > 1 || isUnspaced(part)) && !isParticle.test(part) && !notName.has(fold(part)))
    .slice(0, 6)
}

const umlauts: Record<string, string> = { ä: 'ae', ö: 'oe', ü: 'ue', ß: 'ss' }
function spellings(part: string): string[] {
  const lower = part.toLowerCase()
  return [lower, withoutAccents(lower), lower.replaceAll(/[äöüß]/g, (letter) => umlauts[letter] ?? letter)].flatMap((form) => [
    form,
    form.toUpperCase(),
    form.charAt(0).toUpperCase() + form.slice(1),
    part,
  ])
}

/** Account names that are made of a full name, such as `annaweber` and `aweber`. */
function handlesOf({ parts }: Person): string[] {
  const [first = '', ...others] = [...parts.values()].map((part) => part.toLowerCase())
  return others.flatMap((last) => [first + last, last + first, ...(last.length > 4 ? [first.charAt(0) + last] : [])])
}

const isLetter = (character = ''): boolean => /[\p{L}\p{M}]/u.test(character) && !isUnspaced(character)
const isUpper = (character = ''): boolean => character !== character.toLowerCase()

/** The end of the name at `span`, unless it is part of a longer word. */
function wordEndOf(text: string, { start, end }: Span): number | undefined {
  if (isUnspaced(text.charAt(start)))
    return end - start > 1 || !/[一-龯]/.test(text.charAt(start - 1) + text.charAt(end)) ? end : undefined
  const hasPrefix = /^(?:^|[^\p{L}])[ولبف]$/u.test(text.slice(Math.max(0, start - 2), start))
  const isLong = end - start > 3
  if (isLetter(text[start - 1]) && !hasPrefix && !(isLong && isUpper(text[start]) && !isUpper(text[start - 1]))) return undefined
  if (!isLetter(text[end]) || (isLong && isUpper(text[end]) && !isUpper(text[end - 1]))) return end
  // A genitive, or a family.
  return isLong && text[end] === 's' && !isLetter(text[end + 1]) ? end : undefined
}

const betweenParts = new RegExp(
  String.raw`^(?:[ \u3000_.+・-]?|, | (?:${particle}[ -]){1,2}| \p{Lu}\.? | (?:بن|بنت|عبد|أبو) )$`,
  'u',
)
const precedesObject = followedBy(String.raw` (?:you|i|we|it|the|this|that|be|as|\d+)\b`)
const precedesSurname = followedBy(String.raw` \p{Lu}\p{Ll}`, 'u')

/** `authors` are removed by default, as is the user's own name if `isAnonymous`. The others are only listed. */
export function findPersons(
  { text, voiceAt }: Reading,
  found: { names: readonly Span[]; authors: readonly Span[] },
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
    const person = same ?? { identity: name, parts: new Map(), source, isSure: source === 'own' && isAnonymous, isPresent: false }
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
  for (const span of [...found.authors, ...found.names].sort((a, b) => a.start - b.start)) {
    const name = text.slice(span.start, span.end)
    const person = named.get(name) ?? personNamed(name, 'text')
    named.set(name, person)
    person.isPresent = true
    person.isSure ||= authors.has(span)
    placed.push({ ...span, person })
  }

  const forms = new Map<string, { people: Person[]; isHandle: boolean; key: string }>()
  for (const person of everyone)
    for (const key of handlesOf(person))
      if (key.length > 5 && !lexicon.words.has(key))
        for (const form of spellings(key)) forms.set(form, { people: [person], isHandle: true, key })
  for (const [key, people] of byPart)
    for (const form of spellings(people[0]?.parts.get(key) ?? key)) forms.set(form, { people, isHandle: false, key })

  // Neighbouring parts of one person's name are one occurrence.
  const runs: (Span & { people: Person[]; isWhole: boolean; key: string })[] = []
  for (const span of occurrences(text, new Set(forms.keys()), 'name', 2)) {
    const form = forms.get(text.slice(span.start, span.end))
    if (!form || (!(form.isHandle && form.key.length > 8) && wordEndOf(text, span) === undefined)) continue
    const last = runs.at(-1)
    const isNext =
      last && last.key !== form.key && span.start - last.end < 12 && betweenParts.test(text.slice(last.end, span.start))
    const both = isNext ? last.people.filter((one) => form.people.includes(one)) : []
    if (last && both.length > 0) Object.assign(last, { end: span.end, people: both, isWhole: true })
    else runs.push({ ...span, people: form.people, isWhole: form.isHandle, key: form.key })
  }
  const isMentioned = new Set(runs.flatMap(({ isWhole, people }) => (isWhole ? people.slice(0, 1) : [])))

  /** Whether one part of a name, on its own, means this person. */
  function standsFor(person: Person, { start, end, key }: (typeof runs)[number]): boolean {
    const written = text.slice(start, end)
    const isPresent = person.isPresent || isMentioned.has(person)
    const isWord = lexicon.words.has(key)
    const isGiven = lexicon.givenNames.has(key)
    if (!isPresent && (isWord || (isGiven && precedesSurname(text, end)))) return false
    if (isWord && voiceAt(start) === 'tool') return false
    if (!isPresent && person.source === 'contact') return isGiven && written !== key && voiceAt(start) === 'user'
    if (written === written.toUpperCase())
      return written === written.toLowerCase() || written === person.parts.get(key) || (!isWord && key.length > 3)
    if (isUpper(written[0])) return !isWord || !precedesObject(text, end)
    if (isWord || key.length < 3) return false
    const isInIdentifier = /[/_@=~"-]|\.\w|\w\./.test(`${text.slice(Math.max(0, start - 2), start)} ${text.slice(end, end + 2)}`)
    return isGiven || written === person.parts.get(key) || (key.length > 3 && isInIdentifier) || key.length > 6
  }
  for (const run of runs) {
    const ranked = run.people.toSorted(
      (a, b) => Number(b.isPresent || isMentioned.has(b)) - Number(a.isPresent || isMentioned.has(a)),
    )
    const [person] = ranked
    if (person && (run.isWhole || standsFor(person, run)))
      placed.push({ kind: 'name', start: run.start, end: run.end, person, recurs: person.source === 'text' })
  }
  return placed.map(({ person, ...span }) => ({ ...span, identity: person.identity, isListed: !person.isSure }))
}
