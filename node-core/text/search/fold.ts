/**
 * Character classes and folding for search. Case, diacritics, digits and compatibility forms are folded (NFKD). Chinese,
 * Japanese, Korean, Thai and similar scripts are handled per character.
 */

/** Separates words. */
export const separator = 0
/** Part of a word; the folded code point is in the low bits. */
export const letter = 1
/** A character indexed in bigrams. The folded code point is in the low bits. */
export const ideograph = 2
/** Ignored without ending the word: combining accents, soft hyphens, joiners. */
export const transparent = 3
/** A letter that folds to several; see {@link expansionOf}. */
export const expansion = 4
/** An emoji or regional indicator. Starts a term that includes the rest of its sequence. */
export const pictograph = 5

const classShift = 21
const codePointMask = 0x1fffff

/** Letters that NFKD does not decompose but that users type in a simpler form. */
const plain: Readonly<Record<string, string>> = {
  ø: 'o',
  ł: 'l',
  đ: 'd',
  ħ: 'h',
  ı: 'i',
  æ: 'ae',
  œ: 'oe',
  ß: 'ss',
  þ: 'th',
  ð: 'd',
  ς: 'σ',
  // Persian and Urdu keyboards have their own kaf, yeh and heh. Arabic is often typed without the dots of a last letter.
  ک: 'ك',
  ی: 'ي',
  ى: 'ي',
  ة: 'ه',
  ۃ: 'ه',
  ہ: 'ه',
  ە: 'ه',
  ٱ: 'ا',
}
const spaceless =
  /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Bopomofo}\p{Script=Thai}\p{Script=Lao}\p{Script=Khmer}\p{Script=Myanmar}ー]/u
const wordCharacter = /[\p{L}\p{N}\p{M}]/u
/** Emoji, except symbols commonly used like punctuation. */
const emojiCharacter = /[[\p{Extended_Pictographic}\p{Regional_Indicator}]--[©®™‼⁉〰〽]]/v
/** Accents and vowel points usually omitted in typing. Other marks, such as Indic vowels, count as letters. */
const accent =
  // biome-ignore lint/suspicious/noMisleadingCharacterClass: single marks are what is meant
  /[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u05c4\u05c5\u05c7\u0640\u064b-\u065f\u0670\u06d6-\u06dc\u06df-\u06e8\u06ea-\u06ed\u1ab0-\u1aff\u1dc0-\u1dff\u20d0-\u20ff\ufe20-\ufe2f]/gu
// biome-ignore lint/suspicious/noMisleadingCharacterClass: single characters are what is meant
const invisible = /[\u00ad\u034f\u061c\u180e\u200c-\u200f\u202a-\u202e\u2060-\u2069\ufe00-\ufe0f\ufeff]/u

/** Lazily built lookup tables of 256 code points each. */
const pages: (Uint32Array | undefined)[] = []
const expansions = new Map<number, string>()

const isDigit = (codePoint: number): boolean => /\p{Nd}/u.test(String.fromCodePoint(codePoint))

/** Unicode encodes each script's digits in order from zero, and some scripts directly after another. */
function digitValue(codePoint: number): number {
  let zero = codePoint
  while (isDigit(zero - 1)) zero--
  return (codePoint - zero) % 10
}

function fold(codePoint: number): number {
  if (codePoint >= 0xd800 && codePoint <= 0xdfff) return separator
  const text = String.fromCodePoint(codePoint)
  if (invisible.test(text)) return transparent << classShift
  if (!wordCharacter.test(text)) return emojiCharacter.test(text) ? (pictograph << classShift) | codePoint : separator
  if (isDigit(codePoint)) return (letter << classShift) | (0x30 + digitValue(codePoint))
  if (spaceless.test(text)) {
    const composed = text.normalize('NFKC')
    const single = composed.codePointAt(0) ?? codePoint
    return (ideograph << classShift) | (composed.length === (single > 0xffff ? 2 : 1) ? single : codePoint)
  }
  const bare = (word: string) => word.normalize('NFKD').replace(accent, '')
  let folded = ''
  for (const character of bare(bare(text).toLowerCase()))
    if (wordCharacter.test(character)) folded += plain[character] ?? character
  const first = folded.codePointAt(0)
  if (first === undefined) return transparent << classShift
  if (folded.length === (first > 0xffff ? 2 : 1)) return (letter << classShift) | first
  expansions.set(codePoint, folded)
  return (expansion << classShift) | codePoint
}

function makePage(number: number): Uint32Array {
  const page = new Uint32Array(256)
  for (let low = 0; low < 256; low++) page[low] = fold(number * 256 + low)
  pages[number] = page
  return page
}

/** Returns the packed class and folded code point. Unpack with {@link classOf} and {@link foldedOf}. */
export const lookUp = (codePoint: number): number =>
  (pages[codePoint >>> 8] ?? makePage(codePoint >>> 8))[codePoint & 255] ?? separator

/** The class of a looked-up code point. */
export const classOf = (looked: number): number => looked >>> classShift
/** The folded code point of a looked-up letter or ideograph. */
export const foldedOf = (looked: number): number => looked & codePointMask
/** All the letters that an `expansion` folds to. */
export const expansionOf = (codePoint: number): string => expansions.get(codePoint) ?? ''

function foldCharacter(character: string): string {
  const codePoint = character.codePointAt(0) ?? 0
  const looked = lookUp(codePoint)
  const kind = classOf(looked)
  if (kind === transparent) return ''
  if (kind === expansion) return expansionOf(codePoint)
  if (kind === separator) return /[‘’]/.test(character) ? "'" : character.normalize('NFKC')
  // Decomposed, so that Hangul and voiced kana match in either form.
  return String.fromCodePoint(foldedOf(looked)).normalize('NFD')
}

/** Folds a text as search folds its words, and keeps what is between them. For whatever filters by typed text. */
export const foldText = (text: string): string => text.replace(/\P{ASCII}/gu, foldCharacter).toLowerCase()

/** Whether a list that is filtered by `typed` shows the entry `text`. */
export const matchesTyped = (text: string, typed: string): boolean => foldText(text).includes(foldText(typed).trim())

/** Folded byte for each ASCII character, or 0 for separators. */
export const asciiFold: Uint8Array = new Uint8Array(128)
for (let code = 0; code < 128; code++) {
  const lower = code >= 65 && code <= 90 ? code + 32 : code
  if ((lower >= 97 && lower <= 122) || (code >= 48 && code <= 57)) asciiFold[code] = lower
}
