/** Finds email addresses, mentions and phone numbers. */
import { type CountryCode, parsePhoneNumberFromString } from 'libphonenumber-js'
import topLevelDomains from 'tlds' with { type: 'json' }
import { mentionAddress } from '../mentions.ts'
import { before, matchSpans, type Span } from './spans.ts'

/** Scripts without word spaces are excluded, or the whole sentence around an address would match. */
const letter = String.raw`\p{sc=Latin}\p{sc=Cyrillic}\p{sc=Greek}`
/** Starts at the `@`, which is quick to search for, and looks back. */
const email = new RegExp(
  String.raw`@(?<=([${letter}\d][${letter}\d._%+'-]{0,63})@)(?:[${letter}\d-]{1,63}\.){1,8}([${letter}]{2,24})(?![\w(])`,
  'gu',
)
const domains = new Set([...topLevelDomains, ...'example test invalid local localdomain internal lan corp home'.split(' ')])
/** Git remotes, images such as `icon@2x.png`, systemd targets, and matrix products. */
const notEmail = /^git@|@\dx\.|\.target$|@(?:self|np|torch)\.|\.(?:data|dot|flat|real)$/

export function findEmails(text: string): Span[] {
  const spans: Span[] = []
  for (const { 0: rest, 1: name = '', 2: domain = '', index } of text.matchAll(email)) {
    const start = index - name.length
    const isUrlPassword = text[start - 1] === ':' && /:\/\/[^\s/]*$/.test(before(text, start, 110))
    if (domains.has(domain.toLowerCase()) && !notEmail.test(name + rest) && !isUrlPassword)
      spans.push({ kind: 'email', start, end: index + rest.length })
  }
  return spans
}

const mention = new RegExp(`@(${mentionAddress})`, 'dgi')
/** A mentioned person is sent the share for review, so text that someone else wrote must never mention anyone by default. */
export const findMentions = (text: string): Span[] => matchSpans(text, mention, 'email')

/** A whole run of digits and separators. Longer runs are tables of numbers. */
const phoneShape = /(?<![\w+.,/-]|\d[ )])(?:\+|\(\+?)?\d(?:[ ./()-]{0,2}\d){6,16}(?!\w|[.,/-]\d)/g
const phoneLabel = /(?:phone|\btel(?:efon\w{0,6}|[eé]fono)?|\b(?:call|mobile?|cell|fax|whatsapp))\b\D{0,20}$/i
/** Decimals, dates and IP addresses. */
const notPhone =
  /^\+?(?:\d+\.\d+(?: .*)?|[1-9]\d?(?:\.\d{3})+|\d\d[./-]\d\d[./-](?:\d\d){1,2}(?: \d\d?)?|(?:19|20)\d\d[/-]\d\d[/-]\d\d(?: .*)?|\d{1,3}(?:\.\d{1,3}){3}(?:[/ ].*)?)$/
/** A familiar layout counts even if libphonenumber considers the number unassigned. */
const familiar = /^(?:1[ .-])?(?:\(\d{3}\) ?|\d{3}[.-])\d{3}[.-]\d{4}$/
const digitsOf = (text: string): string => text.replaceAll(/\D/g, '')

export function findPhones(text: string, country: CountryCode | undefined): Span[] {
  return matchSpans(text, phoneShape, 'phone', (written, start) => {
    if (notPhone.test(written)) return false
    if (/^\(?\+[1-9]/.test(written)) return digitsOf(written).length >= 8
    if (familiar.test(written) || phoneLabel.test(before(text, start, 30))) return true
    const number = /^[1-9]\d*$/.test(written) ? undefined : parsePhoneNumberFromString(written, country)
    // In some countries almost any run of digits is a valid number, so it must also have its trunk prefix.
    return !!number?.isValid() && (/^(?:00|011)/.test(written) || digitsOf(written).endsWith(digitsOf(number.formatNational())))
  })
}
