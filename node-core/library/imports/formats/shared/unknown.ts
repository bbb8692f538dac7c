/** Notices what an agent program wrote and its importer does not know, so that a changed format shows in reports and previews. */
import { z } from 'zod'
import type { Conversation, Json, JsonObject, Part } from '../../../../contract/content.ts'
import {
  doubtsIn,
  notUnderstood,
  sumDoubts,
  type UnknownShape,
  unknownShape,
} from '../../../../contract/library/not-understood.ts'
import { arr, obj } from '../fields.ts'

const summary = notUnderstood.extend({ shapes: z.array(unknownShape) })
type Summary = z.output<typeof summary>

const MAX_SHAPES = 30
const MAX_SHAPE_LENGTH = 1000
const MAX_DEPTH = 6

/** A set of the words in `list`. */
export const kindsIn = (list: string): ReadonlySet<Json | undefined> => new Set(list.trim().split(/\s+/))

/** The parts of a message whose speaker is not known. They are counted, and not shared by default. */
export const unknownMessage = (raw: JsonObject): Part[] => [{ type: 'unknown', kind: 'message', raw }]

const textField = /^(?:text|content|message|prompt|answer|body|summary|output)$/i

/** Whether the value holds words, and not only ids, numbers and flags. */
export function holdsText(value: Json, field = '', depth = 0): boolean {
  if (typeof value === 'string') return textField.test(field) ? value.trim() !== '' : /\p{L}\S? \S|[^\P{L}a-zA-Z]/u.test(value)
  if (typeof value !== 'object' || value === null || depth > 2 * MAX_DEPTH) return false
  return Object.entries(value).some(([key, inner]) => holdsText(inner, Array.isArray(value) ? field : key, depth + 1))
}

/** A name that a programmer chose. Paths, ids and sentences have other characters, or more digits. */
const identifier = /^[$_]?[a-z][a-zA-Z_]{0,39}\d?$/
const kindName = /^[a-zA-Z][a-zA-Z_.-]{0,39}\d?$/
const kindField = /^(?:type|subtype|kind|role)$/
/** The fields in which importers name an unknown table or tag. */
const ownField = /^(?:table|tag)$/

/** Field names and value types. The only values shown are the kinds of the record and of its direct parts. */
export function structureOf(value: Json, field = '', depth = 0): string {
  const namesKind = (depth <= 3 && kindField.test(field)) || (depth === 1 && ownField.test(field))
  if (typeof value === 'string') return namesKind && kindName.test(value) ? `"${value}"` : 'string'
  if (typeof value !== 'object' || value === null) return value === null ? 'null' : typeof value
  if (depth >= MAX_DEPTH) return '…'
  const variants = (values: readonly Json[]): string =>
    [...new Set(values.slice(0, 20).map((inner) => structureOf(inner, '', depth + 1)))].join(' | ')
  const list = arr(value)
  if (list) return `[${variants(list)}]`
  const entries = Object.entries(obj(value) ?? {}).slice(0, 50)
  // If one key is data, such as a path, the others are too.
  if (!entries.every(([key]) => identifier.test(key))) return `{*: ${variants(entries.map(([, inner]) => inner))}}`
  return `{${entries.map(([key, inner]) => `${key}: ${structureOf(inner, key, depth + 1)}`).join(', ')}}`
}

export const shapeIn = (record: Json, count = 1): UnknownShape => ({
  shape: structureOf(record).slice(0, MAX_SHAPE_LENGTH),
  count,
})

/** Adds up equal shapes, and keeps the first `MAX_SHAPES` different ones. */
export function mergeShapes(shapes: readonly UnknownShape[]): UnknownShape[] {
  const counts = new Map<string, number>()
  for (const { shape, count } of shapes)
    if (counts.has(shape) || counts.size < MAX_SHAPES) counts.set(shape, (counts.get(shape) ?? 0) + count)
  return [...counts].map(([shape, count]) => ({ shape, count }))
}

export const unknownIn = ({ extra }: { extra?: JsonObject }): Summary | undefined =>
  extra?.['notUnderstood'] ? summary.safeParse(extra['notUnderstood']).data : undefined

/** Adds to the conversation's summary. */
export function addUnknown(conversation: Conversation, more: Partial<Summary> | undefined): void {
  if (!more || !(more.records || more.missingHistory || more.newerTables || doubtsIn(more).length > 0)) return
  const known = unknownIn(conversation)
  const merged = {
    records: (known?.records ?? 0) + (more.records ?? 0),
    missingHistory: Boolean(known?.missingHistory || more.missingHistory),
    newerTables: Boolean(known?.newerTables || more.newerTables),
    shapes: mergeShapes([...(known?.shapes ?? []), ...(more.shapes ?? [])]),
  }
  conversation.extra = { ...conversation.extra, notUnderstood: { ...merged, ...sumDoubts(known, more) } }
}

/** Counts the records that hold text. The importer keeps the records themselves. */
export function noteUnknown(conversation: Conversation | undefined, records: readonly Json[]): void {
  const shapes = records.filter((record) => holdsText(record)).map((record) => shapeIn(record))
  if (conversation) addUnknown(conversation, { records: shapes.length, shapes })
}

/** A record of an unknown kind as a part, which the reader shows and no share holds by default. None if it has no words. */
export const unknownParts = (kind: string, raw: JsonObject): Part[] => (holdsText(raw) ? [{ type: 'unknown', kind, raw }] : [])
