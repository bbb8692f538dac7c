/** Tells the common words of other languages from names. The English dictionary lacks them all, and many are a name somewhere. */
import type { Range } from '../detect/decode.ts'
import { matchAt } from '../detect/spans.ts'
import type { Field } from '../field.ts'
import { acquaintance, followedBy, my, nearby, precededBy, type Reading, relative, words } from './context.ts'
import { fold, type Language, type Lexicon } from './lexicon.ts'
import { followsLabel, followsTitle, isInSentence, isIntroduced } from './name-contexts.ts'

/** Undefined for English, and for a language without lists. */
export function languageOf(text: string, { english, languages }: Lexicon): Language | undefined {
  const distinct = [...new Set(text.toLowerCase().match(/\p{L}{2,}/gu))]
  const countIn = (list: ReadonlySet<string>): number => distinct.filter((word) => list.has(word)).length
  const counts = languages.map(({ stopWords }) => countIn(stopWords))
  const most = Math.max(...counts)
  return most > countIn(english) ? languages[counts.indexOf(most)] : undefined
}

export const languageAt = (text: string, { start, end }: Range, lexicon: Lexicon): Language | undefined =>
  languageOf(`${nearby(text, start, end)} ${text.slice(start, end)}`, lexicon)

/** Whether this is one of the most frequent words of the language around it, such as “per” in Italian. */
export function isStopWord(text: string, range: Range, lexicon: Lexicon): boolean {
  const word = text.slice(range.start, range.end).toLowerCase()
  const isIn = (language: Language | undefined): boolean => language?.stopWords.has(word) === true
  return lexicon.languages.some(isIn) && isIn(languageAt(text, range, lexicon))
}

/** A capital says something only inside a sentence, and only in a word that also has small letters. */
export const hasTellingCapital = (text: string, start: number): boolean =>
  isInSentence(text, start) && /^\p{Lu}\p{Ll}/u.test(text.slice(start, start + 2))

const firstWord = /[\p{L}\p{M}]+/uy
/** The text after an opening word such as “Luego”, or an item with its number. A name's apposition ends with a second comma. */
const precedesNoSign = followedBy(String.raw`, (?!\S+ \S+(?: \S+)?,)| \(\d`)

/** “Mia” is a name, except in “Mia sorella”. */
const isPossessive = followedBy(`${my} (?:${relative}|${acquaintance})`)
/** These are titles too, but “Ingeniera Ambiental” is a profession. */
const followsProfession = precededBy(`${words('ingenier[oa] profesora? maestra licenciad[oa] pediatra')} `)
const isAdjective = /(?:[ai]l|ic[oa]|iv[oa]|ari[oa])$/i
const isListed = (word: string, { givenNames, surnames }: Lexicon): boolean =>
  givenNames.has(fold(word)) || surnames.has(fold(word))

/** Whether the rules took an ordinary word of another language for a name. */
export function isForeignWord({ text, voiceAt }: Reading, { start, end }: Range, lexicon: Lexicon): boolean {
  if (isIntroduced(text, start)) return false
  const word = matchAt(firstWord, text, start)?.[0] ?? ''
  // An accent shows the language of a word such as “está”, whatever is around it.
  const isAccented = fold(word) !== word.toLowerCase()
  const ofAccent = isAccented ? lexicon.languages.find(({ stopWords }) => stopWords.has(word.toLowerCase())) : undefined
  const stopWords = (ofAccent ?? languageAt(text, { start, end }, lexicon))?.stopWords
  if (!stopWords) return false
  if (followsProfession(text, start) && isAdjective.test(word) && !isListed(word, lexicon)) return true
  if (isPossessive(text, start)) return true
  if (hasTellingCapital(text, start)) return false
  if (stopWords.has(word.toLowerCase())) return !followsTitle(text, start) && !followsLabel(text, start)
  const isAlone = start + word.length === end && !lexicon.givenNames.has(fold(word))
  return isAlone && !followsTitle(text, start) && (voiceAt(start) === 'assistant' || precedesNoSign(text, end))
}

const lowerCaseWord = /(?<![^\s¿¡(*])\p{Ll}{2,30}(?![\p{L}\d_@/]|\.\p{L})/gu

/** An assistant writes names with a capital, so its answers are a dictionary of the conversation's own language. */
export function wordsOfAnswers(fields: readonly Field[]): (word: string) => boolean {
  let found: Set<string> | undefined
  return (word) => {
    found ??= new Set(fields.flatMap(({ text, voice }) => (voice === 'assistant' && text.match(lowerCaseWord)) || []))
    return found.has(word.toLowerCase())
  }
}

/** Whether the answers show that a name of one word, which nothing introduces, is an ordinary word of another language. */
export function isWordOfAnswers(text: string, range: Range, isInAnswers: (word: string) => boolean, lexicon: Lexicon): boolean {
  const word = text.slice(range.start, range.end)
  const language = /^\p{L}+$/u.test(word) ? languageAt(text, range, lexicon) : undefined
  if (!language || language.givenNames.has(fold(word)) || isIntroduced(text, range.start)) return false
  return isInAnswers(word) && !(isListed(word, lexicon) && hasTellingCapital(text, range.start))
}
