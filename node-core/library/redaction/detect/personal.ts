/** Finds personal details: user and author names, bank and identity numbers, public addresses and private model names. */
import { isIPv6 } from 'node:net'
import { commonWords } from './phrases.ts'
import { anyOf, before, matchSpans, occurrences, type Span } from './spans.ts'

const slash = String.raw`(?:\\{0,4}/|\\{1,8})`
const userName = String.raw`[\p{L}\d_](?:[\p{L}\d_.'@~-]{0,62}[\p{L}\d_])?`
const capitalized = String.raw`\p{Lu}[\p{Ll}'-]{1,30}`
const windowsHome = `(?:(?:/mnt|/cygdrive)?/[a-zA-Z]:?|[A-Za-z]:)${slash}(?:[Uu]sers|USERS|Documents and Settings)`
const unixHome = `(?:/var|/usr|/export|/System/Volumes/Data)?${slash}(?:home|Users)`
/** After a word, `/home` is a folder of a project or site, unless the word is an escape, a flag or a side of a diff. */
const pathStart = String.raw`(?=[/\\]|[A-Za-z]:)(?<=^|[^\w.\\\])}-]|\\[nrt]|\s-[A-Za-z]|\s[ab]|\[[\d;]{0,20}m|[\s"]-|\.\.\.|wsl[$.+]\S{1,40}|remote\+\S{1,60})`
const home = new RegExp(
  String.raw`${pathStart}(?:${windowsHome}${slash}(${userName}(?: ${userName}){1,2}(?=[\\/])|${capitalized}(?: ${capitalized}){1,2}(?=["'>)\r\n\0]|$))|(?:${windowsHome}|${unixHome})${slash}(${userName}))`,
  'gu',
)
/** Claude Code and Cursor name a project's folder after its path. Linux mounts drives under the user's name. */
const namedFolder = /(?:[/\\\s"'`](?:[A-Z]-)?-(?:Users|home)-|projects\/(?:Users|home)-|\/run\/media\/)([\p{L}\d_]{2,40})/dgu
const sharedAccount = new RegExp(
  `^${anyOf(String.raw`user username user_?name your[\w-]* you me name example foo shared public default all\sUsers runner runneradmin
    root node ubuntu vscode linuxbrew ec2-user vagrant jovyan app appuser git www \d+ \w+\.(?:html?|php|[jt]sx?|vue|css)`)}$`,
  'i',
)
const isWordAt = (text: string, { start, end }: Span): boolean =>
  !/[\p{L}\d]/u.test((text[start - 2] === '\\' ? '' : (text[start - 1] ?? '')) + (text[end] ?? ''))

/** A shell's prompt, the owner in a long listing, and the output of `id` and `whoami`. */
const loginPlaces = [
  /@(?<=(?:^|[\s\0"[(`─])([a-z_][\w.-]{1,31})@)[\w.-]{1,63}(?::[~/][^\s$#]{0,200} ?[$#]|:[\w.-]{1,60} \w{1,32}\$| [^\s\]]{1,100}\][$#]| [^\s%]{1,100} % | MINGW\d\d | ~[^\s>]{0,100}>)/dg,
  /[r-][w-][xsStT-][r-][w-][xsStT-][r-][w-][xtT-][@+.]? {1,9}\d{1,5} {1,9}([a-z_][\w.-]{1,31}) {1,20}[\w.-]{1,32} {1,20}\d/dg,
  /\buid=\d{3,10}\(([a-z_][\w.-]{1,31})\)|\bwhoami\r?\n(?:[\w-]{1,30}\\)?([a-z_][\w.-]{1,31})(?=[\r\n\0]|$)|\b(?:LOGNAME|SUDO_USER)=([a-z_][\w.-]{1,31})/dg,
]
const serviceAccount =
  /^(?:admin|postgres|mysql|redis|nginx|www-data|nobody|daemon|deploy|docker|jenkins|pi|kali|dev|test|staff|_\w+)$/

/** Takes text from `decodePaths`, because `C:\Users\nina` holds no line break. `login` is the user's own. */
export function findHomes(text: string, login: string | undefined): Span[] {
  const isPerson = (name: string): boolean => !sharedAccount.test(name) && !serviceAccount.test(name)
  const mayHaveHome = /home|users|settings|media/i.test(text)
  const spans = [
    ...(mayHaveHome ? matchSpans(text, namedFolder, 'user', (name) => !sharedAccount.test(name)) : []),
    ...loginPlaces.flatMap((pattern) => matchSpans(text, pattern, 'user', isPerson)),
  ]
  const names = new Set(spans.map(({ start, end }) => text.slice(start, end)))
  const seen = new Set(names)
  if (login && isPerson(login)) names.add(login)
  for (const { 0: path, 1: spaced, 2: plain, index } of mayHaveHome ? text.matchAll(home) : []) {
    const name = spaced ?? plain ?? ''
    if (
      sharedAccount.test(name) ||
      /(?:GET|POST|href=|to=|(?:route|navigate|push|redirect)\(|\.get\() ?["']?$/.test(before(text, index, 12))
    )
      continue
    spans.push({ kind: 'home', start: index, end: index + path.length, identity: name.toLowerCase() })
    names.add(name)
    seen.add(name)
  }
  // The name recurs in prompts, listings and other paths. One that is also a word counts only in such places.
  const repeats = occurrences(text, names, 'user').filter((span) => {
    const name = text.slice(span.start, span.end)
    const isWord =
      /^[a-z]+$/i.test(name) &&
      (name.length < 5 ||
        !seen.has(name) ||
        commonWords.has(name.toLowerCase()) ||
        /^(?:admin|developer|deploy|build|guest)/i.test(name))
    const isPlace = (): boolean =>
      text[span.end] === '@' ||
      /(?:(?:home|Users)[\\/-]+|USER(?:NAME)?=|~|[rwx-]{9}\S? +\d+ +(?:\S+ +)?|uid=\d+\()$/.test(before(text, span.start, 50))
    return isWordAt(text, span) && (!isWord || isPlace())
  })
  return [...spans, ...repeats]
}

const fullName = String.raw`[\p{L}][\p{L}\p{M}\d'’._-]{0,40}(?: [\p{L}][\p{L}\p{M}'’.-]{0,40}){0,4}`
const authors = [
  String.raw`(?:\b(?:Author|Commit|Committer|Tagger|From|[A-Z][A-Za-z-]{2,20}-[Bb]y):[ \t]{1,9}|\b(?:author|committer) (?=[^\n<]{1,80}<\S{1,100}> \d)|--author[= ]["']|"author": "|\bauthors = \[")(${fullName}) <`,
  String.raw`(?:\bgit config (?:--\w{1,10} )?user\.name |\bGIT_(?:AUTHOR|COMMITTER)_NAME=|\buser\.name=|--author=)["']?(${fullName})`,
  String.raw`(?:\bGit user: |\bcommit [\da-f]{7,64}[^\n]{0,200}(?:\nMerge: [^\n]{1,100})?\nAuthor: {1,9})(${fullName})(?=[\r\n\0"]|$)`,
  String.raw`<(?<=(\p{Lu}[\p{L}\p{M}'’.-]{1,40}(?: (?:(?:van|von|der?|da|di) )?\p{Lu}[\p{L}\p{M}'’.-]{0,40}){1,2}) <)[\w.+-]{1,64}@`,
  String.raw`\b(?:author|committer)s?["']?(?::| =) ?\[?\s{0,20}\{\s{0,20}["']?name["']?(?::| =) ?["'](\p{Lu}[^"\n]{1,60})["'],\s{0,20}["']?email\b`,
  String.raw`\b[\da-f]{7,40}(?: - | \| |[|\t])(${fullName})(?:,| \|)? ?[|\t(]?\d{1,2} (?:second|minute|hour|day|week|month|year)s? ago`,
  String.raw`\[user\](?:\s{1,20}\w{1,20} ?= ?\S{1,100}){0,3}?\s{1,20}name ?= ?"?(${fullName})`,
  String.raw`\b[\da-f]{7,40} (?:\S{1,200} +)?\((${fullName}) {1,40}\d{4}-\d\d-\d\d `,
].map((source) => new RegExp(source, 'dgu'))

/** Scripts' headers and sample data are written like this too, so these names are only guesses. */
const doubtfulAuthors = [
  String.raw`(?:(?<![^\n\0])[ \t#*/;'"-]{0,8}(?:[Aa]uth?ore?|Auteur):|@author|__author__ =)[ \t]{1,9}["']?(${fullName})(?=["']?(?:[\r\n\0]|$| [(-]))`,
  String.raw`\bname["']?(?::| =) ?["'](\p{Lu}[^"'\n]{1,60})["'],\s{0,20}["']?email\b`,
].map((source) => new RegExp(source, 'dgu'))

export function findAuthors(text: string): Span[] {
  const isPerson = (name: string): boolean =>
    !/^(?:Claude|Codex|Copilot|Cursor|GitHub|Your|Name|Test|Example|J(?:ohn|ane) Doe|me$)\b|bot$/i.test(name)
  // The patterns that start with a commit's hash are slow, and most texts have none.
  const hasHash = /\d[\da-f]{0,39}[ |\t](?<=[\da-f]{7}.)|[a-f]{7}/.test(text)
  const find = (pattern: RegExp): Span[] => matchSpans(text, pattern, 'name', isPerson)
  return [
    ...authors.filter(({ source }) => hasHash || !source.startsWith('\\b[\\da-f]')).flatMap(find),
    ...doubtfulAuthors.flatMap(find).map((span) => ({ ...span, isGuess: true })),
  ]
}

const compact = (text: string): string => text.replaceAll(/[ -]/g, '').toUpperCase()

function isIban(written: string): boolean {
  const iban = compact(written)
  let rest = 0
  for (const character of iban.slice(4) + iban.slice(0, 4)) {
    const value = Number.parseInt(character, 36)
    rest = (rest * (value > 9 ? 100 : 10) + value) % 97
  }
  return iban.length >= 15 && rest === 1
}

const accountShape = /^[A-Z]{2}\d\d[A-Z]{0,4}\d{8,}(?:[A-Z]\d+)?$/

function findIbans(text: string): Span[] {
  return matchSpans(text, /\b[A-Z]{2}\d\d(?:[ -]?[A-Z\d]{4}){2,7}(?:[ -]?[A-Z\d]{1,3})?\b/gi, 'iban').flatMap((span) => {
    // The last groups may be the next words, such as "BIC".
    const groups = text.slice(span.start, span.end).split(' ')
    // One hexadecimal id in 97 has a valid checksum, so lower case also needs the shape of an account.
    const iban = groups
      .map((_, dropped) => groups.slice(0, groups.length - dropped).join(' '))
      .find((one) => isIban(one) && (one === one.toUpperCase() || accountShape.test(compact(one))))
    return iban ? { ...span, end: span.start + iban.length, identity: compact(iban) } : []
  })
}

/** The numbers that payment providers publish for tests: a repeated group, mostly zeros, or one of a few others. */
const testCard =
  /^(\d\d)\1{6}|1{10}|0{7}|^5{8}|^(?:378282246310005|371449635398431|378734493671000|4012888888881881|5105105105105100|5200828282828210|2223003122003222|6011000990139424|3530111333300000|3566002020360505|30569309025904|38520000023237)$/

function isCard(written: string): boolean {
  const digits = compact(written)
  if (testCard.test(digits)) return false
  if (!/^(?:(?:4\d|5[1-5]|2[2-7]|35|6[0245])\d{14}|4\d{12}|(?:4\d|5[06-8]|35|6\d)\d{17}|3[47]\d{13}|3[068]\d{12})$/.test(digits))
    return false
  const sum = [...digits].reverse().reduce((total, digit, at) => total + Number(at % 2 ? '0246813579'[Number(digit)] : digit), 0)
  return sum % 10 === 0
}
const card = /(?<![\w.-])(?:\d{14,16}|\d{4}([ -])(?:\d{4}\1\d{4}\1\d{4}|\d{6}\1\d{4,5}))(?![\w-]|\.\d)/g
/** Cards of 13 and 19 digits. Bar codes and database ids have these lengths too. */
const rareCard =
  /(?<![\w./=-])(?:\d{13}|\d{19}|\d{4}([ -])(?:\d{4}\1\d{4}\1(?:\d{4}\1\d{3}|\d)|\d{4}\1\d{5}|\d{3}\1\d{3}\1\d{3}))(?![\w-]|\.\d)/g
const otherNumber =
  /(?:\b|_)(?:id|ean|gtin|isbn|bar ?code|seed|hash|order|tracking|timestamp)s?(?:-13| number| is)*\W{0,4}$|[=[] ?$/i

/** Whether a number is in a row of numbers. One in ten of those has a valid checksum by chance. */
const isInSeries = (text: string, found: string, start: number): boolean =>
  /\d{6}, ?\d{6,}, ?$/.test(before(text, start, 50)) &&
  /^, ?\d{6}/.test(text.slice(start + found.length, start + found.length + 8)) &&
  !/card/i.test(before(text, start, 100))

const findCards = (text: string): Span[] =>
  [
    ...matchSpans(text, card, 'card', isCard),
    ...matchSpans(
      text,
      rareCard,
      'card',
      (found, start) => isCard(found) && !otherNumber.test(before(text, start, 30)) && !isInSeries(text, found, start),
    ),
  ].map((span) => ({ ...span, identity: compact(text.slice(span.start, span.end)) }))

const idLabel = anyOf(String.raw`
  ssn social.security national.(?:insurance|id(?:entity)?) nino ni(?=.n) nhs passport tax.(?:id|file) tfn itin ein sin(?=:|.n) driver.?s?.licen[cs]e
  id.card steuer-?(?:id|nummer|identifikationsnummer) personalausweis\w* sozialversicherungsnummer reisepass\w* dni nie nif curp rut cpf
  codice.fiscale bsn pesel personnummer fødselsnummer cpr ahv aadhaa?r pan(?=:|.n|.card) nric sécurité.sociale nir kimlik medicare`)
const idNumber = new RegExp(
  String.raw`(?:(?<![a-z])${idLabel}(?![a-z])|снилс|паспорт|инн|身份证号?码?|マイナンバー|주민등록번호)(?:[ _-]?(?:number|nummer|nr|no|num|card|id)\b\.?)?[\s"'\x60*|:=#：はは是)]{0,8}(?:(?:is|ist|es|est|é|è|lautet|är):? )?([A-Z]{0,6} ?\d[A-Z\d]{0,17}(?:[ .-]\d[A-Z\d]{0,9}){0,6}(?:[ -][A-D]\b|-[A-Z]\b)?)`,
  'dgi',
)

const ipv4 = /(?<![\w.])\d{1,3}\.\d{1,3}\.\d{1,3}\.\d{1,3}(?!\w|\.\d|-[a-z])/g
/** Providers name a machine after its address. */
const ipInHost = /\b(?:ec2|ip|host|static|vps|cpe|pool|c)-(\d{1,3}(?:-\d{1,3}){3})\.[a-z]/dg
const ipv6 = /(?<![\w:])[23][\da-f]{3}(?::[\da-f]{0,4}){2,7}(?![\w:])/gi
/** Private, shared, loopback, link-local and multicast ranges, network addresses, and public resolvers. */
const notPublic =
  /^(?:0|10|127|169\.254|192\.168|172\.(?:1[6-9]|2\d|3[01])|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7])|22[4-9]|2[3-5]\d)\.|\.0$|^\d\.\d\.\d\.\d$|^208\.67\.22/
const versionLead =
  /(?:\b(?!ip4\/)[A-Z][A-Za-z]+\/|(?:version|release|build|firmware|kernel|chrome|edge|firefox|section|oid|\bv|rv)\W{0,4}(?:is |to )?|[=~<>]=|[a-z]-|[a-z]:[a-z][\w-]+:)$|[Vv]ersion\W{0,4}$/
const isPublicIpv4 = (text: string, found: string, start: number): boolean => {
  if (notPublic.test(found) || found.split('.').some((part) => Number(part) > 255 || /^0\d/.test(part))) return false
  const lead = before(text, start, 20)
  return !versionLead.test(lead) && !/\b(?:version|release|build|firmware|driver|chrome|edge|section)\W{1,3}$/i.test(lead)
}

/** Fine-tuned and privately deployed models are named after their owner and project. */
const privateModel =
  /\bft:[\w.-]{1,60}:([\w:.-]{0,200}\w)|\b(?:ada|babbage|curie|davinci):ft-([\w:-]{1,200})|\btunedModels\/([\w-]{1,100})|\baccounts\/(?!fireworks)([\w-]{1,60}\/(?:models|deployedModels)\/[\w.-]{1,100})|\barn:aws:bedrock:[\w-]{1,30}:(\d{12}:[\w/.:-]{1,200})|\bprojects\/([\w-]{1,60})\/locations\/[\w-]{1,30}\/(?:endpoints|models|publishers)/dg

export const findNumbers = (text: string): Span[] => [
  ...matchSpans(
    text,
    idNumber,
    'id',
    (found) =>
      found.replaceAll(/\D/g, '').length >= (/^[A-Z]{5}\d/.test(found) ? 4 : 6) && !/^ ?\d{4}-\d\d-\d\d$|^[0X -]+$/.test(found),
  ).map((span) => ({ ...span, start: span.start + Number(text[span.start] === ' ') })),
  ...findIbans(text),
  ...findCards(text),
  ...matchSpans(text, ipv4, 'ip', (found, start) => isPublicIpv4(text, found, start)),
  ...matchSpans(text, ipInHost, 'ip', (found) => isPublicIpv4('', found.replaceAll('-', '.'), 0)),
  ...matchSpans(text, ipv6, 'ip', (found) => isIPv6(found) && !/^2001:db8:|::$/i.test(found)),
  ...matchSpans(text, privateModel, 'model'),
]
