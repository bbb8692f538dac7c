/** Opens an archive and its nested archives. */
import { importReason } from '../../../../contract/library/import-reasons.ts'
import type { ExportFile } from '../../formats/format.ts'
import type { RandomAccess } from '../access.ts'
import { importError } from '../errors.ts'
import { partNames } from '../names.ts'
import { decompressed, looksCompressed } from './compressed.ts'
import type { OpenContext } from './spool.ts'
import { looksLikeTar, openTar, TAR_HEADER_BYTES } from './tar.ts'
import { type ArchiveFile, looksZipped, openZip } from './zip.ts'

/**
 * Lists an archive's files, with nested export parts as `part.zip!/name`. Uncompressed parts are read in place; others are
 * extracted to the spool. Throws the same errors as {@link openZip}.
 */
export async function openArchive(access: RandomAccess, name: string, opening: OpenContext, level = 0): Promise<ExportFile[]> {
  return await openParts(await openZip(access, name, opening.budget), name, opening, level)
}

/** Whether the bytes start a tar, gzip or zstd file. */
export const looksPacked = (head: Uint8Array): boolean => looksCompressed(head) || looksLikeTar(head)

/** Opens a tar, gzip or zstd file. An archive's entries get `prefix`; a compressed single file keeps its place. */
export async function openPacked(file: ExportFile, prefix: string, opening: OpenContext, level = 0): Promise<ExportFile[]> {
  const plain = looksCompressed(await file.head(4)) ? await decompressed(file, opening.budget, opening.signal) : file
  if (!looksLikeTar(await plain.head(TAR_HEADER_BYTES))) return [plain]
  if (level > opening.budget.limits.depth) throw importError('import-bomb', file.path, importReason('nested'))
  return prefixed(prefix, await openParts(await openTar(plain, opening), file.path, opening, level))
}

/** Replaces the entries that are parts of the export with their contents. */
async function openParts(
  entries: readonly (ExportFile | ArchiveFile)[],
  name: string,
  opening: OpenContext,
  level: number,
): Promise<ExportFile[]> {
  const parts = partNames(entries.map((entry) => entry.path))
  const files: ExportFile[][] = []
  for (const entry of entries) {
    const head = parts.has(entry.path) ? await entry.head(TAR_HEADER_BYTES) : undefined
    if (head && looksZipped(head)) {
      const inner = `${name}!/${entry.path}`
      if (level >= opening.budget.limits.depth) throw importError('import-bomb', inner, importReason('nested'))
      const unpacked = ('inPlace' in entry && (await entry.inPlace())) || (await spooled(entry, opening))
      opening.close(unpacked)
      files.push(prefixed(`${entry.path}!/`, await openArchive(unpacked, inner, opening, level + 1)))
    } else files.push(head && looksPacked(head) ? await openPacked(entry, `${entry.path}!/`, opening, level + 1) : [entry])
  }
  return files.flat()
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
