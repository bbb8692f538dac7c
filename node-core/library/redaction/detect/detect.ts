/** Runs every rule on what a reader would see, and returns spans of the original text. */

import { isSupportedCountry } from 'libphonenumber-js'
import { VivimError } from '../../../contract/errors.ts'
import { createReading, type Voice } from '../people/context.ts'
import { type Candidates, findPeople, type PeopleOptions } from '../people/people.ts'
import { findAddresses } from './addresses.ts'
import { createScanner, type Scans } from './blocks.ts'
import { findEmails, findMentions, findPhones } from './contacts.ts'
import { findInUrls } from './credentials.ts'
import { decodeEscapes, decodeJson, decodePaths, type Range, withAsciiDigits, withoutInlineTags } from './decode.ts'
import { findDetails } from './details.ts'
import { betweenTags, findOtherSpellings } from './displayed.ts'
import { findAuthors, findHomes, findNumbers } from './personal.ts'
import { findSecrets } from './secrets.ts'
import { coveredBy, disjoint, type Span } from './spans.ts'
import { findVendorTokens } from './tokens.ts'

export interface DetectOptions extends PeopleOptions {
  /** A country whose national phone numbers count in any language. Defaults to the system's. */
  region?: string | undefined
  /** Found wherever they occur. */
  redact?: readonly string[] | undefined
  /** Like `redact`, but a short one only as a whole word. */
  words?: readonly string[] | undefined
  /** The finds of `bareSecrets`. */
  bare?: readonly string[] | undefined
  /** The result of checking an earlier version of the text. */
  scans?: Scans | undefined
}

const systemCountry = new Intl.Locale(new Intl.DateTimeFormat().resolvedOptions().locale).region ?? 'US'

const mayStay: readonly Span['kind'][] = ['word', 'document', 'uncertain']

const phraseSource = (phrase: string): string =>
  phrase
    .normalize()
    .replaceAll(/[\u2010\u2011]/g, '-')
    .split(/\s+/)
    .map(RegExp.escape)
    .join('\\s+')
const wordSource = (word: string): string => (/^\w{1,3}$/.test(word) ? `(?<![a-z])${word}(?![a-z])` : phraseSource(word))

/** Includes overlapping matches. In a text that repeats itself, an earlier match would otherwise leave the selected one in view. */
function phraseSpans(text: string, pattern: RegExp): Span[] {
  const spans: Span[] = []
  pattern.lastIndex = 0
  for (let match = pattern.exec(text); match; match = pattern.exec(text)) {
    const [start, end, last] = [match.index, match.index + match[0].length, spans.at(-1)]
    if (last && start < last.end) last.end = Math.max(last.end, end)
    else if (end > start) spans.push({ kind: 'custom', start, end })
    pattern.lastIndex = start + 1
  }
  return spans
}

/** `json` are the ranges of `source` that are JSON documents. Spans may overlap. Error: `bad-request` for an unknown region. */
export async function detect(
  source: string,
  json: readonly Range[],
  voiceAt: (at: number) => Voice,
  candidates: Candidates,
  options: DetectOptions,
): Promise<{ spans: Span[]; scans: Scans }> {
  const { region, redact = [], words = [] } = options
  if (region && !isSupportedCountry(region)) throw new VivimError('bad-request', 'region: not a known country code.')
  const country = region ?? systemCountry
  const written = decodeJson(source, json)
  const read = decodeEscapes(written.text)
  const text = withAsciiDigits(read.text)
  const reading = createReading(text, (at) => voiceAt(written.position(read.position(at))))
  const { scan, scanAsync, scans } = createScanner(reading, `${country} ${candidates.lexicon.english.size}`, options.scans)
  const scanText = (name: string, rule: (part: string) => Span[]): Span[] => scan(name, (part) => rule(part.text))
  const addresses = findAddresses(reading, scan)
  const phrases = [...redact.map(phraseSource), ...words.map(wordSource)].map((pattern) => new RegExp(pattern, 'gi'))
  const inBothForms = (form: string): Span[] => [
    ...findMentions(form),
    ...phrases.flatMap((pattern) => phraseSpans(form, pattern)),
  ]

  const phonesIn = (part: string): Span[] => findPhones(part, isSupportedCountry(country) ? country : undefined)
  function acrossTags(part: string): Span[] {
    const shown = withoutInlineTags(part)
    if (shown.text === part) return []
    return [findEmails, phonesIn, findNumbers, findVendorTokens]
      .flatMap((rule) => rule(shown.text))
      .map((span) => ({ ...span, start: shown.position(span.start), end: shown.position(span.end - 1) + 1 }))
  }
  const emails = scanText('emails', findEmails)

  const inSource = [
    ...(await findSecrets(text, options.bare ?? [], scanText, scanAsync)),
    ...scanText('numbers', findNumbers),
    ...findDetails(reading, scan),
    ...addresses,
    ...findPeople(reading, scan, { authors: scanText('authors', findAuthors), addresses, emails }, candidates, options),
    ...emails,
    ...scanText('phones', phonesIn),
    ...inBothForms(text),
  ]
  const isFound = coveredBy(disjoint(inSource.filter(({ isListed, kind }) => !isListed && !mayStay.includes(kind))))
  const split = scanText('across tags', acrossTags).flatMap((span) => (isFound(span) ? [] : betweenTags(text, span)))
  const respelled = findOtherSpellings(text, [...inSource, ...split], [...redact, ...words])
  const spans = [...inSource, ...split, ...respelled.filter((span) => span.kind === 'custom' || !isFound(span))].map(read.source)
  const undecoded = text === written.text ? [] : [...findInUrls(written.text), ...inBothForms(written.text)]
  // Text that was selected in a preview is spelled as in the source, with its escapes.
  const asSelected =
    text === source ? [] : redact.flatMap((phrase) => phraseSpans(source, new RegExp(RegExp.escape(phrase), 'g')))
  const paths = decodePaths(written.text)
  const homes = findHomes(paths.text, options.known?.login).map(paths.source)
  return { spans: [...[...spans, ...undecoded, ...homes].map(written.source), ...asSelected], scans }
}
