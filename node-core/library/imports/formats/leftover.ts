/**
 * Preserves values that a parser did not map in `extra.raw`, keyed by their original path. This prevents data loss when
 * providers change their formats.
 */
import type { Json, JsonObject, Message } from '../../../contract/content.ts'
import { type Fields, time } from './fields.ts'
import { parsedJson } from './message-builders.ts'

/** Discriminator fields, already implied by the part type. */
const tags = new Set(['type', 'content_type', 'role', 'stepIdentifier'])
/** Fields whose text parsers may join or split. */
const joined = new Set(['text', 'content', 'summary', 'value'])
const address = new Set(['url', 'image_url', 'filepath'])
/** Fields with file content, which is stored as a blob. */
const bytes = new Set(['data', 'base64', 'result'])
/** Steps are stated from these, so they are kept even if the message has the same number elsewhere. */
const exitCodes = new Set(['exit', 'exitCode'])
const looksBase64 = /^[A-Za-z0-9+/_\s-]{8,}=*$/
/** Default flag values, which need not be preserved. */
const usual: ReadonlyMap<string, boolean> = new Map([
  ['finished', true],
  ['done', true],
  ['isDone', true],
  ['end_turn', true],
])
/** Flags already represented by a part, a message field or the role. */
const flags = new Set(
  'is_error isError success is_visually_hidden_from_conversation isCreatedByUser shouldIncludeInContext defaultShouldIncludeInContext'.split(
    ' ',
  ),
)

/** {@link keepLeftovers} for a single source object. */
export function keepLeftover(message: Message, raw: JsonObject, known: ReadonlySet<string>): void {
  keepLeftovers(message, [['', raw]], known)
}

/**
 * Copies scalars in `raws` that appear nowhere in the message to `message.extra.raw`, in linear time. They are grouped by
 * their containing object's path (such as `content.0.image`, or '' for the root), prefixed with the path given in `raws`.
 * `known` lists top-level fields that the parser handles.
 */
export function keepLeftovers(
  message: Message,
  raws: readonly (readonly [path: string, raw: JsonObject])[],
  known: ReadonlySet<string>,
): void {
  const { strings: held, flags: setFlags } = contentsOf([
    message.parts,
    message.extra ?? null,
    message.author ?? null,
    message.model ?? null,
  ])
  held.add(message.id)
  for (const part of message.parts)
    if (part.type === 'attachment') for (const piece of part.pointer.split(/[/#]+/)) held.add(piece)
  const stored = message.parts.some((part) => part.type === 'attachment' && part.blob !== undefined)
  // Built lazily, because most values match exactly and need no substring search.
  let made: Texts | undefined
  const texts = (): Texts => (made ??= textsOf(message.parts))
  // Limits substring searches. Past the limit, values are preserved unchecked.
  let looks = 256
  const isHeld = (key: string, value: string): boolean => {
    if (value.trim() === '' || held.has(value)) return true
    if (address.has(key) && value.startsWith('data:')) return true
    if (bytes.has(key) && stored && looksBase64.test(value.slice(0, 400))) return true
    const at = time(value)
    if (at !== undefined && (at === message.time || at === message.updated)) return true
    if (!joined.has(key)) return false
    return (
      texts().lines.has(value) ||
      (value.length > 3 &&
        looks-- > 0 &&
        (texts().whole.includes(value.trim()) || texts().compact().includes(value.replace(/\s+/g, ''))))
    )
  }

  // Use a Map because untrusted paths could collide with `Object.prototype` keys.
  const left = new Map<string, Fields>()
  const keep = (path: string, field: string, value: Json) => {
    const kept = left.getOrInsert(path, {})
    kept[field] = value
  }
  const waiting: { path: string; key: string; value: Json }[] = []
  const enter = (path: string, field: string, value: Json, around: string) => {
    if (typeof value === 'string') {
      const inner = held.has(value) ? value : parsedJson(value)
      if (typeof inner !== 'string') waiting.push({ path: path === '' ? field : `${path}.${field}`, key: field, value: inner })
      else if (!isHeld(around, value)) {
        keep(path, field, value)
      }
    } else if (typeof value === 'number') {
      const at = time(value)
      const isRepeated = held.has(String(value)) && !exitCodes.has(field)
      if (isRepeated || (at !== undefined && (at === message.time || at === message.updated))) return
      keep(path, field, value)
    } else if (typeof value === 'boolean') {
      if (!flags.has(field) && usual.get(field) !== value && !setFlags.has(`${field}=${value}`)) keep(path, field, value)
    } else if (typeof value === 'object' && value !== null)
      waiting.push({ path: path === '' ? field : `${path}.${field}`, key: around, value })
  }
  for (const [path, raw] of raws)
    for (const field in raw) if (!known.has(field) && field !== '__proto__') enter(path, field, raw[field] ?? null, field)
  for (let next = waiting.pop(); next; next = waiting.pop()) {
    const { path, key, value } = next
    if (Array.isArray(value)) for (const [index, inner] of value.entries()) enter(path, String(index), inner, key)
    else
      for (const [field, inner] of Object.entries(value as JsonObject))
        if (!(tags.has(field) && typeof inner === 'string') && field !== '__proto__') enter(path, field, inner, field)
  }
  if (left.size > 0) message.extra = { ...message.extra, raw: Object.fromEntries(left) }
}

/** A message's text, prepared for substring search. */
interface Texts {
  whole: string
  /** Lines of tool results and reasoning, which parsers join from several values. */
  lines: ReadonlySet<string>
  /** The full text without whitespace. */
  compact(): string
}

function textsOf(parts: Message['parts']): Texts {
  const texts = parts.flatMap((part) => ('text' in part && part.text !== undefined ? [part.text] : []))
  for (const part of parts) if (part.type === 'reasoning' && part.summary) texts.push(part.summary)
  const lines = new Set<string>()
  for (const part of parts) {
    if (part.type === 'tool-result' || part.type === 'reasoning') for (const line of part.text.split('\n')) lines.add(line)
    if (part.type === 'reasoning') for (const line of part.summary?.split('\n') ?? []) lines.add(line)
  }
  let squeezed: string | undefined
  return { whole: texts.join('\0'), lines, compact: () => (squeezed ??= texts.join('').replace(/\s+/g, '')) }
}

/** Collects all nested strings and numbers, and booleans as `name=value`. */
function contentsOf(value: readonly unknown[]): { strings: Set<string>; flags: Set<string> } {
  const strings = new Set<string>()
  const named = new Set<string>()
  const waiting: unknown[] = [value]
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (typeof next === 'string') strings.add(next)
    else if (typeof next === 'number') strings.add(String(next))
    else if (typeof next === 'object' && next !== null)
      for (const [name, inner] of Object.entries(next))
        if (typeof inner === 'boolean') named.add(`${name}=${inner}`)
        else if (inner !== null && inner !== undefined) waiting.push(inner)
  }
  return { strings, flags: named }
}
