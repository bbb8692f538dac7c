/** Tells secret values from placeholders, code and words. */
import { anyOf } from './spans.ts'

const placeholderPart =
  /x{4}|\*{3}|•{3}|\.{3}|…|example|placeholder|redacted|change[_ -]?(?:me|this)|replace[_ -]?(?:me|this|with)|\$\{|\{\{|\$\(|<%|#\{|\{[a-z_.]+\(\)\}|^sk-(?:[a-z]{1,4}\d{0,2}-){1,2}$|^your|(?:^|[\W_])(?:your|dummy|fake|sample|insert|enter|paste)[_ -]|[_ -]here$/i
const reference =
  /^(?:<.*>|\[.*\]|\{[\w.:[\]'" ]*\}?|\([a-z ]*\)|\$(?:[A-Z_][A-Z_\d]*|[a-z_]+(?:[A-Z][a-z]+)*|\d|env:\w+)(?:->\w+)*|%\w+%|%\(?\w*\)?[sdv]|[:@!][a-z_]+|--[a-z]+(?:-[a-z]+)*|__\w+__|(?:op|vault|arn):.*|(.)\1*)$/
const notValue = new RegExp(
  `^(?:my|the|a|new|old|some|test)?[_ -]?${anyOf(`
    pass(?:word|wd|phrase)?s? pwd? secrets? tokens? (?:api|secret|access)?[_-]?keys? value null nil none undefined true false yes no
    on off todo tbd n/a empty unset string str text bytes int integer number bool boolean any unknown never object optional
    required secretstr securestring varchar char hidden masked invalid incorrect wrong missing expired correct changed
    unchanged same default disabled enabled include omit same-origin bearer basic await async function lambda self this`)}[.!]?$`,
  'i',
)

export const isPlaceholder = (value: string): boolean =>
  placeholderPart.test(value) || reference.test(value) || notValue.test(value)
export const isUuid = (value: string): boolean => /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i.test(value)
export const isHex = (value: string): boolean => /^(?:0x)?[\da-f]+$/i.test(value)
export const isLocation = (value: string): boolean =>
  /^\/(?:Users|home)\/[\w.-]+\/[\w./-]*$/.test(value) ||
  (/^(?:\(?[a-z]{2,10}:\/\/|(?:\$[A-Z_]{3,}|~?\.{0,2})\/[a-z._][\w.-]*(?:\/[\w.-]*)*$|[A-Z]:\\)|^[\w./\\-]+\.(?:pem|key|json|txt|ya?ml|env|crt|pub|[jt]sx?|py|md|pdf|png|jpe?g|csv|zip|gz|tfstate)$|^(?:SHA256|sha256|MD5):|^[a-z_-]+@\d{1,3}(?:\.\d{1,3}){3}$/.test(
    value,
  ) &&
    !/^\/.*[A-Z].*\d/.test(value))

/** Shannon entropy, in bits per character. */
function entropy(value: string): number {
  const counts = new Map<string, number>()
  for (const character of value) counts.set(character, (counts.get(character) ?? 0) + 1)
  let bits = 0
  for (const count of counts.values()) bits -= (count / value.length) * Math.log2(count / value.length)
  return bits
}

const isPronounceable = (word: string): boolean =>
  /[aeiouy]/i.test(word) && !/[^aeiouy_/.-]{5}|[qjz][^aeiou_/.-]|^[^aeiouy]{4}/i.test(word)

/** Whether a value is words in any case convention, as names in code are. */
function isIdentifier(value: string): boolean {
  if (!/^[\w/-]+$/.test(value) || value.replaceAll(/\D/g, '').length > (value.length < 20 ? 0 : 2)) return false
  const pieces = value.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? []
  const words = pieces.filter((piece) =>
    piece.length > 2 ? isPronounceable(piece) : /^(?:I[nsDd]|By|To|O[fnr]|No|A[st])$/.test(piece),
  )
  return words.length >= 3 && words.join('').length >= pieces.join('').length * 0.8
}

/** Parts of names that have many digits: a time in seconds or milliseconds, and an algorithm. */
const numberInName = /(?<!\d)1[5-9]\d{8}(?:\d{3})?(?!\d)|^(?:[ex]d?25519|secp256[kr]1|sha256|base64)(?=[A-Z_])/
/** The name of a setting, alone or with a word as its value, an attribute in JSX, and a list of options. */
const setting =
  /^(?=(?:\w+_)?[A-Z]{4,}(?![A-Z\d]))[A-Z][A-Z\d]*(?:_[A-Z][A-Z\d]*)+(?:=[a-z]*)?$|^[a-zA-Z]+=\{[a-zA-Z.]+\}$|^(?:[a-z]+=\w{1,4}(?:,|$)){2,}$/

/** Whether a value looks generated: varied, and not mostly made of pronounceable words as identifiers and paths are. */
export function isRandom(whole: string): boolean {
  const value = whole.slice(0, 200)
  if (value.length < 10 || !/[a-z]/i.test(value)) return false
  if (isHex(value) || isUuid(value)) return /\d/.test(value) && entropy(value) > 2.2
  if (numberInName.test(value)) return isRandom(value.replace(numberInName, ''))
  if (/^[a-z]{2,}(?:[A-Z][a-z]+){2,}$/.test(value) && !/[^aeiouy]{5}/i.test(value.replaceAll(/ll|[tcsg]h/g, 'l'))) return false
  if (/^[A-Z][a-z]*\d+(?:[A-Z][a-z]{2,}){2,}$/.test(value)) return false
  // Not secrets: a list of words with slashes, such as the names of keys or options, and a rate such as `1,000/day`.
  if (/^(?:[A-Za-z][a-z][A-Za-z]{0,10}\/){2,}[A-Za-z][a-z][A-Za-z]{0,10}$|^\(?\d{1,3}(?:,\d{3})+\/[a-z]+$/.test(value))
    return false
  if (isIdentifier(value) || /^[A-Z]+(?:_[A-Z]+)+=$/.test(value) || setting.test(value)) return false
  // A name of short parts with a version.
  if (/^(?:[A-Za-z\d]{1,8}-){3,}v\d{1,2}$/.test(value)) return false
  // Dated names, such as those of models, sessions and Go modules' versions.
  if (/(?:^|[/-])20\d\d-\d\d-\d\d\b|-20\d{6}-v\d$|_20\d{6}_\d{4,6}$|^(?:\d+[.-])?20\d{12}-[\da-f]{12}\b/.test(value)) return false
  if (/^(?:(?:[a-z]+|\d+|\w{1,3})[_./-]){2,}(?:[a-z]+|\d+)$/.test(value)) return false
  let inWords = 0
  for (const [word] of value.matchAll(/[A-Z]?[a-z]{3,}[_/.-]?|(?<![A-Za-z\d])[A-Z]{3,}(?:[_-]|$)/g))
    if (isPronounceable(word)) inWords += word.length
  const separators = value.length - value.replaceAll(/[_/.-]/g, '').length
  return inWords < value.length * 0.6 && separators < value.length * 0.2 && entropy(value) > 2.8
}

/** Whether a value could be a name in code: it has no symbols, and does not look generated. */
export const isWordy = (value: string): boolean => /^[A-Za-z_][\w-]*$/.test(value) && !isRandom(value)

/** An alphabet, a ULID, or a name of words and numbers such as `s-8vcpu-16gb-intel`. With a label, it can still be a secret. */
export function isPatterned(value: string): boolean {
  if (/ABCDEFGH|abcdefgh|^01[\dA-HJKMNP-TV-Z]{24}$/.test(value)) return true
  const pieces = value.split(/[_/-]+/).filter(Boolean)
  const isWord = (piece: string): boolean => /^\d{0,8}(?:[a-z]{0,12}|[A-Z]{1,10}|(?:[A-Z][a-z]{2,10}){1,4})\d{0,8}$/.test(piece)
  return (
    pieces.length >= 3 &&
    pieces.every(isWord) &&
    pieces.some((piece) => /^[A-Z]?[a-z]{5,}$/.test(piece) && isPronounceable(piece))
  )
}

/** Whether a word in prose could be a password: it mixes letters with digits or symbols, or is a long number. */
export const isPasswordLike = (value: string): boolean =>
  value.length >= 6 &&
  !/^(?:(?:sha|md|aes|rsa|utf|base|pbkdf|argon|[her]s|ed|oauth|ipv|u?int)-?\d+[\w-]{0,8}|\d+-?[a-z]+|v?\d+(?:[.:-]\d+)+\w*)$/i.test(
    value,
  ) &&
  (/^\d+$/.test(value) || (/\p{L}/u.test(value) && /[\d!@#$%^&*+]/.test(value)) || isRandom(value))

/** Whether an unquoted value is an expression: a call, an index, a member, a type or a struct's literal. */
export const isCode = (value: string): boolean =>
  /^\{[a-z][A-Za-z.]*(?:\+\+|\[\w+\])?\}\/?>/.test(value) ||
  /^(?:\+\+|--)[a-z]+(?:[A-Z][a-z]+)*$|^[a-z_]+![[(]|^&?[a-z]+\.[A-Z][A-Za-z]+\{[A-Za-z]*$/.test(value) ||
  (/^[&*!(]?[A-Za-z_$][\w$]*(?:(?:[?!]?\.|::|->)[A-Za-z_$][\w$]*)*(?:[([<](?:[\w.,:=[\]()<>*&$-]*|(?:\+\+\w+|\w+\+[+\d])\]|["'].*)|!)?$/.test(
    value,
  ) &&
    /[.([<>:]|^[&*]|^[A-Z][A-Za-z]*\d+[A-Za-z]*(?:Key|Array|String|Hash)$/.test(value) &&
    !/^[A-Z][a-z]+\.\w*\d{2}/.test(value) &&
    !value.split(/\W/).some((part) => part.length > 15 && /\d/.test(part) && isRandom(part)))

/** The text in a base64 value, unless it is binary. */
export function base64Text(value: string): string | undefined {
  if (!/^[\w+/-]{8,}={0,2}$/.test(value)) return undefined
  const text = Buffer.from(value, 'base64').toString()
  return /^[\s -~]+$|^[\s -~]{30}[^\uFFFD]*.$/.test(text) ? text : undefined
}
