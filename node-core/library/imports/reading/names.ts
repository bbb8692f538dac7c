/** Validates and classifies paths in archives and folders. */
import type { VivimError } from '../../../contract/errors.ts'
import { type ImportReason, importReason } from '../../../contract/library/import-reasons.ts'
import { sourceFacts } from '../../../contract/library/sources.ts'
import { importError } from './errors.ts'

/**
 * Removes `./` and duplicate slashes. Folders end in `/` and the root is empty. Throws `import-unsafe-name` if the path
 * could escape the archive on any platform.
 */
export function safeName(archive: string, name: string): string {
  const unsafe = (why: ImportReason): VivimError => importError('import-unsafe-name', { archive, name }, why)
  if (name.includes('\0')) throw unsafe(importReason('name-nul'))
  if (name.includes('\\')) throw unsafe(importReason('name-backslash'))
  if (name.startsWith('/')) throw unsafe(importReason('name-absolute'))
  if (/^[a-z]:/i.test(name)) throw unsafe(importReason('name-drive'))
  const segments = name.split('/')
  if (segments.includes('..')) throw unsafe(importReason('name-upwards'))
  const folder = segments.at(-1) === '' || segments.at(-1) === '.'
  const kept = segments.filter((segment) => segment !== '' && segment !== '.')
  if (name === '') throw unsafe(importReason('name-empty'))
  return kept.length > 0 && folder ? `${kept.join('/')}/` : kept.join('/')
}

/** Whether the entry is a symlink. Throws `import-unsafe-name` for devices and other special files. */
export function isLinkEntry(archive: string, name: string, mode: number): boolean {
  const kind = mode & 0o170000
  if (kind === 0 || kind === 0o100000 || kind === 0o040000) return false
  if (kind === 0o120000) return true
  throw importError('import-unsafe-name', { archive, name }, importReason('special'))
}

/** Matches operating system metadata files. */
export const isSystemFile = (path: string): boolean =>
  /(^|\/)(__MACOSX\/|\._[^/]*$|\.DS_Store$|Thumbs\.db$|desktop\.ini$)/.test(path)

/** Hidden folders and files that are imported because they contain sessions. */
const sessionFolders = new Set(sourceFacts.flatMap(({ files }) => files?.hidden ?? []))

/** Whether the path is hidden, excepting session folders and their contents. `above` is the path of the selected folder. */
export function isHiddenPath(above: readonly string[], segments: readonly string[]): boolean {
  if (above.some((segment) => sessionFolders.has(segment))) return false
  for (const segment of segments) {
    if (sessionFolders.has(segment)) return false
    if (segment.startsWith('.')) return true
  }
  return false
}

/** Matches attachment paths. Attachments may be malformed and are stored unchanged. */
export const isAttachment = (path: string): boolean =>
  /(^|[/!])file[-_][^/]*$|(^|\/)user-[^/]*\/|-files\/|(^|\/)blobs\/bafkrei[a-z2-7]{52}\.[a-z0-9]{1,8}$/.test(path)

export const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1)

/**
 * Selects nested archives that are parts of the export: all of them if there are no data files, otherwise those with known
 * part names. Other archives are attachments and stay unopened.
 */
export function partNames(paths: readonly string[]): Set<string> {
  const archives = paths.filter(isArchiveName)
  const data = paths.some((path) => /\.(json|jsonl|ndjson|html|csv)$/i.test(path) && !/manifest/i.test(baseName(path)))
  const parts = archives.filter((path) => !data || (exportName.test(baseName(path)) && !isAttachment(path)))
  const all = new Set(paths)
  // A compressed data file is skipped if its extracted copy is beside it.
  const compressed = paths.filter(
    (path) => compressedData.test(path) && !isAttachment(path) && !all.has(path.replace(/\.\w+$/, '')),
  )
  return new Set([...parts, ...compressed])
}

export const isArchiveName = (path: string): boolean => /\.(?:zip|tgz|tzst|tar(?:\.gz|\.zstd?)?)$/i.test(path)
const compressedData = /\.(?:jsonl?|ndjson|csv|html|md)\.(?:gz|zstd?)$/i
const exportName = /^(?:conversations_|takeout|data-|chatgpt|claude|deepseek|grok|[\da-f]{64}-)|-chatgpt-\d/i

/**
 * Whether the name suggests text that a format may read. Google AI Studio's files have no extension. SQLite's journals are not text,
 * and Windows refuses to read `-shm` while another program has it locked.
 */
export const isDataName = (path: string): boolean =>
  !isAttachment(path) &&
  !isDatabaseName(path, true) &&
  (/\.(?:jsonl?|ndjson|[ct]sv|html?|md|markdown|txt)$/i.test(path) || !/\.\w{1,8}$/.test(path))

export const databaseEndings = ['.db', '.sqlite', '.sqlite3', '.vscdb'] as const
/** Matches a SQLite database, or with `journals` also the files that SQLite keeps beside it. */
export const isDatabaseName = (path: string, journals = false): boolean =>
  !isAttachment(path) &&
  databaseEndings.some((ending) => (journals ? path.replace(/-(?:wal|shm|journal)$/, '') : path).toLowerCase().endsWith(ending))

const databases = sourceFacts.flatMap(({ source, files }) =>
  files?.database ? { source, name: new RegExp(`^(?:${files.database.name})$`), sessionIds: files.database.sessionIds } : [],
)
/** The program that gives its database this name. */
export const databaseOwner = (path: string): (typeof databases)[number] | undefined =>
  databases.find(({ name }) => name.test(baseName(path)))

export const isJsonLinesName = (path: string): boolean => /\.(?:jsonl|ndjson)$/i.test(path)
