/** Localized month names, day periods and time zone abbreviations. */

/** Earlier locales win when two use one word for different months. */
const locales = (
  'en en-GB de de-AT fr fr-CA es es-MX it pt nl pl cs sk sv da nb fi is et lv lt hu ro tr el ru uk be bg sr sr-Latn sl hr mk sq ' +
  'ca eu gl af sw am ar he fa ur hi bn gu kn ml mr ne pa si ta te th lo km my id ms fil az hy ka kk uz vi'
).split(' ')

/** Lower-case words without abbreviation dots. */
const wordsIn = (text: string): string[] =>
  text
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll('.', '')
    .match(/[\p{L}\p{M}]+/gu) ?? []

const monthsByLocale = new Map<string, ReadonlyMap<string, number>>()

/** The words that occur in the dates of exactly one month. This covers inflection and attached prepositions. */
function monthsOf(locale: string): ReadonlyMap<string, number> {
  const known = monthsByLocale.get(locale)
  if (known) return known
  const months = new Map<string, number>()
  for (const style of ['short', 'long'] as const) {
    const format = new Intl.DateTimeFormat(locale, { day: 'numeric', month: style, calendar: 'gregory', timeZone: 'UTC' })
    for (let month = 1; month <= 12; month++)
      for (const word of wordsIn(format.format(Date.UTC(2024, month - 1, 15))))
        months.set(word, (months.get(word) ?? month) === month ? month : 0)
  }
  monthsByLocale.set(locale, months)
  return months
}

/** The month named in a date, from 1 to 12. */
export function monthIn(date: string): number | undefined {
  const words = wordsIn(date)
  // Croatian shares names with other Polish and Czech months, but puts a dot after the year.
  for (const locale of /\d{4}\./.test(date) ? ['hr', ...locales] : locales)
    for (const word of words) {
      const month = monthsOf(locale).get(word)
      if (month) return month
    }
  return undefined
}

export const afternoon = /(?<![a-z])p\.?\s?m\b\.?|오후|下午|晚上|中午|午後|(?<!\p{L})(?:م|μ\.?μ\.?|CH|ÖS|PTG|m\.d\.)(?!\p{L})/iu
export const morning = /(?<![a-z])a\.?\s?m\b\.?|오전|上午|凌晨|清晨|午前|(?<!\p{L})(?:ص|π\.?μ\.?|SA|ÖÖ|PG|p\.d\.)(?!\p{L})/iu

/** UTC offsets in minutes. */
const zones: Readonly<Record<string, number>> = {
  UTC: 0,
  GMT: 0,
  Z: 0,
  WET: 0,
  WEZ: 0,
  WEST: 60,
  WESZ: 60,
  BST: 60,
  CET: 60,
  MEZ: 60,
  CEST: 120,
  MESZ: 120,
  EET: 120,
  OEZ: 120,
  EEST: 180,
  OESZ: 180,
  MSK: 180,
  TRT: 180,
  'МСК': 180,
  JST: 540,
  KST: 540,
  HKT: 480,
  SGT: 480,
  WIB: 420,
  AEST: 600,
  AEDT: 660,
  NZST: 720,
  NZDT: 780,
  EST: -300,
  EDT: -240,
  CDT: -300,
  MST: -420,
  MDT: -360,
  PST: -480,
  PDT: -420,
  AKST: -540,
  AKDT: -480,
  HST: -600,
  BRT: -180,
  ART: -180,
  ICT: 420,
  WITA: 480,
  WIT: 540,
  MYT: 480,
  PHT: 480,
  PKT: 300,
  NPT: 345,
  GST: 240,
  IDT: 180,
  SAST: 120,
  WAT: 60,
  CAT: 120,
  EAT: 180,
  AWST: 480,
  ACST: 570,
  ACDT: 630,
  ADT: -180,
  NST: -210,
  NDT: -150,
  COT: -300,
  PET: -300,
  VET: -240,
  CLT: -240,
  CLST: -180,
  UYT: -180,
  HNE: -300,
  HAE: -240,
  SEČ: 60,
  SELČ: 120,
}

/** A zone's UTC offset in minutes. The language of the whole timestamp decides between zones that share a name. */
export function zoneOffset(zone: string, timestamp: string): number | undefined {
  if (zone === 'CST') return /\p{Script=Han}/u.test(timestamp) ? 480 : -360
  if (zone === 'IST') return /\p{Script=Hebrew}/u.test(timestamp) ? 120 : 330
  return zones[zone.toUpperCase()]
}
