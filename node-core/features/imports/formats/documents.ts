/** Helpers for formats with many JSON files. A damaged file affects only its own conversations. */

import type { Json } from '../../../contract/content.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { ImportReason } from '../../../contract/import-reasons.ts'
import { jsonElements, notJson } from '../reading/json.ts'
import { lines } from '../reading/lines.ts'
import type { ExportFile, ImportItem } from './format.ts'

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

/** `text` is the raw line if it could be decoded but not parsed. */
export type JsonLine = { number: number; value: Json } | { number: number; error: ImportReason; text?: string }

/** Parses JSON Lines. Blank lines are skipped but count towards `number`. */
export async function* jsonLines(file: ExportFile, signal: AbortSignal): AsyncIterable<JsonLine> {
  for await (const line of lines(file, { signal })) yield 'error' in line ? line : parsedLine(line.number, line.text)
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
  if (alone || !isVivimError(error, 'import-damaged', 'import-too-large', 'import-empty') || !error.fault) throw error
  return { type: 'unreadable', ...error.fault }
}
