/** Opens an archive and its nested archives. */
import { importReason } from '../../../contract/import-reasons.ts'
import type { ExportFile } from '../formats/format.ts'
import type { RandomAccess } from './access.ts'
import { importError } from './errors.ts'
import type { Budget } from './limits.ts'
import { partNames } from './names.ts'
import type { Spool } from './spool.ts'
import { looksZipped, openZip } from './zip.ts'

/** State shared by all archives and folders of a source. */
export interface OpenContext {
  readonly budget: Budget
  readonly spool: Spool
  /** Registers a resource to close with the source. */
  readonly close: (access: RandomAccess) => void
  readonly signal?: AbortSignal
}

/**
 * Lists an archive's files, with nested export parts as `part.zip!/name`. Uncompressed parts are read in place; others are
 * extracted to the spool. Throws the same errors as {@link openZip}.
 */
export async function openArchive(access: RandomAccess, name: string, opening: OpenContext, level = 0): Promise<ExportFile[]> {
  const entries = await openZip(access, name, opening.budget)
  const parts = partNames(entries.map((entry) => entry.path))
  const files: ExportFile[] = []
  for (const entry of entries) {
    if (!parts.has(entry.path) || !looksZipped(await entry.head(4))) {
      files.push(entry)
      continue
    }
    const inner = `${name}!/${entry.path}`
    if (level >= opening.budget.limits.depth) throw importError('import-bomb', inner, importReason('nested'))
    const unpacked = (await entry.inPlace()) ?? (await spooled(entry, opening))
    opening.close(unpacked)
    files.push(...prefixed(`${entry.path}!/`, await openArchive(unpacked, inner, opening, level + 1)))
  }
  return files
}

/** Prepends `prefix` to each file's path. */
export const prefixed = (prefix: string, files: readonly ExportFile[]): ExportFile[] =>
  files.map((file) => ({ ...file, path: prefix + file.path }))

async function spooled(file: ExportFile, opening: OpenContext): Promise<RandomAccess> {
  const writing = await opening.spool.create()
  try {
    for await (const piece of file.stream(opening.signal)) await writing.write(piece)
    return await writing.finish()
  } catch (error) {
    await writing.discard()
    throw error
  }
}
