/** Finds passwords that no name is attached to, by their shape and by what the rest of their line is about. */
import { passwordWords } from './labelled.ts'
import { before, matchSpans, type Span } from './spans.ts'
import { isPasswordLike, isPlaceholder, isRandom } from './values.ts'

/** A whole word or string with a letter and a digit, and without the punctuation of code, paths and URLs. */
const candidate =
  /(?<![^\s\0"'`「“«,:>\u3040-\u9fff])(?=[\w!@#$%^&*+-]{0,40}\d)(?=\d{0,8}[A-Za-z])[\w!@#$%^&*+-]{7,40}(?=[.,]?(?:[\s\0"'`」”»)\\\u3000-\u9fff\uff0c]|<\/|$))/g
/** Versions, cells of a spreadsheet, issues, arithmetic, variables, formats, and a user at a host. */
const somethingElse =
  /@v?\d\d?$|![$A-Z]+\d+$|#\d{1,5}$|^\w+(?:[*^+&]\w{1,2}){1,2}$|\$[A-Z_]{3}|%\d*[a-z]\b|^[\w-]{3,}@[A-Za-z][\w-]*$|\*\*|^(?:iso|utf|cp|windows)-|-(?:sha(?:256|512)|base64)$/

const topic = new RegExp(
  String.raw`${passwordWords}|\buser \S+ pass\b|credential|\bcreds\b|zugangsdaten|\/user:|(?:log|sign)[ _-]?in\b|\baccount:|sudo -S|secrets? (?:create|put|set|add)`,
  'i',
)
/** Functions that take a password as their last string. */
const takesPassword =
  /(?:crypt|hash::)[\w:]{0,20}\([^()]*$|[.>]auth\(.$|(?:auth|superuser|(?:create|add)_?user|connect|sequelize|bind|imap|smtp|ftp)\w{0,20}\([^()]*,[^()]*$/i
const lastString = /^["'`] ?(?:\)|\||, ?[{\d]|[\r\n\0]|$)/
/** The word before makes it the name of something. */
const naming =
  /(?:\b(?:for|(?<!salasana\w{0,2} )on|of|in|at|from|since|as|or|(?<=\d )and|user(?:name)?|host|server|database|db|version|account|role|ticket|branch|error|code|login)|\s--?[\w-]+|\w["']? ?[:=]|(?:create|put|set|add)) ?["'`]?$/i

/** The last form is how bundlers number functions of one name. */
const exclamationOrMethod =
  /^[A-Za-z]+\d{1,2}!$|^(?:[A-Z][a-z]+\d{0,2})+#[a-z_][a-z_-]*(?:[A-Z][a-z]+)*\d{0,2}$|^[a-z]+(?:[A-Z][a-z]+)+\$\d$/

/** Both cases, a digit and a symbol, as password rules demand. Outside quotes, most symbols are operators. */
function isMixed(found: string, isString: boolean): boolean {
  if (!/[!@#$^&*]/.test(found)) return false
  const symbol = isString || isRandom(found) ? /[!@#$^&*]/ : /[!@#$]|\*$/
  if (!isString && exclamationOrMethod.test(found)) return false
  return found.length >= 8 && /[A-Z]/.test(found) && /[a-z]/.test(found) && symbol.test(found)
}

function isPassword(text: string, found: string, start: number): boolean {
  const end = start + found.length
  const isOpened = /["'`]/.test(text[start - 1] ?? '')
  const isString = isOpened && (text[start - 1] === text[end] || /[\r\n\\]/.test(text[end] ?? ''))
  if (isMixed(found, isString) && isString === isOpened) return true
  const earlier = before(text, start, 80)
  const lead = earlier.slice(Math.max(earlier.lastIndexOf('\n'), earlier.lastIndexOf('\0')) + 1)
  const rest = /^[^\n\0]*/.exec(text.slice(end, end + 60))?.[0] ?? ''
  if (/I[dD]\(["'`]$/.test(lead)) return false
  if (isString && /\(|\b(?:echo|printf)\b|<<< /.test(lead) && !/\w ?[:=] ?["'`]$/.test(lead) && lastString.test(rest))
    return (topic.test(lead + rest) || takesPassword.test(lead)) && isPasswordLike(found)
  if (/^ ?[=({|]/.test(rest)) return false
  // A commit or a ticket, and then its subject.
  if (!topic.test(lead) && /^ +"?(?:[A-Z][a-z]+|[\w/-]+:) /.test(rest) && /^(?:[\da-f]+|[A-Za-z]+-\d+)$/.test(found)) return false
  const sentence = `${lead.split(/[.!?;] /).at(-1)} ${rest.split(/[.!?;] /)[0]}`
  // A colon after a whole phrase, unlike one after a name, introduces what the sentence is about.
  const isIntroduced = (/^(?:\S+ ){3,}\S*: $/.test(lead) && rest === '') || /creds[ =]\w+:$/.test(lead)
  return (
    !/[=({|]/.test(sentence) &&
    topic.test(sentence) &&
    (isIntroduced || !naming.test(lead)) &&
    /[a-z]-?\d{2,}$|[!@#$%^&*+]/.test(found) &&
    isPasswordLike(found)
  )
}

/** Part of every candidate. Prose has none, and this is much quicker to search for. */
const joinedDigit = /\d[A-Za-z]|[A-Za-z_!@#$%^&*+-]\d/

export const findPasswords = (text: string): Span[] =>
  !joinedDigit.test(text)
    ? []
    : matchSpans(
        text,
        candidate,
        'secret',
        (found, start) => isPassword(text, found, start) && !somethingElse.test(found) && !isPlaceholder(found),
      )
