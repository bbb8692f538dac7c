/** Splits a text into the words that could name a subject. The index cannot: it holds Korean, Chinese and Japanese as pairs of characters. */
import { isStopWord, type Language, languageOfTerm } from '../text/languages.ts'

export interface Vocabulary {
  /** The stems of a text's words, in order. */
  stemsIn(text: string): string[]
  /** The stem's most frequent spelling so far. */
  spelling(stem: string): string
}

const segmenter = new Intl.Segmenter(undefined, { granularity: 'word' })
const unspaced = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Thai}]/u
/** Code, addresses and the markers of citations have words that say nothing about a subject. */
const notProse = /```[\s\S]*?(?:```|$)|\b(?:https?|sandbox):\S+|\ue200[^\ue201]{0,200}\ue201|\\[a-z]+/g
const runs = /\p{Script=Hangul}+|[[\p{L}\p{M}]--\p{Script=Hangul}]+/gv
/** Two letters are enough for an abbreviation, and in a script without letter case. */
const isName = /^(?:.{3,30}|[\p{Lu}\p{Lo}]{2})$/u
/** Korean attaches its particles to the noun, and its verbs have endings of their own. */
const korean = {
  /** After a word in another script. */
  loneParticle: /^(?:에서는?|으로|에는|[와과]의)$/u,
  particle: /(?<=\p{Script=Hangul}{2})(?:에서는?|으로|에는|[와과]의|[의와과을를은는이가에로도])$/u,
  verb: /(?<=\p{Script=Hangul})(?:[다요죠까면며고게한할된될는은을를]|해|[해어아]서|해줘|하여|하기|적인?)$/u,
}

const folded = (word: string): string =>
  word
    .normalize('NFD')
    .replaceAll(/[\u0300-\u036f]/g, '')
    .normalize()
    .toLowerCase()

/** The frequent words of English and of the library's language. Those of another script cannot be mistaken, so they are added too. */
async function frequentWords(language: Language): Promise<Set<string>> {
  const { default: lists } = await import('stopwords-iso/stopwords-iso.json', { with: { type: 'json' } })
  const shared = (list: string[]): number => new Set(list).intersection(language.stopWords).size
  const [own = []] = Object.values(lists).sort((a, b) => shared(b) - shared(a))
  return new Set([own, lists.en, lists.ar, lists.ja, lists.ko, lists.ru, lists.th, lists.zh].flat().map(folded))
}

export async function createVocabulary(language: Language): Promise<Vocabulary> {
  const frequent = await frequentWords(language)
  const words = new Map<string, { stem: string; spelling: string; count: number } | undefined>()
  const usual = new Map<string, { spelling: string; count: number }>()

  function read(written: string) {
    const spelling = written.replace(korean.particle, '')
    const term = folded(spelling)
    const isFrequent = isStopWord(term, language) || (frequent.has(term) && spelling !== 'AI')
    if (isFrequent || !isName.test(spelling) || korean.verb.test(spelling) || korean.loneParticle.test(spelling)) return undefined
    return { stem: languageOfTerm(term, language)?.stem(term) ?? term, spelling, count: 0 }
  }
  function stemOf(written: string): string | [] {
    const word = words.getOrInsertComputed(written, () => read(written))
    if (!word) return []
    if (++word.count > (usual.get(word.stem)?.count ?? 0)) usual.set(word.stem, word)
    return word.stem
  }
  return {
    stemsIn: (text) =>
      (text.replaceAll(notProse, ' ').match(runs) ?? [])
        .flatMap((run) => (unspaced.test(run) ? Array.from(segmenter.segment(run), ({ segment }) => segment) : run))
        .flatMap(stemOf),
    spelling: (stem) => usual.get(stem)?.spelling ?? stem,
  }
}
