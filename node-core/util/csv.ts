/** How CSV is read, as programs and spreadsheets save it. */
import type { Options } from 'csv-parse'

const MAX_COLUMNS = 16_384

/** Options for `csv-parse`. `limit` is the most characters in a row. */
export const csvOptions = (delimiter: string, limit: number): Options => ({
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
