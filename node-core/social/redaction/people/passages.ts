/** Finds passages about the health or the money of the writer or a relative. A general question has no such subject. */
import { countUpTo, type Range } from '../detect/decode.ts'
import { before, matchSpans, type Span, withRecurrences } from '../detect/spans.ts'
import {
  arabicRelative,
  around,
  firstPerson,
  japaneseRelative,
  my,
  precededBy,
  type Reading,
  relative,
  words,
} from './context.ts'
import { amount, hardship, healthCue, healthTerm, moneyTerm } from './health-words.ts'

const aboutRelative = new RegExp(
  String.raw`${my} (?:[\p{L}\d-]{1,15} ){0,2}${relative}|${words('mum mom dad grand[mp]a')}|${japaneseRelative}[はがものに、（]|${arabicRelative}`,
  'iu',
)
const aboutSelf = new RegExp(
  `${words(`
    i(?:['’]ve|['’]?m|~(?:also~|still~|just~|recently~|now~|currently~)?(?:have|had|am|was|got|get|take|took|suffer|started|stopped|live~with|tested|struggle|use|need|went|developed))
    (?:diagnosed|prescribed|put|gave|told)~(?:me|us) my~(?:doctor|gp|therapist|psychiatrist|results?|labs?|blood~?work|scan|mri) ich~(?:habe?|hatte|bin|war|nehme|leide|bekomme) (?:habe|hatte|bin|nehme|leide)~ich bei~mir mir~wurde tengo tuve tomo estoy soy padezco sufro me~(?:diagnostic|recet|oper|detect|han~)\\p{L}*
    j['’](?:ai|avais) je~(?:suis|prends|souffre|fais) m['’]a`)}|^\\W{0,4}(?:diagnos\\p{L}+|medications?|conditions?|allergies|medikamente|traitement)\\W{0,2}:|私|僕|診断され|と言われ|服用して|通院|患って|持病|[أا]عاني|عندي|لدي|أنا|تشخيصي|[أآ]تناول`,
  'iu',
)
const aboutOther = new RegExp(words('she he her his him sie er ihr ihm ella él le su tiene toma elle il lui'), 'iu')
const statesSum =
  /^\W{0,3}(?:the |die |el |le )?(?:rent|salary|mortgage|income|savings|debt|miete|gehalt|alquiler|sueldo|loyer|salaire)\b/i
const asks = /^\W{0,3}(?:what|how|is|are|can|could|does|do|should|why)\b/i
const isOwned = precededBy(String.raw`${my} (?:[\p{L}\d'’-]{1,15}(?<!\p{L}s) ){0,2}\p{L}{0,20}`)
const general = new RegExp(
  `${words(`
    (?:a|some)~questions?~(?:about|on) curious wondering~(?:what|how|why) (?:reading|writing|learning|studying|researching|read|heard)~(?:about|that|an?|up|for) essay thesis exam article presentation homework dataset
    (?:if|suppose)~(?:i|someone) nursing~student medical~student referat hausarbeit frage~zu pregunta~sobre question~sur exposé dog cat hund katze perro gato chien`)}|great depression|システム障害`,
  'iu',
)

