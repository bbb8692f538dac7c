/** Validates a whole export before anything is stored, so that damage cannot cause a partial import. */
import { type ImportFault, importReason } from '../../../contract/library/import-reasons.ts'
import { headerCandidates } from '../../../util/csv.ts'
import type { ExportFile, ExportSource } from '../formats/format.ts'
import { csvRows } from './csv.ts'
import { importError } from './errors.ts'
import { jsonOf } from './json.ts'
import { JsonScanner } from './json-scanner.ts'
import { levelLimit } from './limits.ts'
import { assertText } from './lines.ts'
import { isAttachment, isDatabaseName } from './names.ts'
import { utf8Check } from './utf8.ts'

/** Files up to this size are parsed directly, because the scanner rejects top-level scalars. */
const smallDocument = 4096
/** Bytes searched for the closing tag at the end of an HTML file. */
const tailBytes = 4096
/** Bytes searched for the first lines of a file without an extension. */
const firstLinesBytes = 256 * 1024

/**
 * Reads every file, verifying checksums, JSON structure and text encoding. Attachments may hold anything. Invalid JSON
 * elements are reported later and do not stop the import. Calls `onProgress` with byte counts after each chunk.
 * Returns the uncompressed size and warnings about invalid UTF-8.
 * Errors: `import-damaged`, `import-empty`, `import-bomb` (each with a location), `cancelled`.
 */
export async function validateSource(
  source: ExportSource,
  signal?: AbortSignal,
  onProgress?: (done: number, total: number) => void,
): Promise<{ bytes: number; warnings: ImportFault[] }> {
  const total = source.files.reduce((sum, file) => sum + file.size, 0)
  let bytes = 0
  const alone = source.files.length === 1
  const warnings: ImportFault[] = []
  for (const file of source.files) {
    // A running program changes these files, so SQLite checks them when it reads its snapshot.
    if (file.readBy || (file.local !== undefined && isDatabaseName(file.path, true))) {
      bytes += file.size
      continue
    }
    let text = utf8Check()
    const counted: ExportFile = {
      ...file,
      stream: async function* (...asked) {
        text = utf8Check()
        for await (const piece of file.stream(...asked)) {
          text.push(piece)
          yield piece
          bytes += piece.length
          onProgress?.(bytes, total)
        }
      },
    }
    await checkFile(counted, alone, signal)
    const wrong = isText(file.path) ? text.wrong() : undefined
    if (wrong !== undefined) warnings.push({ ref: file.path, reason: importReason('not-utf8-throughout', { byte: wrong }) })
  }
  return { bytes, warnings }
}

const extensionOf = (path: string): string => /\.([a-z0-9]+)$/i.exec(path)?.[1]?.toLowerCase() ?? ''
const isText = (path: string): boolean =>
  !isAttachment(path) && (extensionOf(path) === 'json' || knownText.has(extensionOf(path)))

async function checkFile(file: ExportFile, alone: boolean, signal?: AbortSignal): Promise<void> {
  const ending = extensionOf(file.path)
  if (file.size === 0 && !alone) return
  if (isAttachment(file.path)) await checkBytes(file, '', false, signal)
  else if (ending === 'json' || (alone && !knownText.has(ending) && (await beginsLikeJson(file)))) await checkJson(file, signal)
  else if (alone && ending === 'csv') await checkCsv(file, signal)
  else await checkBytes(file, ending, alone, signal)
}

const knownText = new Set(['jsonl', 'ndjson', 'csv', 'tsv', 'html', 'htm', 'md', 'txt'])

/** JSON Lines do not count, because a damaged line costs only itself. Their lines are whole objects. */
async function beginsLikeJson(file: ExportFile): Promise<boolean> {
  const head = new TextDecoder().decode(await file.head(firstLinesBytes)).trim()
  const lines = head.split(/\s*\n/, 5)
  const isRecord = (line = ''): boolean => line.startsWith('{') && jsonOf(Buffer.from(line)) !== undefined
  const isLines = lines.length > 1 && head.startsWith('{') && (isRecord(lines[0]) || lines.filter(isRecord).length > 1)
  return /^[[{]/.test(head) && !isLines
}

async function checkCsv(file: ExportFile, signal?: AbortSignal): Promise<void> {
  const header = headerCandidates(new TextDecoder().decode(await file.head(smallDocument))).find(({ names }) => names.length > 2)
  for await (const _row of csvRows(file, { delimiter: header?.delimiter ?? ',', ...(signal && { signal }) }));
}

/** Accepts concatenated documents, because some programs write JSON Lines to `.json` files. */
async function checkJson(file: ExportFile, signal?: AbortSignal): Promise<void> {
  if (file.size <= smallDocument && jsonOf(await file.bytes(smallDocument, signal)) !== undefined) {
    for await (const _piece of file.stream(signal));
    return
  }
  const scanner = new JsonScanner(file.path, { limit: 0, levels: levelLimit, many: true })
  for await (const piece of file.stream(signal)) {
    for (const _found of scanner.push(Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength)));
  }
  scanner.finish()
}

async function checkBytes(file: ExportFile, ending: string, alone: boolean, signal?: AbortSignal): Promise<void> {
  let first = true
  let tail = ''
  for await (const piece of file.stream(signal, 'borrowed')) {
    if (first && knownText.has(ending)) assertText(file.path, piece)
    first = false
    if (alone && ending.startsWith('htm'))
      tail = (tail + Buffer.from(piece.subarray(-tailBytes)).toString('latin1')).slice(-tailBytes)
  }
  // A standalone page has no archive checksum, so detect truncation by its closing tag.
  if (alone && ending.startsWith('htm') && file.size > tailBytes && !/<\/html\s*>/i.test(tail) && (await isWholePage(file))) {
    throw importError('import-damaged', file.path, importReason('breaks-off', { byte: file.size }))
  }
}

/** An element that was copied from a page has no `html` tag to close. */
const isWholePage = async (file: ExportFile): Promise<boolean> =>
  /<(?:!doctype )?html\b/i.test(new TextDecoder().decode(await file.head(tailBytes)))
