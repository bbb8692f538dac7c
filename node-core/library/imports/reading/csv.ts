/** Streaming CSV parser (RFC 4180). Quoted fields may contain commas, newlines and doubled quotes. */
import { pipeline, Readable } from 'node:stream'
import { CsvError, parse } from 'csv-parse'
import { importReason } from '../../../contract/library/import-reasons.ts'
import { csvOptions } from '../../../util/csv.ts'
import type { ExportFile } from '../formats/format.ts'
import { importError } from './errors.ts'
import { elementLimit } from './limits.ts'
import { assertText } from './lines.ts'
import { onlyUtf8 } from './utf8.ts'

/**
 * Yields non-blank rows, including the header. Strips a byte order mark. Quotes inside unquoted fields are literal.
 * Errors: `import-damaged` (unterminated quote, invalid UTF-8), `import-too-large` (row over `limit` characters, default
 * {@link elementLimit}), `import-empty`, `cancelled`.
 */
export async function* csvRows(
  file: ExportFile,
  { limit = elementLimit, delimiter = ',', signal }: { limit?: number; delimiter?: string; signal?: AbortSignal } = {},
): AsyncGenerator<string[], void, undefined> {
  if (file.size === 0) throw importError('import-empty', file.path, importReason('empty'))
  assertText(file.path, await file.head(4096))
  const parser = parse(csvOptions(delimiter, limit))
  try {
    // Pipeline errors surface through the iterator.
    yield* pipeline(Readable.from(onlyUtf8(file.path, file.stream(signal)), { objectMode: false }), parser, () => {})
  } catch (error) {
    if (!(error instanceof CsvError)) throw error
    // The parser's error quotes private content, so it is not kept as the cause.
    const row = parser.info.records + 1
    throw error.code === 'CSV_MAX_RECORD_SIZE'
      ? importError('import-too-large', file.path, importReason('row-large', { row, limit }))
      : importError('import-damaged', file.path, importReason('breaks-off-in-quotes', { row }))
  }
}
