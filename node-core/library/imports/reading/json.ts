/** The elements of a JSON file of any size, one at a time. */

import { attempt } from '../../../contract/attempt.ts'
import type { Json } from '../../../contract/content.ts'
import { throwIfCancelled } from '../../../contract/errors.ts'
import { type ImportReason, importReason } from '../../../contract/library/import-reasons.ts'
import type { ExportFile } from '../formats/format.ts'
import type { Scanned } from './json-scanner.ts'
import { JsonScanner } from './json-scanner.ts'
import { elementLimit, levelLimit } from './limits.ts'
import { decode } from './text.ts'
import { firstNotUtf8, notUtf8 } from './utf8.ts'

/** `index` counts from 0. */
export type JsonElement = { index: number; value: Json } | { index: number; error: ImportReason }

export interface JsonOptions {
  /**
   * Key path to the array, such as `['data', 'chats']`. An object there is one element; a missing path yields nothing.
   * Defaults to the root array, the root's `conversations` or `chats` array, or the root object itself.
   */
  at?: readonly string[]
  /** Maximum element size in bytes. Defaults to {@link elementLimit}. */
  limit?: number
  signal?: AbortSignal
}

/**
 * Yields array elements in order. An element that is too large, too deep, or invalid JSON or UTF-8 yields `error`, and
 * reading continues.
 * Errors: `import-damaged` with file and offset (truncated, mismatched brackets, not JSON), `import-empty`, `cancelled`.
 */
export async function* jsonElements(file: ExportFile, options: JsonOptions = {}): AsyncGenerator<JsonElement, void, undefined> {
  const { at, limit = elementLimit, signal } = options
  const scanner = new JsonScanner(file.path, { limit, levels: levelLimit, ...(at && { at }) })
  for await (const chunk of file.stream(signal)) {
    for (const found of scanner.push(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength))) yield parse(found)
    throwIfCancelled(signal)
  }
  scanner.finish()
}

/** Parses a small in-memory document. Returns undefined for invalid JSON or UTF-8. */
export function jsonOf(bytes: Uint8Array): Json | undefined {
  if (firstNotUtf8(bytes) !== undefined) return undefined
  return attempt<Json>(() => JSON.parse(decode(bytes)))
}

function parse(found: Scanned): JsonElement {
  if ('error' in found) return found
  const { index, bytes, start } = found
  const wrong = firstNotUtf8(bytes)
  if (wrong !== undefined) return { index, error: notUtf8(start, wrong) }
  try {
    const value: Json = JSON.parse(decode(bytes))
    return { index, value }
  } catch (error) {
    return { index, error: notJson(error) }
  }
}

/** Reports only the error position, because the parser's message quotes private content. */
export function notJson(error: unknown): ImportReason {
  const position = error instanceof Error ? /position (\d+)/.exec(error.message)?.[1] : undefined
  return position ? importReason('not-json-at', { character: Number(position) }) : importReason('not-json')
}
