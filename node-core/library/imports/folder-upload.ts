/** Packs an uploaded folder into one archive for import. */
import { importReason } from '../../contract/library/import-reasons.ts'
import type { UploadedFile } from '../../contract/method.ts'
import { displayPath, importError } from './reading/errors.ts'
import { Budget, defaultLimits, type SourceLimits } from './reading/limits.ts'
import { isHiddenPath, isSystemFile, safeName } from './reading/names.ts'

export interface FolderEntry {
  path: string
  /** Milliseconds since 1970. */
  time: number
  compress: boolean
  content: AsyncIterable<Uint8Array>
}
/** Streams entries into a ZIP archive. */
export type Pack = (entries: AsyncIterable<FolderEntry>) => AsyncIterable<Uint8Array>

/**
 * Filters uploaded files by the same rules as a local folder. The first path segment is the selected folder and may be
 * hidden.
 * Errors: `import-unsafe-name`, `import-bomb` (too many files), `import-empty`.
 */
export async function* folderEntries(
  folder: string,
  files: AsyncIterable<UploadedFile>,
  limits: SourceLimits = defaultLimits,
): AsyncGenerator<FolderEntry, void, undefined> {
  const budget = new Budget(limits)
  const seen = new Set<string>()
  for await (const { name, bytes } of files) {
    budget.take(displayPath(folder), 0)
    const path = safeName(folder, name)
    const [first = '', ...inner] = path.split('/')
    if (path === '' || path.endsWith('/'))
      throw importError('import-unsafe-name', { archive: folder, name }, importReason('names-no-file'))
    if (seen.has(path)) throw importError('import-unsafe-name', { archive: folder, name: path }, importReason('twice'))
    seen.add(path)
    if (isSystemFile(path) || isHiddenPath(inner.length > 0 ? [first] : [], inner.length > 0 ? inner : [first])) continue
    yield { path, time: 0, compress: false, content: bytes }
  }
  if (seen.size === 0) throw importError('import-empty', folder, importReason('no-files'))
}
