/** Lenient JSON accessors. They return undefined on a type mismatch, so one malformed field never fails a conversation. */
import type { Json, JsonObject } from '../../../contract/content.ts'

/** A mutable JSON object. */
export type Fields = Record<string, Json>

type Maybe = Json | undefined

export const str = (value: Maybe): string | undefined => (typeof value === 'string' ? value : undefined)
/** A non-empty string. */
export const text = (value: Maybe): string | undefined => (typeof value === 'string' && value !== '' ? value : undefined)
export const num = (value: Maybe): number | undefined => (typeof value === 'number' && Number.isFinite(value) ? value : undefined)
export const bool = (value: Maybe): boolean | undefined => (typeof value === 'boolean' ? value : undefined)
export const obj = (value: Maybe): JsonObject | undefined =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as JsonObject) : undefined
export const arr = (value: Maybe): readonly Json[] | undefined => (Array.isArray(value) ? (value as readonly Json[]) : undefined)
/** Returns an array's object elements, or an empty array for any other value. */
export const objects = (value: Maybe): JsonObject[] => {
  const found: JsonObject[] = []
  for (const element of arr(value) ?? []) {
    const object = obj(element)
    if (object) found.push(object)
  }
  return found
}
/** Normalizes a string or numeric id to a string. */
export const ident = (value: Maybe): string | undefined =>
  typeof value === 'number' && Number.isFinite(value) ? String(value) : text(value)

/** Looks up an untrusted key, ignoring inherited properties such as `constructor`. */
export const lookUp = <T>(table: Readonly<Record<string, T>>, word: string | undefined): T | undefined =>
  word !== undefined && Object.hasOwn(table, word) ? table[word] : undefined

const maxTimestamp = 8.64e15
const numeric = /^-?\d+(\.\d+)?$/
const zoned = /(?:Z|[+-]\d{2}:?\d{2})$/i

/**
 * Parses a timestamp to Unix milliseconds. Accepts ISO 8601 and seconds, milliseconds or microseconds (inferred from
 * magnitude) as numbers or strings. Defaults to UTC so that the local time zone never affects stored data.
 */
export function time(value: Maybe): number | undefined {
  if (typeof value === 'number') return fromNumber(value)
  if (typeof value !== 'string' || value === '') return undefined
  if (numeric.test(value)) return fromNumber(Number(value))
  const iso = value.length > 10 && !zoned.test(value) ? `${value.replace(' ', 'T')}Z` : value
  const parsed = Date.parse(iso)
  return Number.isNaN(parsed) ? undefined : parsed
}

function fromNumber(value: number): number | undefined {
  if (!Number.isFinite(value) || value === 0) return undefined
  const size = Math.abs(value)
  const ms = Math.round(size < 1e11 ? value * 1000 : size < 1e14 ? value : value / 1000)
  return Math.abs(ms) <= maxTimestamp ? ms : undefined
}

/** Returns the microseconds that {@link time} drops (negative if it rounded up), or undefined if there are none. */
export function micros(value: Maybe): number | undefined {
  if (value === undefined || value === null) return undefined
  const ms = time(value)
  if (ms === undefined) return undefined
  let beyond = 0
  if (typeof value === 'number' || (typeof value === 'string' && numeric.test(value))) {
    const given = Number(value)
    const size = Math.abs(given)
    beyond = Math.round((size < 1e11 ? given * 1e6 : size < 1e14 ? given * 1e3 : given) - ms * 1e3)
  } else if (typeof value === 'string') beyond = Number(`0.${/\.\d{3}(\d+)/.exec(value)?.[1] ?? '0'}`) * 1000
  return beyond === 0 ? undefined : Math.round(beyond * 1000) / 1000
}

/** True for null and for an empty string, array or object. */
export function isBlank(value: Json): boolean {
  if (value === null || value === '') return true
  if (typeof value !== 'object') return false
  if (Array.isArray(value)) return value.length === 0
  for (const _ in value) return false
  return true
}

/** Copies the non-blank fields of `source` that are not in `known` to `into`, and returns `into`. */
export function copyUnmapped(into: Fields, source: JsonObject, known: ReadonlySet<string>): Fields {
  for (const key in source) {
    // No provider uses `__proto__`, and assigning it would change the prototype.
    if (known.has(key) || key === '__proto__') continue
    const value = source[key]
    if (value !== undefined && !isBlank(value)) into[key] = value
  }
  return into
}

/** Like {@link copyUnmapped}, but returns a new object, or undefined if it would be empty. */
export function unmappedFields(source: JsonObject, known: ReadonlySet<string>): JsonObject | undefined {
  return nonEmptyObject(copyUnmapped({}, source, known))
}

/** The object itself, or undefined when it is empty. */
export function nonEmptyObject(fields: Fields): JsonObject | undefined {
  for (const _ in fields) return fields
  return undefined
}

/** Formats a location such as `conversations.json #17 “Title”`. `index` is zero-based. */
export function refOf(path: string, index: number, title?: string): string {
  if (!title) return `${path} #${index + 1}`
  const short = title.length > 80 ? `${title.slice(0, 79)}…` : title
  return `${path} #${index + 1} “${short.replace(/\s+/g, ' ')}”`
}

/** The key of `table` that `written` spells with other case, width or punctuation. Without one, `written` itself. */
export function knownSpelling(table: object, written: string | undefined): string | undefined {
  if (written === undefined || Object.hasOwn(table, written)) return written
  const plain = written.normalize('NFKC').toLowerCase().replace(/\W/g, '')
  return Object.hasOwn(table, plain) ? plain : written
}
