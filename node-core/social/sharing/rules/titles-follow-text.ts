/**
 * Titles and headings follow the shared text. One that the user did not type is a copy of words, so it is derived again once
 * those words are corrected or left out. Pure.
 */
import { MAX_HEADING_LENGTH, type PartHeading, type ShareSource } from '../../../contract/api/social/shares.ts'
import { isSlight, subjectOf, titleLineOf } from '../../../contract/library/title.ts'
import { stripMarkdown } from '../../../text/strip-markdown.ts'
import { STAND_IN } from './compare-units.ts'
import type { Snapshot } from './share-record.ts'

export interface SharedText {
  message?: string
  role: string
  kind: string
  text: string
}

/** A line is never cut, because half a secret would not be detected. */
const MAX_LINE = 100
/** A shorter sentence, such as “Can you help?”, needs the ones before it. */
const SHORTEST_QUESTION = 30
const courtesy = /^(?:Thank(?:s| you)|Yes(?: please)?|H(?:ey|i|ello)(?: \p{L}+)?|Great|Brilliant|Perfect)[.,!]+\s+(?=\p{Lu})/u
/** Pasted text, such as a letter, starts in this line and continues in the next. */
const openQuotation = /(?:^|\s)["“„«][^"“”»]*$/

/** A prompt's first line, or else a question in that line. The text is never cut, because half a secret would not be detected. */
export function questionIn(prompt: string): string | undefined {
  const written = titleLineOf(prompt)?.replace(courtesy, '') ?? ''
  const line = written.length <= 10 * MAX_HEADING_LENGTH ? stripMarkdown({ text: written, marks: [] }).text.trim() : ''
  if (line.length <= MAX_HEADING_LENGTH && !openQuotation.test(line)) return isSlight(line) ? undefined : line
  return line
    .replace(openQuotation, '')
    .split(/(?<=\p{Ll}{3}[.!?؟])\s+|(?<=[。？])/u)
    .find((one) => /[?؟？]$/.test(one) && one.length >= SHORTEST_QUESTION && one.length <= MAX_HEADING_LENGTH)
}

/** A title from the first prompt that is shared. */
export function titleFrom(shared: readonly SharedText[]): string | undefined {
  const prompts = shared.filter(({ role, kind }) => role === 'user' && (kind === 'prose' || kind === 'heading'))
  const line = subjectOf(prompts.map(({ text }) => text).join('\n'))
  return line && line.length <= MAX_LINE ? line : undefined
}

/** Scripts in which a space does not end each word. Their text is compared two characters at a time. */
const UNSPACED = String.raw`[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]`
const LETTER = String.raw`[[\p{L}\p{M}\p{N}]--${UNSPACED}]`
const pieces = new RegExp(`(${LETTER}+)|(?=(${UNSPACED}{2}))`, 'gv')
const letter = new RegExp(`^${LETTER}$`, 'v')

const folded = (text: string): string => text.normalize().toLowerCase()

function hasWord(text: string, word: string): boolean {
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1))
    if (!letter.test(text[at - 1] ?? '') && !letter.test(text[at + word.length] ?? '')) return true
  return false
}

/** Whether `label` has a word, or is a passage, that `takenOut` has and `shared` lacks. Both are folded. */
function repeatsLostWords(label: string, takenOut: string, shared: () => string): boolean {
  const text = folded(label.split(STAND_IN).join(' '))
  const isLost = (has: (text: string) => boolean): boolean => has(takenOut) && !has(shared())
  return (
    text
      .matchAll(pieces)
      .some(([, word, pair = '']) => isLost((other) => (word ? hasWord(other, word) : other.includes(pair)))) ||
    (text.trim() !== '' && isLost((other) => hasWord(other, text.replace(/…$/, ''))))
  )
}

interface Labels {
  /** The title that the post has unless the user has typed one. */
  title: string | undefined
  /** A heading with `from` was suggested. Any other was typed. */
  headings: PartHeading[] | undefined
}

/** `takenOut` may hold text that is still shared. Only the words that `shared` lacks count. */
export function followText(
  { title, headings }: Labels,
  { shared, takenOut }: { shared: readonly SharedText[]; takenOut: readonly string[] },
): Labels {
  const lost = folded(takenOut.join('\n'))
  let kept: string | undefined
  const isOutdated = (label: string): boolean =>
    repeatsLostWords(label, lost, () => (kept ??= folded(shared.map(({ text }) => text).join('\n'))))
  const promptOf = (id: string): string =>
    shared
      .flatMap(({ message, role, kind, text }) => (message === id && role === 'user' && kind !== 'code' ? text : []))
      .join('\n')
  return {
    title: title && isOutdated(title) ? titleFrom(shared) : title,
    headings: headings?.map((heading) =>
      heading.from && isOutdated(heading.text) ? { ...heading, text: questionIn(promptOf(heading.from)) ?? '' } : heading,
    ),
  }
}

/** A share's choices, without the copies of its derived title that release 0.10.0 stored as if the user had typed them. */
export function typedChoices({ source, selection, content }: Snapshot): ShareSource {
  const { title, ...rest } = source
  if (title === undefined || title !== selection.title) return source
  const [first, ...others] = source.headings ?? []
  const from = selection.lasts?.find((id) => first?.items.some((item) => id.startsWith(item.slice(0, 26))))
  return first && from && !first.from && first.text === content.title
    ? { ...rest, headings: [{ ...first, from }, ...others] }
    : rest
}
