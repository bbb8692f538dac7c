/** Path helpers and cached file prefixes for format detection. */
import { lines } from '../reading/lines.ts'
import { isJsonLinesName } from '../reading/names.ts'
import type { ExportFile, ExportSource } from './format.ts'

/** Bytes read from a file to detect its format. */
const headBytes = 64 * 1024

/** The last part of a file's path. */
export const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1)
/** The path up to and including the last slash, or the empty string. */
export const dirName = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1)

/** Bounded cache: every format samples the same few files, but an export may hold thousands. */
const heads = new Map<ExportFile, Promise<string>>()
const keptHeads = 32
const decoder = new TextDecoder()

/** Returns the start of a file as text. Only reads of the default 64 KiB are cached. */
export function headText(file: ExportFile, bytes = headBytes): Promise<string> {
  if (bytes !== headBytes) return readHead(file, bytes)
  let head = heads.get(file)
  if (head === undefined) {
    head = readHead(file, bytes)
    heads.set(file, head)
    for (const oldest of heads.keys()) {
      if (heads.size <= keptHeads) break
      heads.delete(oldest)
    }
  }
  return head
}

/** The number of lines of a JSON Lines file that detection gets to see, however long the first ones are. */
const headLines = 6

async function readHead(file: ExportFile, bytes: number): Promise<string> {
  const start = decoder.decode(await file.head(bytes))
  if (!isJsonLinesName(file.path)) return start
  // A crash can leave zero bytes in place of a record.
  let head = start.split('\0').filter(Boolean).join('\n')
  const seen = start.split('\n', headLines).length
  if (file.size <= bytes || seen === headLines || !/^\s*(?:\{|$)/.test(head)) return head
  for await (const line of lines(file, { limit: bytes })) {
    if (line.number > seen && 'text' in line) head += `\n${line.text}`
    if (line.number >= headLines) break
  }
  return head
}

/** Returns the `.json` files, or the source's only file regardless of its name. */
export const jsonFiles = (source: ExportSource): readonly ExportFile[] =>
  source.files.length === 1 ? source.files : source.files.filter(({ path, foreign }) => !foreign && /\.json$/i.test(path))

/** The files whose beginning passes `test`, in the given order. */
export async function filesByHead(files: readonly ExportFile[], test: (head: string) => boolean): Promise<ExportFile[]> {
  const found: ExportFile[] = []
  for (const file of files) if (test(await headText(file))) found.push(file)
  return found
}
