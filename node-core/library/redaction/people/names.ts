/** Finds names by what introduces them, in scripts that have capitals. */

import { before, matchAt, matchSpans, type Span } from '../detect/spans.ts'
import { languageAt } from './common-words.ts'
import { acquaintance, firstPerson, nearby, type Reading, relative } from './context.ts'
import { healthTerm } from './health-words.ts'
import { fold, type Lexicon, setOf } from './lexicon.ts'
import {
  endsLine,
  followsBareRelation,
  followsBe,
  followsCapitalized,
  followsClosing,
  followsCompany,
  followsContact,
  followsDash,
  followsDeterminer,
  followsGerman,
  followsGreeting,
  followsLabel,
  followsNewCharacter,
  followsOwnPerson,
  followsRelation,
  followsRole,
  followsSalutation,
  followsSelf,
  followsTime,
  followsTitle,
  followsTopic,
  isInSentence,
  isIntroduced,
  precedesAction,
  precedesContact,
  precedesDetails,
  precedesGermanVerb,
  precedesRelation,
  precedesThing,
  precedesTime,
  precedesVerb,
  startsLine,
  titles,
} from './name-contexts.ts'
import { isVerbHere } from './name-forms.ts'
import { occasionTopic, privateTopic, publicTopic, technicalTopic, travelTopic } from './topics.ts'

/** Capitalized words that are no part of a name. */
export const notName = setOf(`${titles.replace('herrn?', 'herr herrn')}
  i the a an and or but if so as at in on of to for from with by is was are has had have he she it we they you my our your his her their this that these those there
  here what when where why how who which not no yes ok okay please thanks thank dear hi hello hey also then now just can could would should does did do let sorry
  sir madam all everyone team world folks guys again both name first last full date subject re address email phone mobile tel iban dob age street road avenue flat unit apt
  monday tuesday wednesday thursday friday saturday sunday january february march july sep sept september october november december today tomorrow yesterday christmas easter
  hiring human resources support service services sales department office committee admissions property management company ltd inc llc gmbh school university hospital
  reader user assistant system claude chatgpt gpt gemini copilot alexa siri codex grok ai bot god none unknown null string test example sample error warning note step best kind regards sincerely
  ich er sie es wir ihr der die das ein eine mein meine und aber hallo liebe lieber damen herren zusammen leute geburtstag geld angst zeit fieber hilfe recht bescheid
  montag dienstag mittwoch donnerstag freitag samstag sonntag yo vos el la los las mi hola señores todos gracias je il elle nous vous le les mon ma bonjour merci messieurs ciao grazie`)
const personWord = new RegExp(`^(?:${relative}|${acquaintance})$`, 'iu')
/** “Mari” is French for husband, but with a capital it is a name. */
export const isRole = (word: string): boolean => word !== 'mari' && personWord.test(word)
export const particle = `(?:van|von|de[lnr]?|d[aiu]|dos|l[ae]|bin|ibn|al|el|ter|zu)`

