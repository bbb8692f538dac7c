/** Tells a program's output and code from prose, by shape and so in any language. Their capitalized words are not people. */
import type { Range } from '../detect/decode.ts'
import { before, matchesOf } from '../detect/spans.ts'
import { isCodeLine } from '../prose.ts'
import { fold, type Lexicon } from './lexicon.ts'
import { followsLabel, followsTitle, isIntroduced } from './name-contexts.ts'
import { isUpper } from './name-forms.ts'
import { couldBePerson } from './names-of-addresses.ts'

const LINE = 300
const machineLine = new RegExp(
  [
    // Tracebacks and log lines.
    /^\s*(?:Traceback \(|File ".*", line \d|Exception in |Caused by: |at [\w.$<>]+ ?\(|[\w.]*(?:Error|Exception|Warning): |(?:-+> )?\d{1,5} {4,}\S)/,
    /^\W{0,3}(?:\d[\d:.,/T -]{7,30}\W{0,3})?(?:DEBUG|INFO|WARN(?:ING)?|ERROR|FATAL)\b/,
    // A shell's prompt, and a line that is a path.
    /^\s*(?:(?:\(\S+\) )?(?:PS )?[A-Z]:\\|>>> |\S+@\S+:\S*[$#] |[~.]{0,2}\/\S+\/\S+\s*$)/,
    // A setting.
    /^\s*(?:- )?(?:name|title|id|[a-z]+[_-][a-z_-]+): \S/,
    // Columns that are padded with spaces or dots.
    /\S {3,}(?:\S.* {3,}\S|: )|(?:\. ){3}/,
  ]
    .map(({ source }) => source)
    .join('|'),
)
const isMachineLine = (line: string): boolean => machineLine.test(line) || isCodeLine(line)
/** Parts of machine output that can name a person: home folders, addresses, strings and comments. */
const notProgramWords = /(?:home|Users)[\\/]+[^\\/\n]+|\S+@\S+|(?<!File )(["'])(?:(?!\1).)*\1|(?:#|\/\/) .*/gi

/**
 * Returns a test of whether a guessed name is really a program's word: it is in machine output, or also occurs in the
 * conversation's machine output or code. A given name, or one that a label or a title introduces, is always a person.
 */
export function programWords(text: string, lexicon: Lexicon): (name: Range) => boolean {
  let words: Set<string> | undefined
  function wordsOfOutput(): Set<string> {
    const lines = matchesOf(text, /[^\n\0]+/g).flatMap(([line]) =>
      isMachineLine(line.slice(0, LINE)) ? line.slice(0, LINE) : [],
    )
    lines.push(...matchesOf(text, /```\w+|`[^`\n\0]{1,80}`/g).map(([code]) => code))
    return new Set(
      lines.flatMap(
        (line) =>
          line
            .replaceAll(notProgramWords, ' ')
            .match(/\p{L}{3,}/gu)
            ?.map(fold) ?? [],
      ),
    )
  }
  return ({ start, end }) => {
    const parts =
      text
        .slice(start, end)
        .match(/\p{L}+/gu)
        ?.map(fold) ?? []
    // A function's name.
    if (text[end] === '(' && !isUpper(text[start])) return true
    if (isUpper(text[start]) && parts.some((part) => lexicon.givenNames.has(part) && !lexicon.words.has(part))) return false
    if (
      isIntroduced(text, start) ||
      followsTitle(text, start) ||
      (parts.length > 1 && followsLabel(text, start) && couldBePerson(text.slice(start, end), lexicon))
    )
      return false
    const lead =
      before(text, start, LINE)
        .split(/[\n\0]/)
        .at(-1) ?? ''
    if (isMachineLine(lead + (text.slice(start, start + LINE).split(/[\n\0]/, 1)[0] ?? ''))) return true
    if (parts.some((part) => lexicon.givenNames.has(part) && !lexicon.words.has(part))) return false
    words ??= wordsOfOutput()
    return parts.every((part) => words?.has(part))
  }
}
