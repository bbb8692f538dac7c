/** Picks the prose that the user wrote or attached, without code, and tells whether it is English. */
import type { Field } from './field.ts'
import { isJson } from './is-json.ts'

const PASSAGE_CHARACTERS = 1500
const fence = /^ {0,3}(`{3,}|~{3,}) *([\w+#-]*)[^`]*$/
/** People also put a letter between fences, to set it apart from their question. */
const proseLanguage = /^(?:te?xt|plain(?:text)?|md|markdown|e?mail)?$/i
const codeLine =
  /^\s{0,80}(?:[})\]]+[;,]?\s*$|(?:const|let|var) \w+ ?[=:]|(?:def|function|func|fn|class) \w+ ?[(:{]|import [\w{*].*['";]|import [\w.]+$|from \S+ import |#include|\$ \w|at \S+ ?\(.*:\d|[\w.[\]]+ [+:]?= \S|[\w.]+\(.*\)$|SELECT .* FROM )|\{\s?$/
const statementEnd = /[)\]"'];\s?$/
/** A clause of a contract or a list of recipients also ends like a statement, but has no call, index or assignment. */
const statementSign = /\w[([](?!s\))|=|^\s*(?:return|echo|export|throw|yield|\}) /
const notProse = /`[^`\n]{1,80}`|\b(?:https?:\/\/|data:\w+\/)\S+|(?<![!-~])[!-~]{80,}/g

export const isCodeLine = (line: string): boolean =>
  line.length < 300 && (codeLine.test(line) || (statementEnd.test(line) && statementSign.test(line)))

function withoutCode(message: string): string {
  let open: { marks: string; isCode: boolean } | undefined
  const lines = message.split('\n').filter((line) => {
    const [, marks, language = ''] = (line.length < 200 && fence.exec(line)) || []
    if (!marks) return !open?.isCode && line.trim() !== '' && !isCodeLine(line)
    if (!open) open = { marks, isCode: !proseLanguage.test(language) }
    else if (marks.startsWith(open.marks)) open = undefined
    return false
  })
  return lines.join('\n').replaceAll(notProse, '…')
}

function* split(text: string): Iterable<string> {
  for (let start = 0; start < text.length;) {
    const next = text.slice(start, start + PASSAGE_CHARACTERS)
    const breaks = next.length < PASSAGE_CHARACTERS ? [] : ['\n', '. ', ' '].map((mark) => next.lastIndexOf(mark) + 1)
    const length = breaks.find((at) => at > PASSAGE_CHARACTERS / 2) ?? next.length
    if (/\p{L}{2}/u.test(next)) yield next.slice(0, length)
    start += length
  }
}

/** A passage is at most 1,500 characters of one message, so later messages never change it. */
export function* passagesOf(fields: readonly Field[]): Iterable<string> {
  const messages: string[][] = []
  for (const { text, continues, voice = 'user', isCode } of fields) {
    if (!continues || messages.length === 0) messages.push([])
    if (voice === 'user' && !isCode && !isJson(text)) messages.at(-1)?.push(text)
  }
  for (const texts of messages) yield* split(withoutCode(texts.join('\n')))
}

const wordsIn = (list: string): RegExp => new RegExp(`(?<![^\\s¿])(?:${list.trim().split(/\s+/).join('|')})(?![^\\s,.?])`, 'gi')
const englishWords = wordsIn(
  'the and of that this with you your my it are have has from be please what how she his can about would',
)
/** Frequent words of other languages in the Latin script, without those that are English or common in names. */
const otherWords = wordsIn(`
  und ich nicht ist das die ein eine einen mit für auf dem sich von zu mein meine bitte wie sie wir auch
  que el los las una por para es y mi se su como está en un les des est et je une pour pas vous dans avec mon sur à
  pero más cómo qué quiero sobre che il è sono anche più perché questo questa gli não uma com em meu het een ik niet voor och att är jag og ikke jeg på nie się jest że na bir ve için yang untuk`)
const otherScripts = /[\u0370-\u1dff]+|[\u3040-\ud7af]{1,3}/g

/** A text without frequent words of any language, such as a list of names, counts as English. So does one that is partly English. */
export function languagesOf(passage: string): { isEnglish: boolean; hasOther: boolean } {
  const count = (pattern: RegExp): number => passage.match(pattern)?.length ?? 0
  // About a quarter of a text's words are frequent ones.
  const other = count(otherWords) + count(otherScripts) / 4
  if (other <= 1) return { isEnglish: /[a-z]{2}/i.test(passage), hasOther: !/[a-z]{2}/i.test(passage) }
  const english = count(englishWords)
  return { isEnglish: english >= other / 2, hasOther: other > english / 2 }
}
