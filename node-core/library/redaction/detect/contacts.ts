/** Finds email addresses, mentions and phone numbers. */
import { type CountryCode, parsePhoneNumberFromString } from 'libphonenumber-js'
import topLevelDomains from 'tlds' with { type: 'json' }
import { mentionAddress } from '../mentions.ts'
import { before, matchSpans, type Span } from './spans.ts'

/** Scripts without word spaces are excluded, or the whole sentence around an address would match. */
const letter = String.raw`\p{sc=Latin}\p{sc=Cyrillic}\p{sc=Greek}`
/** Starts at the `@`, which is quick to search for, and looks back. */
const email = new RegExp(
  String.raw`@(?<=([${letter}\d][${letter}\d._%+'-]{0,63})@)(?:[${letter}\d-]{1,63}\.){1,8}([${letter}]{2,24})(?![A-Za-z(])(?!\d|_(?![\w-]{1,40}\.[a-z]{2,4}\b))`,
  'gu',
)
const domains = new Set([...topLevelDomains, ...'example test invalid local localdomain internal lan corp home'.split(' ')])
/** Git remotes, images such as `icon@2x.png`, systemd targets, and matrix products. */
const notEmail = /^git@|@\dx\.|\.target$|@(?:self|np|torch)\.|\.(?:data|dot|flat|real)$/

/** Placeholders in documentation, and senders that are programs. */
const nobodysEmail =
  /^(?:no-?reply|do-?not-?reply)@|^actions?@github\.com$|^(?:user\d?|username|you|your[\w.-]*|name|e?mail|test\d?|foo|bar|someone|example|admin|info|hello|support|me|j(?:ohn|ane)(?:[._]?doe)?|alice|bob)@(?:example|test|domain|yourdomain|company|email)\.(?:com|org|net)$/i

export function findEmails(text: string): Span[] {
  const spans: Span[] = []
  for (const { 0: rest, 1: name = '', 2: domain = '', index } of text.matchAll(email)) {
    const start = index - name.length
    const isUrlPassword = text[start - 1] === ':' && /:\/\/[^\s/]*$/.test(before(text, start, 110))
    // A file may be named after an address, as in `jo@example.org.pdf` and `jo@example.org_2024.csv`.
    const labels = rest.split('.')
    const extension = labels.length > 2 && !domains.has(domain.toLowerCase()) ? domain.length + 1 : 0
    const top = (extension ? labels.at(-2) : domain)?.toLowerCase() ?? ''
    const isAddress = domains.has(top) && (!extension || /^(?:com|org|net|edu|[a-z]{2})$/.test(top))
    // A calendar's ids have this form too.
    const isId = before(text, start, 4) === 'UID:'
    if (isAddress && !isId && !notEmail.test(name + rest) && !isUrlPassword && !nobodysEmail.test(name + rest))
      spans.push({ kind: 'email', start, end: index + rest.length - extension })
  }
  return spans
}

const mention = new RegExp(`@(${mentionAddress})`, 'dgi')
/** A mentioned person is sent the share for review, so text that someone else wrote must never mention anyone by default. */
export const findMentions = (text: string): Span[] => matchSpans(text, mention, 'email')

