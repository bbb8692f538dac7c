/** Picks a post's highlight if its author chose none: a session's outcome, or the substance of an answer. Pure. */
import { breakVisible, tableEnd, unmasked } from '../../text/card-text.ts'
import { quotableText } from '../../text/passages.ts'
import { aside, intention, substanceOf } from '../../text/substance.ts'
import { summaryNames } from '../../text/tools/shared-summary.ts'
import { maskSourceLinks } from '../library/source-links.ts'
import type { HighlightRange, PostContent, PostUnit } from './post.ts'
import { saidMessages } from './turns.ts'

/** A passage takes further units until it has `enough`. A line costs extra, because short lines make a tall card. */
const characters = { enough: 270, most: 460, least: 200, line: 20 } as const
/** An answer of this length counts as usual, however long the others are. */
const USUAL_ANSWER = 500
/** A lead-in is sought in this many units, each of at most this length. */
const opening = { units: 5, characters: 500 } as const
/** A longer paragraph before a list restates the question. A shorter one often gives the verdict. */
const LONG_INTRODUCTION = 200

const courtesy =
  /^[^\p{L}\p{N}]{0,9}(?:sure|certainly|of course|absolutely|great|perfect|excellent|okay|got it|understood|no problem|thank(?:s| you)|hello|hi|happy to|i['’]d be (?:happy|glad)|i understand|it sounds like|qué bien|(?:that|it)['’]s (?:an? )?(?:great|good|wonderful|excellent|fantastic)|claro|por supuesto|perfecto|excelente|genial|entiendo|entendido|gracias|hola|dale|(?:muy |qué )?buen[ao] (?:pregunta|idea)|com certeza|perfeito|ótimo|entendi|que legal|olá|gerne|natürlich|bien sûr|좋아요?|좋습니다|좋다|물론(?:입니다|이죠)?|알겠습니다)(?!\p{L})/iu
