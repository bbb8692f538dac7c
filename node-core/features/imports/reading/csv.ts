/** Streaming CSV parser (RFC 4180). Quoted fields may contain commas, newlines and doubled quotes. */
import { pipeline, Readable } from 'node:stream'
import { CsvError, parse } from 'csv-parse'
import { importReason } from '../../../contract/import-reasons.ts'
import type { ExportFile } from '../formats/format.ts'
import { importError } from './errors.ts'
import { elementLimit } from './limits.ts'
import { assertText } from './lines.ts'
import { onlyUtf8 } from './utf8.ts'

const MAX_COLUMNS = 16_384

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
  const parser = parse({
    // Some writers leave out the space before a quoted field.
    delimiter: delimiter.length > 1 ? [delimiter, delimiter.trimEnd()] : delimiter,
    bom: true,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_quotes: true,
    relax_column_count: true,
    skip_empty_lines: true,
    max_record_size: limit,
    // Later delimiters count as text, so the size limit also bounds a row of empty fields.
    ignore_last_delimiters: MAX_COLUMNS,
  })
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

/** The rows at the start of a file under each usual delimiter, split naively. Enough to find a header. */
export function headerCandidates(head: string): { delimiter: string; names: string[] }[] {
  const declared = /^"?sep=(.)/i.exec(head)?.[1]
  return head.split(/[\r\n]+/, 30).flatMap((line) =>
    (line.length > 2000 ? [] : declared ? [declared] : [', ', '; ', ',', ';', '\t', '|']).map((delimiter) => ({
      delimiter,
      names: line.split(delimiter),
    })),
  )
}
