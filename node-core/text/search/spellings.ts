/** Rules for words that contain punctuation, and for the other forms of a word that a search also finds. */
import { asciiFold } from './fold.ts'

/** Starts the term for a joined spelling, so that `Wi-Fi` is not an exact match for `wifi`. */
export const joinedMark = '-'
const MAX_JOINED = 24

const isLetter = (code: number): boolean => (code | 32) >= 97 && (code | 32) <= 122

/** The length of the `++` or `#` that belongs to the one-letter word at `at`, or 0. */
export function symbolLength(text: string, at: number): number {
  const length = text[at + 1] === '#' ? 1 : text.startsWith('++', at + 1) ? 2 : 0
  return length > 0 && isLetter(text.charCodeAt(at)) && !isLetter(text.charCodeAt(at + 1 + length)) ? length : 0
}

/** Whether the three-letter word at `at` is `.NET`. A text's `ASP.NET` counts, and `example.net` does not. */
export function isDotNet(text: string, at: number, inQuery: boolean): boolean {
  if (at === 0 || text[at - 1] !== '.' || text.slice(at, at + 3).toLowerCase() !== 'net') return false
  return !asciiFold[text.charCodeAt(at - 2)] || (!inQuery && text[at] === 'N')
}

/** Whether the word at `at` starts a version with a leading `v`. */
export const isVersion = (text: string, at: number): boolean =>
  (text.charCodeAt(at) | 32) === 0x76 && /^\d+\.\d/.test(text.slice(at + 1, at + 12))

/** The end of the ASCII word joined to `text[start..at]` by a hyphen, or of a short one after a dot or apostrophe. Otherwise 0. */
export function joinedEnd(text: string, start: number, at: number): number {
  if (at >= text.length) return 0
  const mark = text.charCodeAt(at)
  const hyphen = mark === 0x2d || mark === 0x2010 || mark === 0x2011
  if ((!hyphen && mark !== 0x2e && mark !== 0x27 && mark !== 0x2019) || !isLetter(text.charCodeAt(at - 1))) return 0
  let end = at + 1
  while (end < text.length && asciiFold[text.charCodeAt(end)]) end++
  return end > at + 1 && end - start <= MAX_JOINED && (hyphen || end - at <= 3) ? end : 0
}

/** Regular plurals, mostly English, in both directions. A form that no document has costs only a dictionary lookup. */
const inflections: readonly (readonly [RegExp, string])[] = [
  [/(?<=..[^s])$/, 's'],
  [/(?<=..[^s])s$/, ''],
  [/(?<=..(?:[sxzo]|[cs]h|ion|or|ad))$/, 'es'],
  [/(?<=..(?:[sxzo]|[cs]h|ion|or|ad))es$/, ''],
  [/(?<=.[^aeiou])y$/, 'ies'],
  [/(?<=..)ies$/, 'y'],
  [/(?<=..)fe?$/, 'ves'],
  [/(?<=..)ves$/, 'f'],
  [/(?<=..)ves$/, 'fe'],
  [/(?<=...)sis$/, 'ses'],
  [/(?<=...)ses$/, 'sis'],
  [/(?<=...)[ei]x$/, 'ices'],
  [/(?<=...)ices$/, 'ex'],
  [/(?<=...)ices$/, 'ix'],
  [/(?<=ung|heit|keit|schaft)$/, 'en'],
  [/(?<=ung|heit|keit|schaft)en$/, ''],
]
/** English nouns and verbs whose forms no stemmer relates. Forms that are also other words, such as `left` and `saw`, are omitted. */
const irregularGroups = `child children, person people, man men, woman women, mouse mice, foot feet, tooth teeth, become became,
  begin began begun, break broke broken, bring brought, build built, buy bought, catch caught, choose chose chosen, come came,
  draw drew drawn, drink drank, drive drove driven, eat ate eaten, feel felt, fight fought, find found, fly flew flown,
  forget forgot forgotten, freeze froze frozen, get got, give gave given, go went gone, grow grew grown, hear heard,
  hide hid hidden, hold held, keep kept, know knew known, lead led, lose lost, make made, mean meant, meet met, pay paid,
  ride rode ridden, run ran, say said, see seen, sell sold, send sent, sing sang sung, sleep slept, speak spoke spoken,
  spend spent, stand stood, steal stole stolen, swim swam, take took taken, teach taught, tell told, think thought,
  throw threw thrown, understand understood, wear wore worn, win won, write wrote written`
const irregular = new Map(
  irregularGroups.split(/,\s+/).flatMap((group) => group.split(' ').map((word, _, all): [string, string[]] => [word, all])),
)

/** Articles and prepositions that Arabic and Hebrew attach to the front of a word. */
const proclitics = [
  {
    script: /^\p{Script=Arabic}{2}/u,
    article: /^(?:[وبفك]?ال|لل)(?=..)/u,
    prefixes: ['', 'ال', 'وال', 'بال', 'فال', 'كال', 'لل', 'و', 'ب', 'ل'],
  },
  { script: /^\p{Script=Hebrew}{3}/u, article: /^ה(?=...)/u, prefixes: ['', 'ה', 'וה', 'מה', 'ו', 'ב', 'ל'] },
]

/** Other terms that count as the same word: singular or plural, irregular, hyphenated, or with an article. */
export function formsOf(term: string): string[] {
  const attached = proclitics.find(({ script }) => script.test(term))
  if (attached)
    return attached.prefixes.map((prefix) => prefix + term.replace(attached.article, '')).filter((form) => form !== term)
  if (!/^[a-z][a-z\d]+$/.test(term)) return []
  const regular = inflections.flatMap(([ending, other]) => (ending.test(term) ? [term.replace(ending, other)] : []))
  const words = new Set([term, ...regular, ...(irregular.get(term) ?? [])])
  return [...words].flatMap((word) => [word, joinedMark + word]).slice(1)
}
