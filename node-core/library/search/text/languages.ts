/** Stemmers and stop words by language. All words here are folded, as terms are: lower case and without accents. */
import { stemmer as arabic } from '@orama/stemmers/arabic'
import { stemmer as dutch } from '@orama/stemmers/dutch'
import { stemmer as english } from '@orama/stemmers/english'
import { stemmer as french } from '@orama/stemmers/french'
import { stemmer as german } from '@orama/stemmers/german'
import { stemmer as italian } from '@orama/stemmers/italian'
import { stemmer as portuguese } from '@orama/stemmers/portuguese'
import { stemmer as russian } from '@orama/stemmers/russian'
import { stemmer as spanish } from '@orama/stemmers/spanish'
import type { Query } from '../../../text/search/query.ts'

export interface Language {
  /** Matches a word that the stemmer can handle. */
  letters: RegExp
  stem(term: string): string
  /** A quick test that rules out most other words: whether the stemmer could remove these letters after a stem. */
  mayEnd?(rest: string): boolean
  /** Words that frame a question without saying what it is about. */
  stopWords: ReadonlySet<string>
  /** The grammar in a word like `can't` or `l'eau`. It is matched against the word's terms, joined by spaces. */
  contraction?: RegExp
  /** A very frequent word that the other languages lack. Latin script only. */
  marker?: string
}

const words = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/))
const latin = /^[a-z]{3,}$/

const englishLanguage: Language = {
  letters: latin,
  stem: english,
  mayEnd: (rest) => rest.length < 2 || /(?:[ceilsy]|ed|ng|er|nt|on|ou|sm|or)$/.test(rest),
  marker: 'and',
  contraction:
    /^(?:ca|are|could|did|do|does|had|has|have|is|should|was|were|wo|would)n t$|^(?:i|you|he|she|it|we|they) (?:d|ll|m|re|ve)$/,
  stopWords: words(`a about after again all also am an and any are as at be because been before being between both but by can
    could did do does doing during each ever for from had has have having he her here hers him his how i if in into is it its
    many me might much must my no nor not of on or other our s shall she should so some such than that the their them then
    there these they this those through to too very was we were what when where which while who whom whose why will with would
    you your`),
}

// Some stemmers know an ending only with its accent, so it is put back first.
const latinLanguages: readonly Language[] = [
  englishLanguage,
  {
    letters: latin,
    stem: german,
    marker: 'und',
    stopWords: words(`aber als am an auch auf aus bei bin bis das dass dem den der des die du ein eine einem einen einer er es fur
      gibt habe haben hat hatte ich ihr im in ist kann man mein meine mich mir mit nach nicht oder sich sie sind uber um und uns
      vom von wann war waren warum was welche welcher welches wer werden wie wir wird wo wurde zu zum zur`),
  },
  {
    letters: latin,
    stem: (term) => spanish(term.replace(/cion$/, 'ción').replace(/(?<=...)io$/, 'ió')),
    marker: 'los',
    stopWords: words(`a al como con cual cuales cuando cuanto cuantos de del donde el ella en era es esta este esto fue ha hay la
      las le lo los me mi mis no o para pero por puedo que quien se si sobre son su sus te tu un una y yo`),
  },
  {
    letters: latin,
    stem: (term) => french(term.replace(/(?<=...)ee(s?)$/, 'ée$1')),
    marker: 'et',
    contraction: /^(?:[cdjlmns]|qu) | (?:t )?(?:ce|elles?|ils?|je|nous|on|tu|vous)$/g,
    stopWords: words(`a ai au aux avec c ce ces cette combien comment d dans de des du elle en est et etait il j je l la le les ma
      me mes mon ne nous on ou par pas pour pourquoi qu quand que quel quelle quelles quels qui quoi sa se ses son sont sur tu un
      une vous`),
  },
  {
    letters: latin,
    stem: italian,
    marker: 'che',
    contraction: /^(?:[cdl]|(?:a|da|de|ne|su)ll|un) /,
    stopWords:
      words(`a al alla che chi come con cosa da dei del della di dove e era gli ha ho i il in io l la le lo mi mia mio nel
      non o per perche posso qual quale quando quanto si sono su sul un una uno`),
  },
  {
    letters: latin,
    stem: (term) => portuguese(term.replace(/cao$/, 'ção').replace(/coes$/, 'ções')),
    marker: 'nao',
    stopWords: words(`a ao as com como da das de do dos e ela ele em era esta eu foi isso me meu minha na nao no o onde os ou para
      por porque posso qual quais quando quanto que quem sao se sobre um uma`),
  },
  {
    letters: latin,
    stem: dutch,
    marker: 'het',
    stopWords: words(`aan als bij dat de die dit een en er had heb heeft het hij hoe ik in is je kan met mijn naar niet of om op
      over te van voor waar waarom wanneer was wat we welke wie zijn`),
  },
]

const otherLanguages: readonly Language[] = [
  {
    letters: /^\p{Script=Cyrillic}{3,}$/u,
    stem: (term) => russian(term.replace(/(?<=[аеиоуыя])и$/, 'й')),
    stopWords: words(`а бы был была было были в во где для до же за зачем и из или к как какая какие какои когда кто ли мне мои мы
      на не о об он она они от по почему про с сколько то ты у что это я`),
  },
  {
    letters: /^\p{Script=Arabic}{3,}$/u,
    stem: arabic,
    stopWords: words('ان انا او اي اين الي التي الذي علي عن في كان كم كيف لا لماذا ما ماذا متي مع من هذا هذه هل هو هي'),
  },
]

/** The language of Latin-script words: the one with the most stop words in the query. The library's has a lead of one and wins ties. */
export function languageOf({ required }: Query, ofLibrary: Language = englishLanguage): Language {
  const terms = required.flatMap((clause) => (clause.kind === 'word' ? [clause.term] : []))
  const votes = (language: Language): number =>
    terms.filter((term) => language.stopWords.has(term)).length + Number(language === ofLibrary)
  return latinLanguages.reduce((best, language) => (votes(language) > votes(best) ? language : best), ofLibrary)
}

/** The most common Latin-script language of some documents, if any is recognised. */
export async function commonLanguage(documentsWith: (word: string) => number | Promise<number>): Promise<Language | undefined> {
  const totals: number[] = []
  for (const { marker = '' } of latinLanguages) totals.push(await documentsWith(marker))
  const most = Math.max(...totals)
  return most > 0 ? latinLanguages[totals.indexOf(most)] : undefined
}

/** The language that stems `term`, if any. */
export const languageOfTerm = (term: string, ofLatin: Language): Language | undefined =>
  [ofLatin, ...otherLanguages].find(({ letters }) => letters.test(term))

/** Japanese writes particles and endings in hiragana, so a pair of characters that starts with one is mostly grammar. */
const japaneseGrammar = /^\p{Script=Hiragana}.$/u

export const isStopWord = (term: string, ofLatin: Language): boolean =>
  japaneseGrammar.test(term) || [ofLatin, ...otherLanguages].some(({ stopWords }) => stopWords.has(term))
