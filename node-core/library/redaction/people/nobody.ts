/** Recognizes guessed names that are not people whom the user knows, from who wrote them and where. */
import type { Range } from '../detect/decode.ts'
import { coveredBy, matchAt, matchesOf, matchSpans } from '../detect/spans.ts'
import { precededBy, type Reading, words } from './context.ts'
import { fold, type Lexicon } from './lexicon.ts'
import { followsRelation, followsTitle, isIntroduced } from './name-contexts.ts'

const firstWord = /[\p{L}\p{M}]+/uy
const codeBlock = /```(?!(?:te?xt|plain(?:text)?|md|markdown|e?mail)\b)\w+[^\0]*?(?:```|(?=\0)|$)/g
const followsThirdPerson = precededBy(String.raw`(?:${words('his her their sus? seine[mnr]? ses sa')}|['’]s) [^.\n\0]{0,60}`)
const followsSecondPerson = precededBy(String.raw`${words('your? tus? tú deine?[mnr]? ton ta tes vot?re vos')},? [^.\n\0]{0,80}`)
const followsMember = precededBy(String.raw`\bname["']?(?::| =) ?["']`)

/**
 * Returns a test of whether only the assistant wrote a name, either as sample data in code or as somebody else's relative, as in
 * “Adam and his wife Eve”. In other places, such a name may be a person whom the assistant remembers.
 */
export function assistantsOwnNames({ text, voiceAt }: Reading): (name: Range) => boolean {
  let given: string | undefined
  let isInCode: ((range: Range) => boolean) | undefined
  const linesOfOthers = (): string[] =>
    matchesOf(text, /[^\n\0]+/g).flatMap(({ 0: line, index }) => (voiceAt(index) === 'assistant' ? [] : line))
  return ({ start, end }) => {
    if (voiceAt(start) !== 'assistant') return false
    isInCode ??= coveredBy(matchSpans(text, codeBlock, 'custom'))
    const isRelative = followsRelation(text, start) && followsThirdPerson(text, start) && !followsSecondPerson(text, start)
    if (!isRelative && !followsMember(text, start) && !isInCode({ start, end })) return false
    given ??= fold(linesOfOthers().join('\n'))
    return !given.includes(fold(matchAt(firstWord, text, start)?.[0] ?? ''))
  }
}

/** Whether a guessed name is only capitalized words of the title. A real name has a given name, or recurs in the conversation. */
export function isWordOfTitle(text: string, { start, end }: Range, lexicon: Lexicon): boolean {
  const titleEnd = text.indexOf('\0', 1)
  const name = text.slice(start, end)
  if (end > titleEnd || !/^\p{Lu}/u.test(name) || isIntroduced(text, start)) return false
  const first = matchAt(firstWord, text, start)?.[0] ?? ''
  if (lexicon.givenNames.has(fold(first)) || (followsTitle(text, start) && lexicon.surnames.has(fold(first)))) return false
  return !text.includes(first, titleEnd)
}

export const isSampleMember = (text: string, { start }: Range): boolean => followsMember(text, start)
