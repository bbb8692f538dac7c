/**
 * Splits messages into units, the smallest pieces that can be shared, tagged or paged. Each Markdown block and each non-text
 * part is one unit.
 * Invariant: the ranges for a given message must never change, because unit ids contain the index.
 */

import type { Json, Message, Part } from '../../../contract/content.ts'
import { withoutMarkers } from '../../../contract/library/inline-markers.ts'
import { findRecalled, withoutRecalled } from '../../../text/recalled.ts'
import { type BlockKind, blocksOf } from './markdown.ts'
import { asMeant } from './meant-fences.ts'

export type UnitKind = BlockKind | 'reasoning' | 'tool-call' | 'tool-result' | 'artifact' | 'attachment' | 'unknown'

export interface Unit {
  /** 0-based index within the message. */
  index: number
  /** Index of the message part it came from. */
  part: number
  kind: UnitKind
  /** Verbatim slice of the part's text. Empty if the part has none. */
  text: string
  /** For code units, the source without fences. */
  code?: string
  language?: string
  /** Offset in the part's text, in UTF-16 code units. */
  start: number
  end: number
  /** Set if it holds what VIVIM told an agent. */
  recalled?: true
}

/** Maximum UTF-16 code units indexed from a tool input, tool result or unknown part. */
const toolLimit = 32 * 1024

/** Longer JSON strings without whitespace are treated as encoded data and not indexed. */
const longestWord = 200

/** A message's units in order, at least one per part. A text part's units concatenate to its text. */
export function unitsOf(message: Pick<Message, 'parts'>): Unit[] {
  const units: Unit[] = []
  message.parts.forEach((part, number) => {
    if (part.type !== 'text') {
      units.push({ index: units.length, part: number, ...singleUnit(part) })
      return
    }
    for (const { start, end, ...block } of asMeant(part.text, blocksOf(part.text))) {
      units.push({ index: units.length, part: number, ...block, text: part.text.slice(start, end), start, end })
    }
  })
  const recalled = findRecalled(message.parts)
  for (const unit of recalled.size > 0 ? units : []) {
    const range = recalled.get(unit.part)
    if (range && range.end > unit.start && (range.start < unit.end || unit.text === '')) unit.recalled = true
  }
  return units
}

export function countUnits({ parts }: Message): number {
  let count = 0
  for (const part of parts) count += part.type === 'text' ? blocksOf(part.text).length : 1
  return count
}

/** Concatenates a message's text parts. */
export function textOf(message: Message): string {
  let text = ''
  for (const part of message.parts) if (part.type === 'text') text += part.text
  return text
}

/** A message's searchable text, with parts separated by newlines. */
export const searchTextOf = (message: Pick<Message, 'parts'>): string =>
  withoutRecalled(message.parts)
    .flatMap(wordsOf)
    .filter((words) => words.length > 0)
    .join('\n')

function singleUnit(part: Exclude<Part, { type: 'text' }>): Omit<Unit, 'index' | 'part'> {
  const text = 'text' in part ? (part.text ?? '') : ''
  const place = { text, start: 0, end: text.length }
  if (part.type === 'code') return { kind: 'code', ...place, code: text, ...(part.language && { language: part.language }) }
  if (part.type === 'artifact') return { kind: 'artifact', ...place, ...(part.language && { language: part.language }) }
  return { kind: part.type, ...place }
}

function wordsOf(part: Part): string[] {
  switch (part.type) {
    case 'text':
      return [withoutMarkers(part.text)]
    case 'code':
      return [part.text]
    case 'reasoning':
      return [part.summary ?? '', part.text]
    case 'tool-call':
      return [part.name, stringsIn(part.input)]
    case 'tool-result':
      return [part.name ?? '', cut(part.text)]
    case 'artifact':
    case 'quote':
      return [part.title ?? '', part.text]
    case 'attachment':
      return [part.name, part.text ?? '']
    case 'unknown':
      return [stringsIn(part.raw)]
  }
}

/** Joins the string values in JSON, skipping keys and encoded data. Iterative, so deep nesting cannot overflow the stack. */
function stringsIn(json: Json): string {
  const waiting: Json[] = [json]
  let words = ''
  while (words.length < toolLimit) {
    const value = waiting.pop()
    if (value === undefined) break
    if (typeof value === 'string') {
      if (value.length <= longestWord || /\s/.test(value.slice(0, longestWord))) words += words ? `\n${value}` : value
    } else if (typeof value === 'object' && value !== null) {
      const inner = Object.values<Json>(value)
      for (let i = inner.length - 1; i >= 0; i--) waiting.push(inner[i] ?? null)
    }
  }
  return cut(words)
}

/** Truncates without splitting a surrogate pair. */
const cut = (text: string): string => (text.length <= toolLimit ? text : text.slice(0, toolLimit).replace(/[\ud800-\udbff]$/, ''))
