/** Helpers for formats with many JSON files. A damaged file affects only its own conversations. */

import type { Json } from '../../../contract/content.ts'
import { isVivimError } from '../../../contract/errors.ts'
import { type ImportReason, importReason } from '../../../contract/library/import-reasons.ts'
import { jsonElements, notJson } from '../reading/json.ts'
import { lines } from '../reading/lines.ts'
import type { ExportFile, ImportItem, OnLine } from './format.ts'

/** A file's top-level JSON value, or one element of its top-level array. */
export interface Document {
  file: ExportFile
  index: number
  value: Json
}
export type Unreadable = Extract<ImportItem, { type: 'unreadable' }>

/**
 * Yields each file's JSON values in order, and `unreadable` for parse failures. Throws `import-damaged` if the source's only
 * file is damaged.
 */
export async function* documents(
  files: readonly ExportFile[],
  signal: AbortSignal,
  alone = files.length === 1,
): AsyncIterable<Document | Unreadable> {
  for (const file of files) {
    signal.throwIfAborted()
    try {
      for await (const element of jsonElements(file, { signal })) {
        if ('error' in element) yield { type: 'unreadable', ref: `${file.path} #${element.index + 1}`, reason: element.error }
        else yield { file, index: element.index, value: element.value }
      }
    } catch (error) {
      yield damaged(alone, error)
    }
  }
}

/** `text` is the raw line if it could be decoded but not parsed. `last` marks the file's final line. */
export type JsonLine = { number: number; value: Json } | { number: number; error: ImportReason; text?: string; last?: true }

/** Parses JSON Lines. Blank lines are skipped but count towards `number`. */
export async function* jsonLines(file: ExportFile, signal: AbortSignal, onLine?: OnLine): AsyncIterable<JsonLine> {
  let broken: { number: number; error: ImportReason; text?: string } | undefined
  for await (const line of lines(file, { signal })) {
    if (broken) yield broken
    broken = undefined
    const parsed = 'error' in line ? line : parsedLine(line.number, line.text)
    if ('value' in parsed) onLine?.(parsed.number, parsed.value)
    if ('value' in parsed || 'error' in line) yield parsed
    else {
      const { rest, records } = trailingRecords(line.number, line.text)
      if (records.length === 0) broken = parsed
      else if (rest !== '') yield parsed
      yield* records
    }
  }
  if (broken) yield { ...broken, last: true }
}

/** Reports a line that is not JSON. A final line is only a warning, because a running session is often cut off there. */
export const brokenLine = (file: ExportFile, line: Extract<JsonLine, { error: unknown }>): ImportItem =>
  line.last
    ? { type: 'warning', ref: `${file.path} line ${line.number}`, reason: importReason('last-line') }
    : { type: 'unreadable', ref: `${file.path} line ${line.number}`, reason: line.error }

/** Recovers complete records that were appended to a line without a line break. Linear in the line's length. */
function trailingRecords(number: number, text: string): { rest: string; records: JsonLine[] } {
  const records: JsonLine[] = []
  let rest = text.trim()
  while (rest.endsWith('}')) {
    const start = objectStart(rest)
    const before = rest.slice(0, start).trimEnd()
    const record = parsedLine(number, rest.slice(start))
    // After these marks, the object is more likely a value inside the truncated record.
    if (!('value' in record) || /(?:":|\[|\},)$/.test(before.slice(-2))) break
    records.push(record)
    rest = before
  }
  return { rest, records: records.reverse() }
}

/** The offset of the brace that matches the final one, or 0. */
function objectStart(text: string): number {
  let depth = 0
  let quoted = false
  for (let at = text.length - 1; at > 0; at--) {
    if (text[at] === '"') {
      let slashes = 0
      while (text[at - 1 - slashes] === '\\') slashes++
      if (slashes % 2 === 0) quoted = !quoted
    } else if (!quoted && text[at] === '}') depth++
    else if (!quoted && text[at] === '{' && --depth === 0) return at
  }
  return 0
}

function parsedLine(number: number, text: string): JsonLine {
  try {
    const value: Json = JSON.parse(text)
    return { number, value }
  } catch (error) {
    return { number, error: notJson(error), text }
  }
}

/**
 * Converts a damaged-file error to an `unreadable` entry. Rethrows other errors, or any error if this is the only file
 * (`alone`).
 */
export function damaged(alone: boolean, error: unknown): Unreadable {
  if (alone || !isVivimError(error, 'import-damaged', 'import-too-large', 'import-empty', 'database-locked') || !error.fault)
    throw error
  return { type: 'unreadable', ...error.fault }
}
