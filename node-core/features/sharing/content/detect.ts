/** Finds secrets, email addresses and phone numbers in text. Every pattern is anchored or bounded, to run in linear time. */
import { setImmediate } from 'node:timers/promises'
import type { NumberFound } from 'libphonenumber-js'
import type { Redaction } from '../../../contract/api/shares.ts'
import { VivimError } from '../../../contract/errors.ts'

export interface Span {
  kind: Redaction['kind']
  start: number
  end: number
}

const PHONE_WINDOW = 10_000
const PHONE_OVERLAP = 200
const COMMENT_FILTER = '@secretlint/secretlint-rule-filter-comments'
const secretName = '(?:password|passwd|passphrase|pwd|_pass|secret|token|(?:api|access|secret|private|account)[_ -]?key)'
const assigned = String.raw`${secretName}\\?["'*]{0,2}(?:[ \t]{0,20}(?:=>|:=|[:=])| is:?)\*{0,2}[ \t]{0,20}`

/** Secrets that secretlint misses. If a pattern has a group, only the group is redacted. */
const secretPatterns = [
  /\b(?:AKIA|ASIA)[A-Z0-9]{16}\b/dg,
  /\b(?:npm|hf)_[A-Za-z0-9]{34,}/dg,
  /\bAIza[\w-]{35,}/dg,
  /(?<![\w-])eyJ[\w-]{8,}\.[\w-]{2,}\.[\w-]*/dg,
  /(?<![\w-])(?:sk-|[sr]k_(?:live|test)_|gh[opusr]_|github_pat_|glpat-|xox[a-z]-|xai-|pplx-|gsk_|vivim_|ya29\.)[\w-]{16,}/dg,
  /(?<![\w-])(?:whsec_|pypi-AgE|do[opr]_v1_|GOCSPX-|AGE-SECRET-KEY-1)[\w-]{16,}/dg,
  // Telegram bot tokens, Discord webhooks and signed URLs.
  /(?<!\d)\d{8,12}:AA[\w-]{33}/dg,
  /\/api\/webhooks\/\d{10,25}\/([\w-]{30,})/dg,
  /[?&](?:sig|X-(?:Amz|Goog)-Signature)=([\w%+/=-]{20,})/dg,
  // Passwords on command lines.
  /\bcurl\b[^\n\0]{0,200}? (?:-u|--user) ["']?[^\s\0:]{1,100}:(?![$<{])([^\s\0"'`]{4,200})/dg,
  /--(?:password|token|api-key) (?=[\w.-]{0,200}[\d!@#%^&+/])([^\s\0"'`-][^\s\0"'`]{4,200})/dg,
  /\b(?:Bearer|Authorization: (?:Basic|Token)) ([\w.~+/=-]{16,})/dgi,
  /:\/\/[^\s:/@]{0,100}:([^\s/@]{1,200})@/dg,
  // A key without its last line is redacted to the end of its field.
  /-----BEGIN [A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----(?:(?:(?!-----)[^\0]){0,20000}-----END [A-Z ]{1,40}-----|[\w+/=\\\s]*)/dg,
  // The keys of VIVIM's own share links.
  /\/s\/[a-z2-7]{26}#([\w-]{43})/dg,
  new RegExp(String.raw`${assigned}\\?["'\`](?![$<{])([^"'\`\n\0]{4,500}?)\\?["'\`]`, 'dgi'),
  // An unquoted value needs a digit or symbol, which tells it from prose and identifiers.
  new RegExp(String.raw`${assigned}(?![$<{=])(?=[\w.-]{0,200}[\d!@#$%^&+/])([^\s\0"'\`,;()]{5,}[^\s\0"'\`,;().])`, 'dgi'),
  /(?:PASSWORD|PASSWD|_PASS|SECRET|TOKEN|_KEY)=(?![$<{=])([^\s\0"'`]{4,})/dg,
  /(?:password|passphrase): {1,20}(?!string\b|String\b|required\b)([A-Za-z_-]{6,200})(?=[\r\n\0]|$)/dgi,
]
/** Scripts without word spaces are excluded, or the whole sentence around an address would match. */
const letter = String.raw`\p{sc=Latin}\p{sc=Cyrillic}\p{sc=Greek}`
const emailPattern = new RegExp(
  String.raw`(?<![${letter}\d])[${letter}\d][${letter}\d._%+'\\-]{0,63}(?:@|%40)(?:[${letter}\d-]{1,63}\.){1,8}[${letter}]{2,24}`,
  'dgu',
)
export const mentionAddress = String.raw`\w[\w.-]{0,127}@(?:(?:[a-z\d-]{1,63}\.){1,8}[a-z]{2,24}(?::\d{1,5})?|[a-z\d.-]{1,63}:\d{1,5})`
/** A mentioned person is sent the share for review, so text that someone else wrote must never mention anyone by default. */
const mentionPattern = new RegExp(`@(${mentionAddress})`, 'dgi')
/** Git remotes and image names such as `icon@2x.png` have the shape of an email address. */
const notEmail = /^git@|@\dx\.(?:png|jpe?g|webp|gif|avif)$/
const phoneLabel = /(?:phone|\btel(?:efon\w{0,6}|[eé]fono)?|\b(?:call|mobile?|cell|fax|whatsapp))\b\D{0,20}$/i
/** Plain numbers, decimals, dates and IP addresses. */
const notPhone =
  /^(?:[1-9]\d*|\d+\.\d+|[1-9]\d?(?:\.\d{3})+(?:,\d+)?|\d\d[./-]\d\d[./-]\d{2,4}(?: \d\d?)?|\d{1,3}(?:\.\d{1,3}){3})$/
const digitsOf = (text: string): string => text.replaceAll(/\D/g, '')
/** Catches numbers in a familiar layout that libphonenumber considers unassigned. */
const phonePattern = /(?<![\w.-])(?:\+1[ .-]?)?(?:\(\d{3}\) ?|\d{3}[.-])\d{3}[.-]\d{4}(?![\w-])/dg

export const matchSpans = (text: string, pattern: RegExp, kind: Span['kind']): Span[] =>
  Array.from(text.matchAll(pattern), (match) => {
    const [start, end] = match.indices?.[1] ?? [match.index, match.index + match[0].length]
    return { kind, start, end }
  })

async function lintSecrets(content: string): Promise<Span[]> {
  const [{ lintSource }, preset, { secretLintProfiler }] = await Promise.all([
    import('@secretlint/core'),
    import('@secretlint/secretlint-rule-preset-recommend'),
    import('@secretlint/profiler'),
  ])
  // The profiler would keep the timing marks of every run.
  secretLintProfiler.setEnabled(false)
  // The preset's filter rule would let a "secretlint-disable" comment in the text turn scanning off.
  const rules = preset.rules.filter(({ meta }) => meta.id !== COMMENT_FILTER).map((rule) => ({ id: rule.meta.id, rule }))
  const { messages } = await lintSource({
    source: { content, filePath: 'share.txt', ext: '.txt', contentType: 'text' },
    options: { config: { rules }, noPhysicFilePath: true },
  })
  // Some rules report a range that ends inside the secret.
  return messages.map(({ range: [start, end] }) => ({
    kind: 'secret',
    start,
    end: end + (/^[\w+/=-]*/.exec(content.slice(end, end + 500))?.[0].length ?? 0),
  }))
}

async function findPhones(text: string, region: string | undefined): Promise<Span[]> {
  const { findPhoneNumbersInText, isSupportedCountry } = await import('libphonenumber-js')
  const country = region ?? new Intl.Locale(new Intl.DateTimeFormat().resolvedOptions().locale).region ?? 'US'
  if (region && !isSupportedCountry(region)) throw new VivimError('bad-request', 'region: not a known country code.')
  const options = { ...(isSupportedCountry(country) && { defaultCountry: country }), extended: true }
  const found: NumberFound[] = []
  // Tables of numbers take seconds to scan, so other requests get a turn between overlapping windows.
  for (let at = 0; at < text.length; at += PHONE_WINDOW) {
    if (at > 0) await setImmediate()
    const from = Math.max(0, at - PHONE_OVERLAP)
    for (const one of findPhoneNumbersInText(text.slice(from, at + PHONE_WINDOW + PHONE_OVERLAP), options)) {
      const startsAt = from + one.startsAt
      if (startsAt >= at && startsAt < at + PHONE_WINDOW) found.push({ ...one, startsAt, endsAt: from + one.endsAt })
    }
  }
  return found
    .filter(({ number, startsAt, endsAt }) => {
      const written = text.slice(startsAt, endsAt)
      if (written.startsWith('+') || phoneLabel.test(text.slice(Math.max(0, startsAt - 30), startsAt))) return true
      // In some countries almost any run of digits is a valid number, so it must also have its trunk prefix.
      const prefixed = /^(?:00|011)/.test(written) || digitsOf(written).endsWith(digitsOf(number.formatNational()))
      return prefixed && number.isValid() && !notPhone.test(written)
    })
    .map(({ startsAt, endsAt }) => ({ kind: 'phone', start: startsAt, end: endsAt }))
}

/** Spans may overlap. `region` defaults to the system's country. */
export const detect = async (text: string, region: string | undefined): Promise<Span[]> => [
  ...(await lintSecrets(text.replaceAll('\0', '\n'))),
  ...secretPatterns.flatMap((pattern) => matchSpans(text, pattern, 'secret')),
  ...matchSpans(text, emailPattern, 'email').filter(({ start, end }) => !notEmail.test(text.slice(start, end))),
  ...matchSpans(text, mentionPattern, 'email'),
  ...(await findPhones(text, region)),
  ...matchSpans(text, phonePattern, 'phone'),
]