const letter = /[\p{sc=Latin}\p{sc=Arabic}\p{M}]/u
/** Extends a match to whole words. */
function wholeWord(text: string, { start, end }: Range): Range {
  const range = { start, end }
  while (start - range.start < 30 && letter.test(text[range.start - 1] ?? '')) range.start--
  while (range.end - end < 30 && letter.test(text[range.end] ?? '')) range.end++
  return range
}
const qualifiers =
  /(?:(?:\w{3,20}['’]s?(?= $)(?<=(?:has|have|with) \S+)|type|typ|stage|grade|borderline|severe|mild|major|chronic|acute|clinical|postpartum|postnatal|gestational|rheumatoid|ulcerative|multiple|generali[sz]ed|social|breast|lung|prostate|bowel|colon|skin|ovarian|pancreatic|brain|peanut|nut|atrial|weeks?|months?|\d{1,3}|[IV]{1,3})[ -]){1,4}$/i
const clauseEnd =
  /[,;:()、،—]| (?:and|but|so|since|because|which|last|in|at|when|und|aber|seit|y|pero|desde|hace|et|mais|depuis|منذ) | و(?=[أيتن])|[ぁ-ん]{2}|$/

/** Conditions and drugs in one sentence: those in the lists, and those that a cue announces. */
function conditionsIn(sentence: string): Range[] {
  const found = matchSpans(sentence, healthTerm, 'health').map((span) => wholeWord(sentence, span))
  for (const { 0: cue, index, groups } of sentence.matchAll(healthCue)) {
    const start = index + cue.length
    const object =
      groups?.['after'] &&
      /(?:\p{Lu}[\p{L}\d-]{2,30} ){1,2}$|[一-龯ァ-ヺーA-Z\d]{2,20}$/u.exec(sentence.slice(Math.max(0, index - 60), index))
    if (groups?.['drug'] && !/^[A-Z][a-z]{4}/.test(groups['drug'])) continue
    if (object) found.push({ start: index - object[0].length, end: index - Number(object[0].endsWith(' ')) })
    else if (groups?.['drug']) found.push({ start: start - groups['drug'].length, end: start })
    else if (groups?.['dosed']) found.push({ start: index - groups['dosed'].length, end: index })
    else if (!groups?.['after']) found.push({ start, end: start + sentence.slice(start, start + 60).search(clauseEnd) })
  }
  return found.filter(({ start, end }) => end > start).sort((a, b) => a.start - b.start)
}

/** The messages in which the user wrote a line. Most of a conversation is the assistant's, and need not be searched. */
const messagesOfUser = ({ text, voiceAt }: Pick<Reading, 'text' | 'voiceAt'>): RegExpExecArray[] =>
  [...text.matchAll(/[^\0]+/g)].filter(({ 0: message, index }) =>
    message.matchAll(/[^\n]+/g).some((line) => voiceAt(index + line.index) === 'user'),
  )

/** The sentences that have a word for health or money. Most text has none, and is read only once. */
function* sentences(text: string, messages: readonly RegExpExecArray[]): Iterable<Range> {
  const starts = messages.flatMap(({ 0: message, index: offset }) =>
    [healthTerm, healthCue, moneyTerm, hardship].flatMap((pattern) =>
      Array.from(message.matchAll(pattern), ({ index }) => offset + index),
    ),
  )
  let end = 0
  for (const at of starts.sort((a, b) => a - b)) {
    if (at < end) continue
    const { lead, rest } = around(text, at, at)
    const start = Math.max(end, at - lead.length)
    end = at + rest.length
    yield { start, end }
  }
}

/** `names` are the people in the text, in order. A passage's condition or amount is also found wherever it recurs. */
export function findPassages({ text, voiceAt, isFiction }: Reading, names: readonly Span[]): Span[] {
  const nameStarts = names.map(({ start }) => start)
  const health: Span[] = []
  const money: Span[] = []
  const terms = new Map<string, string[]>()
  const isNamedIn = (start: number, end: number): boolean =>
    countUpTo(nameStarts, end) > countUpTo(nameStarts, start - 1) || aboutRelative.test(text.slice(Math.max(0, start), end))
  for (const { start, end } of sentences(text, messagesOfUser({ text, voiceAt }))) {
    if (voiceAt(start) !== 'user' || isFiction(start)) continue
    const sentence = text.slice(start, end)
    const isOwn = firstPerson.test(sentence) || (statesSum.test(sentence) && firstPerson.test(before(text, start, 200)))
    // “She” and “he” mean someone who was named shortly before. Japanese and Arabic need no pronoun.
    const mayContinue = aboutOther.test(sentence) || /[ぁ-ん\u0621-\u064a]/.test(sentence)
    const isOther = isNamedIn(start - (mayContinue ? 400 : 0), end)
    // A note such as “Diagnosed in May” goes on about the person of the sentence before.
    const isSelf =
      aboutSelf.test(sentence) ||
      (start - (health.at(-1)?.end ?? -Infinity) < 100 && !before(text, start, 100).includes('\0') && !asks.test(sentence))
    const isImplied = /年収|月収|手取り|借金|貯金|راتبي|دخلي|ديون|قرض|\b(?:gano|cobro|debo|pago)\b/i.test(sentence)
    if (!(isOwn || isOther || isSelf || isImplied)) continue

    const conditions = conditionsIn(sentence).filter((one) => isOther || isSelf || isOwned(sentence, one.start))
    const sums = sentence.search(moneyTerm) < 0 ? [] : matchSpans(sentence, amount, 'money')
    const troubles = matchSpans(sentence, hardship, 'money')
    if (conditions.length + sums.length + troubles.length === 0 || general.test(sentence)) continue
    for (const one of [...sums, ...troubles]) money.push({ kind: 'money', start: start + one.start, end: start + one.end })
    let passage: Span | undefined
    for (const one of conditions) {
      const from = start + one.start - (qualifiers.exec(sentence.slice(Math.max(0, one.start - 50), one.start))?.[0].length ?? 0)
      const rest = sentence.slice(one.end, one.end + 40)
      const suffix =
        /^(?: (?:disorder|disease|syndrome|(?:de )?(?:typ|type|tipo) \w{1,2}|de (?:mama|pulmón|próstata|colon)|du (?:sein|poumon|côlon)|\d[\d.,]* ?(?:mg|mcg|µg)))+/i.exec(
          rest,
        )
      const to = start + one.end + (suffix?.[0].length ?? 0)
      if (passage && from <= passage.end + 1) passage.end = Math.max(passage.end, to)
      else {
        passage = { kind: 'health', start: from, end: to }
        health.push(passage)
      }
      const key = text.slice(passage.start, passage.end)
      terms.set(key, [...new Set([...(terms.get(key) ?? []), sentence.slice(one.start, one.end)])])
    }
  }
  const healthForms = (found: string): string[] =>
    [...(terms.get(found) ?? []), ...conditionsIn(found).map(({ start, end }) => found.slice(start, end)), found].flatMap(
      (form) => [form, form.toLowerCase(), form.charAt(0).toUpperCase() + form.slice(1)],
    )
  return [...withRecurrences(text, health, healthForms), ...withRecurrences(text, money, (found) => [found])]
}
