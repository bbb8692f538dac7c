/** Writes one of Claude's cards, such as a recipe, a quiz or an itinerary, as a list with one line for each of its records. */
import type { Json, JsonObject } from '../../../../contract/content.ts'
import { arr, num, obj, objects, text } from '../fields.ts'

const MAX_DEPTH = 6
/** Fields that only set how a card looks or behaves. */
const setting = /(?:^|_)(?:ids?|colou?r|icon|style|mode|layout|type|lang|index)$|itude$|^show_|_feedback$/
/** Fields whose values are clear without a label. */
const unlabelled = /^(?:value|title|name|label|text|content|description|summary|prompt|question|url)$/
const heading = /^(?:title|name|prompt|question)$/

function labelOf(name: string): string {
  const words = name.replace(/^base_|_(?:id|seconds)$/g, '').replaceAll('_', ' ')
  return words.charAt(0).toUpperCase() + words.slice(1)
}
const durationOf = (seconds: number): string => (seconds % 60 === 0 ? `${seconds / 60} min` : `${seconds} s`)

/** A field such as `correct_option_id` names one of the record's own items. */
function namedItem(record: JsonObject, id: Json): string | undefined {
  const item = Object.values(record)
    .flatMap(objects)
    .find((one) => one['id'] === id)
  return text(item?.['text'] ?? item?.['label'] ?? item?.['name'])
}

function wordsOf(record: JsonObject, name: string, value: Json): string | undefined {
  const shown = text(value) ?? num(value)?.toString()
  if (shown === undefined) return undefined
  const named = name.endsWith('_id') ? namedItem(record, value) : undefined
  if (named) return `${labelOf(name)}: ${named}`
  if (setting.test(name) || (name === 'unit' && 'amount' in record)) return undefined
  if (name === 'amount') return `${shown} ${text(record['unit']) ?? ''}`.trim()
  if (unlabelled.test(name)) return shown
  return `${labelOf(name)}: ${name.endsWith('_seconds') && Number(shown) > 0 ? durationOf(Number(shown)) : shown}`
}

/** A quiz's solution follows its options. */
const isSolution = (name: string): boolean => /^(?:correct_|answer|explanation)/.test(name)

function linesOf(value: Json, depth: number): string[] {
  if (value === null || depth > MAX_DEPTH) return []
  const list = arr(value)
  if (list) return list.flatMap((one) => linesOf(arr(one) ? { value: one } : one, depth))
  const record = obj(value) ?? { value }
  const fields = Object.entries(record).sort(([a], [b]) => Number(heading.test(b)) - Number(heading.test(a)))
  const lineOf = (isLate: boolean): string =>
    fields.flatMap(([name, field]) => (isSolution(name) === isLate && wordsOf(record, name, field)) || []).join(' · ')
  const lists = fields.flatMap(([name, field]) => {
    const lines = typeof field === 'object' && !setting.test(name) ? linesOf(field, depth + 1) : []
    return lines.length > 0 ? { name, lines } : []
  })
  const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`)
  const inner = lists.flatMap(({ name, lines }) => (lists.length > 1 ? [`- ${labelOf(name)}`, ...indented(lines)] : lines))
  const [words, solution] = [lineOf(false), lineOf(true)]
  if (solution) inner.push(`- ${solution}`)
  return words ? [`- ${words}`, ...indented(inner)] : inner
}

/** A recipe's steps name an ingredient by its id, as `{0001}`. */
export function cardList(input: JsonObject): string {
  const names = new Map(objects(input['ingredients']).map(({ id, name }) => [`{${id}}`, text(name)]))
  return linesOf(input, 0)
    .join('\n')
    .replace(/\{\w{1,20}\}/g, (mark) => names.get(mark) ?? mark)
}
