/** Finds credentials, and nothing else. Possible ones count too, because nobody reviews the result. */
import type { FoundCredentials, Secret } from '../../text/found-credentials.ts'
import { findInUrls } from './detect/credentials.ts'
import { decodeEscapes, decodeJson, type Range, withAsciiDigits } from './detect/decode.ts'
import { findSecrets, mayRecur } from './detect/secrets.ts'
import { before, disjoint } from './detect/spans.ts'
import { isJson } from './is-json.ts'
import { positionsInFields } from './replace.ts'

export interface Texts {
  texts: readonly string[]
  /** The finds of `bareSecrets`. */
  bare: readonly string[]
}

const TOUCHING = 200

function secretAt(text: string, { start, end }: Range): Secret {
  const lead =
    before(text, start, TOUCHING)
      .split(/[\s\0]/)
      .at(-1) ?? ''
  const [trail = ''] = text.slice(end, end + TOUCHING).split(/[\s\0]/, 1)
  return { within: lead + text.slice(start, end) + trail, start: lead.length, end: lead.length + end - start }
}

export async function locateCredentials({ texts, bare }: Texts): Promise<FoundCredentials> {
  let source = ''
  const placed = texts.map((text) => {
    source += `\0${text}`
    return { start: source.length - text.length, end: source.length, json: isJson(text) }
  })
  const written = decodeJson(
    source,
    placed.filter(({ json }) => json),
  )
  const read = decodeEscapes(written.text)
  const inRead = (await findSecrets(withAsciiDigits(read.text), bare)).map(read.source)
  const all = [...inRead, ...(read.text === written.text ? [] : findInUrls(written.text))]
  const certain = all.flatMap(({ kind, isGuess, start, end }) =>
    kind === 'secret' && !isGuess ? written.text.slice(start, end) : [],
  )
  const found = disjoint(all)
  const spans = disjoint(found.map(written.source))
  // An excerpt can quote a tool's input with or without the escapes of JSON.
  const secrets = [...found.map((span) => secretAt(written.text, span)), ...spans.map((span) => secretAt(source, span))]
  return {
    positions: positionsInFields(
      source,
      placed,
      spans.map(({ start, end }) => ({ start, end, text: '[redacted secret]' })),
    ),
    secrets: [...new Map(secrets.map((one) => [`${one.start} ${one.end} ${one.within}`, one])).values()],
    certain: [...new Set(certain)].filter(mayRecur),
  }
}
