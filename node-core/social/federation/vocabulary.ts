/** Reads ActivityStreams documents as plain JSON. `@context` is never interpreted or fetched. */
import { VivimError } from '../../contract/errors.ts'

export type Document = Readonly<Record<string, unknown>>

export const ACTIVITY_STREAMS = 'https://www.w3.org/ns/activitystreams'
export const PUBLIC = `${ACTIVITY_STREAMS}#Public`
export const ACTIVITY_JSON = 'application/activity+json'
export const MAX_DOCUMENT_BYTES = 256 * 1024
const MAX_DEPTH = 24
const MAX_URL_LENGTH = 2048
const MAX_LIST_LENGTH = 100
/** These keywords make a document mean one thing as JSON and another as JSON-LD. */
const reshaping = new Set(['@graph', '@included', '@reverse'])

export const isDocument = (value: unknown): value is Document =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Errors: `too-large`, `bad-request`. */
export function parseDocument(bytes: Uint8Array): Document {
  let value: unknown
  try {
    value = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString())
  } catch {
    throw new VivimError('bad-request', 'The document is not JSON.')
  }
  if (!isDocument(value)) throw new VivimError('bad-request', 'The document must be a JSON object.')
  checkDocument(value, bytes.length)
  return value
}

export function checkDocument(document: Document, size: number): void {
  if (size > MAX_DOCUMENT_BYTES) throw new VivimError('too-large', 'An ActivityPub document may be at most 256 KiB.')
  checkShape(document, 1)
}

function checkShape(value: object, depth: number): void {
  if (depth > MAX_DEPTH) throw new VivimError('bad-request', 'The document is nested too deeply.')
  for (const [key, item] of Object.entries(value)) {
    if (reshaping.has(key)) throw new VivimError('bad-request', `The JSON-LD keyword ${key} is not supported.`)
    if (typeof item === 'object' && item !== null) checkShape(item, depth + 1)
  }
}

/** Any property may hold one value or several. Only the first 100 are read. */
export const listOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value.slice(0, MAX_LIST_LENGTH) : value === undefined || value === null ? [] : [value]
export const documentsOf = (value: unknown): Document[] => listOf(value).filter(isDocument)

/** Returns `value` unchanged if it is an HTTP(S) URL without credentials, spaces or control characters. */
export function webUrl(value: unknown): string | undefined {
  if (typeof value !== 'string' || value.length > MAX_URL_LENGTH) return undefined
  return /^https?:\/\/[^/?#@]+(?:[/?#]|$)/.test(value) && !/[\s\p{C}\\]/u.test(value) && URL.canParse(value) ? value : undefined
}

/** The URLs of references, embedded objects and Links. */
export const idsOf = (value: unknown): string[] =>
  listOf(value)
    .map((item) => webUrl(isDocument(item) ? (item['href'] ?? item['id']) : item))
    .filter((url) => url !== undefined)
export const idOf = (value: unknown): string | undefined => idsOf(value)[0]

export const hasType = (document: Document, ...types: string[]): boolean =>
  listOf(document['type']).some((type) => typeof type === 'string' && types.includes(type))

export const sameOrigin = (a: string, b: string): boolean => new URL(a).origin === new URL(b).origin

/** A text property or its first translation, cut to `limit` characters. */
export function textOf(document: Document, name: string, limit: number): string {
  const translations = document[`${name}Map`]
  const text = document[name] ?? (isDocument(translations) ? Object.values(translations)[0] : undefined)
  return typeof text === 'string' ? text.slice(0, limit).toWellFormed() : ''
}

/** A date in milliseconds. Future dates become `now`, so that no post stays on top of a feed. */
export function timeOf(value: unknown, now: number): number | undefined {
  const time = typeof value === 'string' && value.length < 64 ? Date.parse(value) : Number.NaN
  return time >= 0 ? Math.min(time, now) : undefined
}
export const isoTime = (time: number): string => new Date(time).toISOString()

/** Every recipient, however many there are, with each spelling of Public as `PUBLIC`. */
export function addressesOf(document: Document, names = ['to', 'cc', 'bto', 'bcc', 'audience']): string[] {
  const addresses: string[] = []
  for (const name of names) {
    const value = document[name] ?? []
    for (const to of Array.isArray(value) ? value : [value])
      if (to === PUBLIC || to === 'as:Public' || to === 'Public') addresses.push(PUBLIC)
      else addresses.push(...idsOf(to))
  }
  return addresses
}

export const isPublic = (document: Document): boolean => addressesOf(document).includes(PUBLIC)

/** Whether two URLs differ at most in percent-encoding of their letters. */
export const sameUrl = (a: string, b: string): boolean => a === b || URL.parse(a)?.href === new URL(b).href
