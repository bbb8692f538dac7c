/** Replaces credentials, and nothing else. Possible ones go too, because nobody reviews the result. */
import { findInUrls } from './detect/credentials.ts'
import { decodeEscapes, decodeJson, withAsciiDigits } from './detect/decode.ts'
import { findSecrets } from './detect/secrets.ts'
import { disjoint } from './detect/spans.ts'
import { isJson } from './is-json.ts'
import { replaceInFields } from './replace.ts'

export interface Texts {
  texts: readonly string[]
  /** The finds of `bareSecrets`. */
  bare: readonly string[]
}

export async function withoutCredentials({ texts, bare }: Texts): Promise<string[]> {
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
  const found = (await findSecrets(withAsciiDigits(read.text), bare)).map(read.source)
  const spans = [...found, ...(read.text === written.text ? [] : findInUrls(written.text))].map(written.source)
  return replaceInFields(
    source,
    placed,
    disjoint(spans).map(({ start, end }) => ({ start, end, text: '[redacted secret]' })),
  )
}