const capitalized = /\p{Lu}(?<![\p{L}\d_\\/@#$<-].|(?<!\b(?:M[rsx]|Mrs|Dra?|Prof|Sra?|Mme|MRS?|DR|mrs?|dr))\..)[\p{L}\p{M}'’]/gu
const namePart = String.raw`\p{Lu}(?:['’]\p{Lu})?[\p{L}\p{M}]{1,24}(?:-\p{L}[\p{L}\p{M}]{1,24}){0,2}(?![\p{L}\d_]|\(\)|\.\p{Ll}{2})`
const firstPart = new RegExp(namePart, 'uy')
const nextPart = new RegExp(String.raw` (?:(?:${particle}|L[ae]|El)[ -]){0,2}(?:\p{Lu}\. ){0,2}(${namePart})(?!: ?\d)`, 'uy')

const german = /\b(?:ich|und|nicht|ist|der|das|eine?n?|meine?[mnr]?|bitte|für|mit)\b/i
const english = /\b(?:the|and|is|to|my|I|it|of|for|with|this|you)\b/
const listJoint = /(?: \(\d\d?\))?(?:,? (?:and|und|y|et|&) |, )(?=\p{Lu})/uy
/** A name makes the next one likelier if it is at most this far before it. */
export const NAME_REACH = 300
const exampleNames = /^(?:alice|bob|charlie|carol|eve|mallory|john|jane)$/

/** The end of the name that starts at `start`, and its parts. */
function nameAt(text: string, start: number): { end: number; parts: string[] } | undefined {
  const first = matchAt(firstPart, text, start)?.[0]
  if (!first || notName.has(fold(first))) return undefined
  const parts = [fold(first)]
  let end = start + first.length
  for (let next = matchAt(nextPart, text, end); next?.[1] && parts.length < 4; next = matchAt(nextPart, text, end)) {
    if (notName.has(fold(next[1])) || /^[A-Z]{2,3}$/.test(next[1])) break
    parts.push(fold(next[1]))
    end += next[0].length
  }
  return { end, parts }
}

/** People who type without capitals do so from the start of a line. */
const lowerCaseLine = /(?<![^\n\0])\p{Ll}[^\n\0]{8,}|\b(?:my name is|me and|i'?m|my) \p{Ll}[^\n\0.]{2,40}/gu

function findInLowerCase({ text, voiceAt, isFiction }: Reading, lexicon: Lexicon): Span[] {
  const isRare = (word: string): boolean => !lexicon.words.has(word) && !lexicon.english.has(word) && !notName.has(word)
  const spans: Span[] = []
  for (const { 0: line, index: offset } of text.matchAll(lowerCaseLine)) {
    if (voiceAt(offset) !== 'user' || isFiction(offset)) continue
    for (const { 0: written, index } of line.matchAll(/(?<![^ (])\p{Ll}{3,20}(?![\p{L}\d_])/gu)) {
      const word = fold(written)
      if (!lexicon.givenNames.has(word) || notName.has(word) || personWord.test(word)) continue
      const [start, end] = [offset + index, offset + index + written.length]
      const isStated = isIntroduced(text, start)
      const isRelated =
        !lexicon.words.has(word) &&
        (followsRelation(text, start) || followsSelf(text, start)) &&
        (isRare(word) || !followsBe(text, start))
      const isActive = isRare(word) && (followsContact(text, start) || precedesContact(text, end) || precedesAction(text, end))
      if (!(isStated || isRelated || isActive || followsOwnPerson(text, start))) continue
      const [, surname] = (isStated && /^ (\p{Ll}{3,20})/u.exec(text.slice(end, end + 21))) || []
      spans.push({ kind: 'name', start, end: surname && isRare(fold(surname)) ? end + 1 + surname.length : end })
    }
  }
  return spans
}

export function findNames({ text, voiceAt, isFiction }: Reading, lexicon: Lexicon): Span[] {
  /** Where the last line of a pasted chat began. */
  let lastSpeaker = -Infinity
  /** Whether the context makes a private person's name of these words. The weaker the context, the more the words must look like one. */
  function isName(start: number, end: number, parts: readonly string[], isListed: boolean): boolean {
    const [first = ''] = parts
    const isGiven = lexicon.givenNames.has(first.split('-')[0] ?? '')
    const isWord = lexicon.words.has(first)
    const isPlain = isGiven && !isWord && !exampleNames.test(parts.join(' '))
    const isAcronym = /^\p{Lu}{2,5}$/u.test(text.slice(start, end))
    const looksLikeOne = isGiven || (!isAcronym && !parts.some((part) => lexicon.words.has(part)))
    const isFull = parts.length > 1
    const isRare = !isAcronym && !isWord && lexicon.english.size > 0 && !lexicon.english.has(first)
    if (/\p{Ll}(?:Bot|GPT|AI)$/u.test(text.slice(start, end))) return false
    if (voiceAt(start) === 'assistant' && followsNewCharacter(text, start)) return false
    if (isIntroduced(text, start))
      return !isFiction(start) || (voiceAt(start) === 'user' && firstPerson.test(before(text, start, 40)))
    if (followsRelation(text, start) || precedesRelation(text, end))
      return (
        (isGiven ||
          (looksLikeOne &&
            voiceAt(start) !== 'tool' &&
            (isFull || !followsGerman(text, start) || precedesGermanVerb(text, end)))) &&
        (!isFiction(start) || (voiceAt(start) === 'user' && firstPerson.test(before(text, start, 40))))
      )
    if (isFiction(start) || lexicon.publicFigures.has(parts.join(' '))) return false
    if (isListed && (isPlain || (isGiven && !isFull))) return true
    if (
      isListed &&
      isRare &&
      (text[start - 2] !== ',' || matchAt(listJoint, text, end)) &&
      voiceAt(start) === 'user' &&
      !german.test(nearby(text, start, end))
    )
      return true
    if (followsSalutation(text, start)) return looksLikeOne || followsTitle(text, start)
    if (followsClosing(text, start)) return isGiven || (looksLikeOne && endsLine(text, end))
    if (followsTime(text, start) && text[end] === ':') return looksLikeOne && !isAcronym
    const voice = voiceAt(start)
    if (followsLabel(text, start))
      return voice === 'user'
        ? isPlain || (looksLikeOne && (isFull || !isWord) && (endsLine(text, end) || (isFull && isRare)))
        : isPlain && isFull
    if (voice === 'tool') return false
    if (exampleNames.test(parts.join(' ')) && voice !== 'user') return false
    if (followsGreeting(text, start)) return isGiven || (looksLikeOne && /[,!]/.test(text[end] ?? ''))
    if (voice !== 'user') return false
    if (followsTitle(text, start)) {
      // “MS” before a word that is not all capitals means Microsoft, as in “MS Visio”.
      if (before(text, start, 3) === 'MS ' && /\p{Ll}/u.test(text.slice(start, end)) && !isPlain && !lexicon.surnames.has(first))
        return false
      const topic = nearby(text, start, end)
      return !isAcronym && (privateTopic.test(topic) || !publicTopic.test(topic))
    }
    if (followsSelf(text, start))
      return (
        isPlain ||
        (isGiven && (isFull || endsLine(text, end))) ||
        (looksLikeOne && isFull && !first.endsWith('ing') && endsLine(text, end))
      )
    if (followsDash(text, start) && /^ *(?:$|[\r\n\0])/.test(text.slice(end, end + 3))) return isGiven && !isFull
    if (text[end] === ':' && startsLine(text, start)) {
      const isSpeaker = isPlain || (looksLikeOne && !isAcronym && start - lastSpeaker < NAME_REACH)
      if (isSpeaker) lastSpeaker = start
      return isSpeaker
    }
    if (!isGiven && !isRare) return false
    if (followsContact(text, start) && (isGiven || (isFull && looksLikeOne))) return true
    if (precedesContact(text, end) && (isGiven || !followsDeterminer(text, start))) return true
    if (isPlain && startsLine(text, start) && precedesTime(text, end)) return true
    if (isFull && (isPlain || (isRare && lexicon.surnames.has(parts.at(-1) ?? ''))) && precedesDetails(text, end)) return true
    if (precedesThing(text, end)) return false
    if (isPlain && followsBareRelation(text, start)) return true
    return isAcquaintance(start, end, parts, { isPlain, isRare })
  }

  /** Nothing introduces this given name or rare word, so its place in the sentence and the topic decide. */
  function isAcquaintance(
    start: number,
    end: number,
    parts: readonly string[],
    { isPlain, isRare }: Record<'isPlain' | 'isRare', boolean>,
  ): boolean {
    const acts = precedesAction(text, end)
    if (!(acts || isPlain || isRare) || (followsCapitalized(text, start) && !acts && parts.length === 1)) return false
    if (followsTopic(text, start) && !text.startsWith(' family', end)) return false
    const topic = nearby(text, start, end)
    if (publicTopic.test(topic)) return false
    const isPrivate = privateTopic.test(topic) || (isPlain && parts.length === 1 && topic.search(healthTerm) >= 0)
    const hasPeople = start - (spans.at(-1)?.end ?? -Infinity) < 200
    const isOwn = isPrivate || firstPerson.test(topic) || hasPeople
    if (
      !(isOwn || (isPlain && isRare && followsCompany(text, start) && !topic.includes('?'))) ||
      (!acts && travelTopic.test(topic) && !followsCompany(text, start))
    )
      return false
    // A name from another language than the text's is more often a character, a brand or a public figure.
    if (!acts && !isPrivate && languageAt(text, { start, end }, lexicon)?.givenNames.has(parts[0] ?? '') === false) return false
    if (technicalTopic.test(topic) && !(isPlain && isRare)) return false
    // A relative's taste in authors or singers does not make them private.
    if (parts.length > 1 && !acts && !hasPeople && !occasionTopic.test(topic) && !precedesVerb(text, end) && text[end] !== ',')
      return false
    // Public figures go by their full names, so a given name alone is probably someone whom the writer knows.
    if (isPlain && (isRare || isInSentence(text, start) || text[end] === ',') && (isPrivate || hasPeople || parts.length === 1))
      return true
    if (followsDeterminer(text, start)) return text.startsWith(' family', end)
    // Only English has a dictionary. Elsewhere a capital says nothing at the start of a sentence, or anywhere in German.
    const isProper = !german.test(topic) && (isInSentence(text, start) || english.test(topic))
    if (acts) return isProper || isPlain
    if (!isRare) return false
    if (isProper && followsBareRelation(text, start) && text[end] === ',') return true
    if (followsRole(text, start) && text[end] === ',') return true
    const last = parts.at(-1) ?? ''
    if (isPrivate && isProper && parts.length > 1 && (lexicon.surnames.has(last) || !lexicon.english.has(last))) return true
    return (
      isProper &&
      (followsContact(text, start) ||
        (hasPeople && (followsCompany(text, start) || precedesVerb(text, end)) && !travelTopic.test(topic)))
    )
  }

  const spans: Span[] = []
  let [done, listed] = [0, -1]
  for (const { index: start } of text.matchAll(capitalized)) {
    const name = start < done ? undefined : nameAt(text, start)
    if (!name || isVerbHere(text, { start, end: name.end })) continue
    const found = isName(start, name.end, name.parts, start === listed) && !isRole(name.parts[0] ?? '')
    if (found) spans.push({ kind: 'name', start, end: name.end })
    // The surname of a public figure may also be a given name.
    if (found || lexicon.givenNames.has(name.parts[0] ?? '')) done = name.end
    if (found) listed = name.end + (matchAt(listJoint, text, name.end)?.[0].length ?? -1)
  }
  // Forms may give the surname first.
  return [
    ...spans,
    ...findInLowerCase({ text, voiceAt, isFiction }, lexicon),
    ...matchSpans(
      text,
      /\b(?:Name|NAME|Patient|PATIENT|Nom|Nombre): {1,9}(\p{Lu}[\p{L}'-]{1,24}, \p{Lu}[\p{L}-]{1,24})/dgu,
      'name',
      (found) => lexicon.givenNames.has(fold(found.split(', ')[1] ?? '')),
    ),
  ]
}
