/** Runs the rules for secrets, for a share and for an assistant alike. */
import { findCredentials, findSecretData } from './credentials.ts'
import { decodeEscapes, type Range, withAsciiDigits, withoutLineNumbers } from './decode.ts'
import { findDoubtfulSecrets } from './doubtful.ts'
import { findInTables, findLabelled } from './labelled.ts'
import { findPasswords } from './passwords.ts'
import { findPhrases } from './phrases.ts'
import { before, occurrences, type Span, withRecurrences } from './spans.ts'
import { findSpokenSecrets } from './spoken-secrets.ts'
import { findRandomStrings, findVendorTokens, lintSecrets, unwrapped } from './tokens.ts'
import { declaredNames, usedAsNames } from './used-as-name.ts'
import { isWordy } from './values.ts'

/** Gives a rule's finds in the whole text, perhaps from a cache. */
type RunRule<Result> = (name: string, rule: (text: string) => Result) => Result

/** Whether a secret is removed where it has no label. A short word is not, because that would blank out prose. */
export const mayRecur = (secret: string): boolean => secret.length >= 6 && !/^[a-z]{1,10}$/i.test(secret)

/**
 * Finds where a secret recurs without its label. Skips a guessed secret that is made of words, where it is part of a longer name
 * that code declares.
 */
function recurrences(text: string, spans: readonly Span[]): Span[] {
  const valuesOf = (some: readonly Span[]): Set<string> =>
    new Set(
      some
        .flatMap(({ kind, start, end }) => (kind === 'secret' && end - start <= 500 ? text.slice(start, end) : []))
        .filter(mayRecur),
    )
  const certain = valuesOf(spans.filter(({ isGuess }) => !isGuess))
  const places = occurrences(text, valuesOf(spans), 'secret')
  const isDoubtful = ({ start, end }: Range): boolean => !certain.has(text.slice(start, end)) && isWordy(text.slice(start, end))
  const nameAround = ({ start, end }: Range): string =>
    /\w*$/.exec(before(text, start, 40))?.[0] + text.slice(start, end) + /^\w*/.exec(text.slice(end, end + 40))?.[0]
  const names = declaredNames(text, places.filter(isDoubtful).map(nameAround))
  return places
    .filter((span) => !(isDoubtful(span) && names.has(nameAround(span))))
    .map((span) => (certain.has(text.slice(span.start, span.end)) ? span : { ...span, isGuess: true }))
}

/** A password that is a short word counts only where it is all that its line says. */
function placesOfKnown(text: string, known: readonly string[]): Span[] {
  const secrets = new Set(known.map((secret) => withAsciiDigits(decodeEscapes(secret).text)))
  return occurrences(text, secrets, 'secret', 3, ({ start, end }) => {
    if (!/^(?:[a-z]{1,10}|\d{1,5})$/i.test(text.slice(start, end))) return true
    return aloneAfter.test(before(text, start, 30)) && /^[\s"'`*.]{0,3}?(?:[\n\0]|$)|^"/.test(text.slice(end, end + 5))
  })
}
const aloneAfter = /(?:^|[\n\0]|"=|\b(?:it['’]?s|it is|that['’]s|use|try|here|go)[:,]? )[ "'`*]{0,3}$/i

/** A file that a tool printed has a number before each line, which parts a name from the value on the next. */
function acrossLines(text: string): Span[] {
  const plain = withoutLineNumbers(text)
  return [...findLabelled(plain.text), ...findSecretData(plain.text)].map(plain.source)
}

function withoutNames(text: string, spans: readonly Span[]): Span[] {
  const textOf = ({ start, end }: Span): string => text.slice(start, end)
  // A long number after a label such as `--session` is more often an id than a key. Short ones are PINs.
  const isWeak = (span: Span): boolean => span.kind === 'uncertain' || /^\d{12,40}$/.test(textOf(span))
  const names = usedAsNames(text, spans.filter(isWeak).map(textOf))
  return spans.filter((span) => !(names.has(textOf(span)) && isWeak(span)))
}

/** A guess is wrong if the conversation's code declares it as a name. */
function withoutDeclared(text: string, spans: readonly Span[]): Span[] {
  const textOf = ({ start, end }: Span): string => text.slice(start, end)
  const mayBeName = (span: Span): boolean =>
    !!span.isGuess && (isWordy(textOf(span)) || /^[A-Za-z_]+(?:\d{1,3}[A-Za-z_]*)?$/.test(textOf(span)))
  const names = declaredNames(text, spans.filter(mayBeName).map(textOf))
  return spans.filter((span) => !(mayBeName(span) && names.has(textOf(span))))
}

/** `text` is decoded. `known` are the finds of `bareSecrets`. The spans have the kind `secret` or `uncertain`, and may overlap. */
export async function findSecrets(
  text: string,
  known: readonly string[],
  scanText: RunRule<Span[]> = (_, rule) => rule(text),
  scanAsync: RunRule<Promise<Span[]>> = (_, rule) => rule(text),
): Promise<Span[]> {
  const spoken = scanText('spoken secrets', findSpokenSecrets)
  const labelled = [
    ...scanText('labelled', acrossLines),
    ...findInTables(text),
    ...scanText('credentials', findCredentials),
    ...scanText('passwords', findPasswords).map((span) => ({ ...span, isGuess: true })),
    ...spoken,
    ...scanText('random strings', findRandomStrings).map((span) => ({ ...span, isGuess: true })),
  ]
  const secrets = [
    ...(await scanAsync('secretlint', lintSecrets)),
    ...scanText('tokens', findVendorTokens),
    ...withoutDeclared(text, labelled),
  ]
  let covered = 0
  const whole = secrets
    .sort((a, b) => a.start - b.start)
    .map((span) => {
      if (span.kind !== 'secret' || span.end - span.start < 16 || span.end <= covered) return span
      const extended = unwrapped(text, span)
      covered = extended.end
      return extended
    })
  const sureStarts = new Set(whole.map(({ start }) => start))
  return withoutNames(text, [
    ...whole,
    ...placesOfKnown(text, known),
    ...recurrences(text, secrets),
    ...withRecurrences(text, spoken, (found) => [found.replace(/^[#*]|[#*!]$/g, '')]),
    ...scanText('doubtful secrets', findDoubtfulSecrets).filter(({ start }) => !sureStarts.has(start)),
    ...scanText('seed phrases', findPhrases),
  ])
}