/** A whole run of digits and separators. Longer runs are tables of numbers. A country code starts a new run, and a time ends one. */
const phoneShape =
  /(?<![\w+.,/-]|\d[ )](?!\(?\+\d{1,3}[ )]))(?:\+|\(\+?)?\d(?:[ ./()-]{0,2}\d){6,16}(?!\w|[.,/-]\d|(?<=\D\d\d?):\d\d(?!\d))/g
const phoneLabel =
  /(?:phone|\bt[eé]l(?:efon\w{0,6}|[eé]fono)?|\b(?:call|mobile?|cell|fax|whatsapp|handy\w{0,6}|rufnummer|m[oó]vil|celular|ll[aá]m[ae]\w{0,4}|portable|joignable|(?:reach|text|ring) (?:me|her|him|us)|or ring|my number))\b\D{0,20}$|(?:電話|携帯|連絡先|هاتف|جوال|موبايل|رقمي|واتساب)\D{0,12}$/i
/** Decimals, dates and IP addresses. */
const notPhone =
  /^\+?(?:\d+\.\d+(?: .*)?|[1-9]\d?(?:\.\d{3})+|\d\d?[./-]\d\d?[./-](?:\d\d){1,2}(?: \d\d?)?|(?:19|20)\d\d(?:[/.-] ?\d\d?){2}\.?(?:[ /].*)?|\d{1,3}(?:\.\d{1,3}){3}(?:[/ ].*)?)$/
/** A familiar layout counts even if libphonenumber considers the number unassigned, or it stands beside another, such as a ZIP code. */
const familiar = /(?<![\w+.,/-])(?:1[ .-])?(?:\(\d{3}\) ?|\d{3}[.-])\d{3}[.-]\d{4}(?!\w|[.,/-]\d)/g
const digitsOf = (text: string): string => text.replaceAll(/\D/g, '')

/** Frequent words of a language, and the countries whose national numbers a text in it may have. */
const languages: readonly [RegExp, readonly CountryCode[]][] = [
  [/\b(?:the|and|is|my|you|me|on|at|her|his)\b/i, ['GB', 'US', 'AU', 'IE', 'NZ', 'IN', 'ZA']],
  [/\b(?:und|ich|ist|der|die|das|mich|unter|meine?|bitte|mit)\b/i, ['DE', 'AT', 'CH']],
  [/\b(?:je|est|et|les?|vous|mon|au|moi|pour)\b/i, ['FR', 'BE', 'CH']],
  [/\b(?:el|es|mi|que|por|al|del|su|para)\b/i, ['ES', 'MX', 'AR', 'CO']],
  [/\b(?:il|sono|mio|che|per)\b/i, ['IT']],
  [/\b(?:meu|não|você|uma)\b/i, ['BR', 'PT']],
  [/\b(?:het|een|mijn|ik)\b/i, ['NL']],
  [/[ぁ-ヺ]/, ['JP']],
  [/[\u0621-\u064a]/, ['SA', 'EG', 'AE', 'MA', 'JO']],
]
/** With a trunk prefix, or in the groups that Spain, Mexico, North America, India and Brazil write. */
const nationalLayout =
  /^\(?0[1-9](?:[ ./()-]{0,3}\d){7,10}$|^[6-9]\d\d(?: \d\d \d\d \d\d| \d{3} \d{3})$|^9\d \d{3} \d\d \d\d$|^(?:[2-9]\d \d{4}|[2-9]\d\d \d{3}) \d{4}$|^[6-9]\d{4} \d{5}$|^\(\d\d\) 9?\d{4}-\d{4}$/
const otherNumber =
  /(?:order|invoice|tracking|isbn|serial|part|sku|ref(?:erence)?|ticket|version|bestell|rechnung|sendung|artikel|pedido|factur|commande|population|habitant|注文)\D{0,16}$|[#=$€£] ?$/i
/** Set aside for examples, and free numbers of companies. */
const nobodysPhone = /^\(?(?:0800|0120|1?[ -]?\(?8(?:00|88|77|66)\)?[ -])|^\(?123\)?[ -]?456[ -]?7890$|^0?123456789|^[0 -]+$/

export function findPhones(text: string, country: CountryCode | undefined): Span[] {
  const isValidIn = (written: string, where: CountryCode | undefined): boolean => {
    const number = parsePhoneNumberFromString(written, where)
    // In some countries almost any run of digits is a valid number, so it must also have its trunk prefix.
    return !!number?.isValid() && (/^(?:00|011)/.test(written) || digitsOf(written).endsWith(digitsOf(number.formatNational())))
  }
  const runs = matchSpans(text, phoneShape, 'phone', (written, start) => {
    if (notPhone.test(written) || nobodysPhone.test(written)) return false
    if (/^(?:19|20)\d{6} \d\d?:/.test(text.slice(start, start + 12))) return false
    if (/^\(?\+[1-9]/.test(written)) return digitsOf(written).length >= 8
    const lead = before(text, start, 30)
    if (phoneLabel.test(lead)) return true
    if (/^[1-9]\d*$|\([^)]*$/.test(written) || otherNumber.test(lead)) return false
    // A row of small numbers, such as coordinates or bytes, is a valid phone number in some country. So it must also be grouped
    // like one.
    const isRow = written.split(' ').length > 3 && !/^(?:00|011)[1-9]/.test(written) && !nationalLayout.test(written)
    if (isValidIn(written, country)) return !isRow || parsePhoneNumberFromString(written, country)?.formatNational() === written
    const end = start + written.length
    if (!nationalLayout.test(written) || /^ ?(?:€|euros?|habitant)/.test(text.slice(end, end + 9))) return false
    const nearby = text.slice(Math.max(0, start - 200), end + 100)
    return languages.some(([words, countries]) => words.test(nearby) && countries.some((one) => isValidIn(written, one)))
  })
  return [...runs, ...matchSpans(text, familiar, 'phone', (written) => !nobodysPhone.test(written))]
}