const flattery =
  /^[^\p{L}\p{N}]{0,9}(?:(?:what )?an? |(?:that|this)(?:['’]s| is) an? |(?:es|é) uma? |(?:es )?una |qu[eé] )?(?:really |very |muy |아주 |매우 )?(?:great|good|excellent|interesting|fascinating|brilliant|smart|excelente|buena|ótima|boa|좋은|훌륭한|날카로운|중요한) (?:question|idea|point|observation|choice|pregunta|pergunta|ideia|질문|지적|생각)|^you(?:['’]re| are) (?:absolutely |so )?right/iu
const excuse =
  /\b(?:as an ai|i(?:['’]m| am) (?:sorry|an ai|unable|not able)|i apologi[sz]e|apologies|i (?:do not|don['’]t|cannot|can['’]t) (?:have|access|browse|provide)|(?:could|can) you (?:please )?(?:provide|clarify)|please provide|api error|lo (?:siento|lamentamos)|como (?:un )?modelo de lenguaje|no (?:puedo|tengo acceso)|tut mir leid)\b/i
const announcement =
  /^[^\p{L}\p{N}]{0,9}(?:here(?:['’]s| is| are)|below (?:is|are)|aquí (?:tienes|te|va|está)|acá (?:te|va)|a continuación|te (?:lo |la )?(?:explico|dejo|respondo|cuento|doy)|vamos|voy a|aqui (?:está|estão|vai|vão)|segue|abaixo|vou |hier (?:ist|sind)|voici|아래는|다음은)/iu
/** A caveat, a step of the set-up or an offer, which says nothing about a result. */
const advice =
  /^[^\p{L}\p{N}]{0,9}(?:please|note|keep in mind|remember|make sure|feel free|save|copy|paste|open|replace|we['’]ll|si (?:quieres|querés|necesitas)|se (?:quiser|precisar|desejar)|원하(?:시)?면|필요하(?:시)?면)(?!\p{L})/iu
const praise =
  /^[^\p{L}\p{N}]{0,9}(?:i (?:really )?(?:love|like) (?:this|that|your|the)|(?:what an? |very |really )?(?:nice|great|good|awesome|amazing|fantastic|wonderful|lovely|beautiful) (?:work|job|start|timing|catch|project|concept|plan)|(?:this|that|your \w+) (?:is|looks|sounds) (?:really |very |an? )*(?:great|good|awesome|amazing|fantastic|wonderful|brilliant)|welcome back|me encanta|adorei|(?:정말 |아주 |매우 |너무 )?(?:멋[진집져]|훌륭[한합해]|완벽[합해]|정확[합해]|잘 ?하셨)|(?:非常|很)(?:好|棒)的|(?:いい|良い|素晴らしい)(?:質問|アイデア))/iu
/** A sentence about a fault or its repair says nothing about what was made. */
export const aboutFault =
  /\b(?:fix(?:es|ed)?|\w*errors?|exception|traceback|bugs?|(?:not|n['’]t) work\w*|corregid[oa]|corrigid[oa]|erros?|errores|não funciona|no funciona|fehler)\b|오류|에러|버그|고쳐|エラー|报错|错误/iu
/** A request for the code itself, or a note on where to put it. */
export const aboutCode =
  /\b(?:(?:full|whole|entire|complete|updated) (?:\w+ )?(?:code|file|script)|(?:give|show|send) me the code|(?:following|below) code|código (?:completo|inteiro))\b|전체 ?코드|코드 ?전체|통째|복붙|덮어[쓰써]|붙여 ?넣|完整的?代码|コード全体/iu
const sentenceEnd = /(?<=[.!?]\*{0,2}\s)(?=\s*[^\p{Ll}\s])|(?<=[。！？\n])/u
const introduces = (text: string): boolean => /[:：][*\s]*$/.test(text.slice(-20))

/** A unit's text with its source links masked, because a card has no room for them. */
export const cardText = (unit: PostUnit): string => maskSourceLinks(quotableText(unit))

const isQuestion = (sentence: string): boolean => /[?？؟][*)\s]*$/.test(sentence.slice(-20))

/** Whether an answer mostly asks the user for more, as before a piece of research. */
function asksBack(text: string): boolean {
  if (text.length > 3 * USUAL_ANSWER) return false
  return text.split(sentenceEnd).filter(isQuestion).join('').length > text.length / 3
}

const saysNothing = (sentence: string): boolean =>
  substanceOf(sentence) < 2 ||
  (courtesy.test(sentence) && (sentence.length < 50 || /\b(?:I|you|te)\b/.test(sentence))) ||
  isQuestion(sentence) ||
  [flattery, praise, excuse, announcement, intention, aside].some((pattern) => pattern.test(sentence))

/** Where a unit at the start of an answer begins to say something. Undefined if all of it only leads in. */
function substanceStart(unit: PostUnit): number | undefined {
  const [{ kind }, text] = [unit, cardText(unit)]
  if (kind === 'heading') return substanceOf(text.slice(0, opening.characters)) < 3 ? undefined : 0
  if (kind !== 'prose') return 0
  if (introduces(text) && text.length > LONG_INTRODUCTION && text.length <= opening.characters) return undefined
  let at = 0
  for (const sentence of text.slice(0, opening.characters).split(sentenceEnd)) {
    if (!saysNothing(sentence.trim()) && !(at > 0 && introduces(sentence) && !text.slice(at + sentence.length).trim())) return at
    at += sentence.length
  }
  return text.length > opening.characters ? 0 : undefined
}

const costOf = (text: string): number => unmasked(text).length + characters.line * (text.split('\n').length - 1)

/** The start of one message without its lead-in. `indexes` are those of its units. */
export function passageOf(units: readonly PostUnit[], indexes: readonly number[]): HighlightRange | undefined {
  const parts = indexes.flatMap((index) => {
    const unit = units[index]
    return unit && unit.kind !== 'image' && /[\p{L}\p{N}]/u.test(cardText(unit)) ? { index, unit } : []
  })
  const starts = parts.slice(0, opening.units).map(({ unit }) => substanceStart(unit))
  const first = Math.max(
    0,
    starts.findIndex((start) => start !== undefined),
  )
  const from = { unit: parts[first]?.index ?? 0, start: starts[first] ?? 0 }
  let range: HighlightRange | undefined
  let used = 0
  let isComplete = false
  for (const { index, unit } of parts.slice(first)) {
    const start = index === from.unit ? from.start : 0
    const rest = cardText(unit).slice(start).trimEnd()
    const text = unit.kind === 'table' ? rest : rest.slice(0, breakVisible(rest, 2 * characters.most))
    const room = Math.floor((Math.max(characters.least, characters.most - used) * unmasked(text).length) / costOf(text))
    const length = unit.kind === 'math' ? text.length : unit.kind === 'table' ? tableEnd(text) : breakVisible(text, room)
    // A passage does not end on a heading, or on the words that introduce a list.
    const isOpen = unit.kind === 'heading' || introduces(text)
    if (!isComplete || !isOpen) range = { ...from, lastUnit: index, end: start + length }
    isComplete ||= !isOpen
    used += costOf(text) + characters.line
    if (used >= (isOpen ? characters.most : characters.enough) || length < text.length) break
  }
  return range
}

/**
 * The assistant's remark about a result. It ends before text that is only a lead-in, advice, an offer or about a fault. Undefined
 * if there is no other text.
 */
export function remarkOf(units: readonly PostUnit[], indexes: readonly number[]): HighlightRange | undefined {
  const isEmpty = (sentence: string): boolean =>
    saysNothing(sentence.trim()) || [advice, aboutFault, aboutCode].some((pattern) => pattern.test(sentence))
  const sentencesOf = (unit: PostUnit): string[] =>
    cardText(unit)
      .slice(0, 2 * characters.most)
      .split(sentenceEnd)
  const isTelling = (index: number): boolean => {
    const unit = units[index]
    // Skips a last unit that only introduces the code.
    if (unit && index === indexes.at(-1) && introduces(unit.text) && sentencesOf(unit).filter((one) => !isEmpty(one)).length <= 1)
      return false
    if (unit?.kind === 'list')
      return !/^\s*[-*] \[[ x]\]/.test(unit.text) && !advice.test(unit.text.replace(/^\s*\d+/, '')) && !aboutCode.test(unit.text)
    return unit?.kind === 'table' || (unit?.kind === 'prose' && !sentencesOf(unit).every(isEmpty))
  }
  const near = indexes.slice(0, opening.units)
  const from = near.some(isTelling) ? indexes.slice(near.findIndex(isTelling)) : []
  const range = passageOf(units, from.slice(0, [...from.map(isTelling), false].indexOf(false)))
  const first = range && units[range.unit]
  if (range && first?.kind === 'prose') {
    const sentences = sentencesOf(first)
    const skipped = sentences
      .slice(
        0,
        sentences.findIndex((sentence) => !isEmpty(sentence)),
      )
      .join('').length
    if (range.lastUnit > range.unit || skipped < range.end) range.start = Math.max(range.start, skipped)
  }
  const last = range && units[range.lastUnit]
  if (last?.kind !== 'prose' || !range) return range
  const sentences = sentencesOf(last)
  const told = sentences.slice(0, sentences.findLastIndex((sentence) => !isEmpty(sentence)) + 1)
  return { ...range, end: Math.min(range.end, told.join('').trimEnd().length) }
}

interface Answer {
  indexes: number[]
  /** It declines, or only asks back. */
  isEvasive: boolean
  length: number
  /** The assistant's messages in its turn. An agent remarks on its steps, so this tells how much it did. */
  work: number
  isLast: boolean
}

function answersIn(units: readonly PostUnit[]): Answer[] {
  const turns: number[][][] = [[]]
  for (const indexes of saidMessages(units))
    if (units[indexes[0] ?? 0]?.role === 'user') turns.push([])
    else turns.at(-1)?.push(indexes)
  return turns.flatMap((turn) =>
    turn.map((indexes, at) => {
      const text = indexes.map((index) => units[index]?.text).join('')
      const isEvasive = excuse.test(text.slice(0, 200)) || asksBack(text)
      return { indexes, isEvasive, length: text.trim().length, work: at + 1, isLast: at === turn.length - 1 }
    }),
  )
}

/** A passage of each turn's last answer, for the author to choose from. */
export const answerRanges = (units: readonly PostUnit[]): HighlightRange[] =>
  answersIn(units).flatMap(({ indexes, isLast }) => (isLast && passageOf(units, indexes)) || [])

/** The report that ends the most work. A remark between steps counts for little. */
function outcomeOf(answers: readonly Answer[]): Answer | undefined {
  const weight = ({ work, length, isLast }: Answer): number =>
    Math.sqrt(work) * Math.min(length, USUAL_ANSWER) ** 2 * (isLast ? 1 : 0.3)
  return answers.toSorted((a, b) => weight(b) - weight(a))[0]
}

/** The first answer of at least usual length. */
function firstFullAnswer(answers: readonly Answer[]): Answer | undefined {
  const median = answers.map(({ length }) => length).sort((a, b) => a - b)[answers.length >> 1] ?? 0
  return answers.find(({ length }) => length >= Math.min(median, USUAL_ANSWER))
}

/** A verdict is stressed, has a figure, or says no. */
const verdict = /\*\*|\d|^no\b/i

/** In a chat, the paragraphs before an answer's first list or section mostly restate the question, unless they open with a verdict. */
function withoutPreamble(units: readonly PostUnit[], indexes: readonly number[]): readonly number[] {
  const start = indexes.slice(0, opening.units).map((index) => units[index])
  const body = start.findIndex((unit) => unit?.kind !== 'prose')
  const isListed = ['list', 'heading', 'table'].includes(start[body]?.kind ?? '')
  if (!isListed || verdict.test(start[0]?.text.slice(0, LONG_INTRODUCTION) ?? '')) return indexes
  // A short label says what the list is of.
  const label = start[body - 1]?.text ?? ''
  const isLabel = introduces(label) || /^\*\*[^*]+\*\*\s*$/.test(label)
  return indexes.slice(body > 1 && label.length < LONG_INTRODUCTION / 2 && isLabel ? body - 1 : body)
}

export function defaultRange({
  units,
  stepsNotShared,
}: Pick<PostContent, 'units' | 'stepsNotShared'>): HighlightRange | undefined {
  const outcome = units.flatMap(({ name }, index) => (name === summaryNames.outcome ? index : []))
  if (outcome.length > 0) return passageOf(units, outcome)
  const all = answersIn(units).filter(({ length }) => length > 0)
  const willing = all.filter(({ isEvasive }) => !isEvasive)
  const isSession = stepsNotShared || units.some(({ kind }) => kind === 'tool-call')
  const answer = (isSession ? outcomeOf : firstFullAnswer)(willing.length > 0 ? willing : all)
  const indexes = answer?.indexes ?? []
  return passageOf(units, isSession ? indexes : withoutPreamble(units, indexes)) ?? passageOf(units, saidMessages(units)[0] ?? [])
}
