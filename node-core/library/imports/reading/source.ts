/** Opens the selected files and folders as one export. */

import { basename } from 'node:path'
import { throwIfCancelled } from '../../../contract/errors.ts'
import { importReason } from '../../../contract/library/import-reasons.ts'
import type { ExportFile, ExportSource } from '../formats/format.ts'
import type { RandomAccess } from './access.ts'
import { looksPacked, openArchive, openPacked, prefixed } from './archives/archive.ts'
import type { OpenContext, Spool } from './archives/spool.ts'
import { TAR_HEADER_BYTES } from './archives/tar.ts'
import { looksZipped } from './archives/zip.ts'
import { importError } from './errors.ts'
import { plainFile } from './export-file.ts'
import type { SourceLimits } from './limits.ts'
import { Budget, defaultLimits } from './limits.ts'
import { filesWithin, folderFiles, folderWithin } from './local.ts'
import { baseName, isArchiveName, partNames } from './names.ts'

/** `name` is the file's display name. */
export type Input =
  | { kind: 'file'; name: string; access: RandomAccess }
  | { kind: 'folder'; path: string }
  /** Paths relative to `folder`. A single path may be an archive or, with a trailing slash, a subfolder. */
  | { kind: 'files'; folder: string; paths: readonly string[] }

/**
 * Opens and lists the inputs, reading only headers. ZIPs are detected by magic bytes. A single archive's files are at the
 * root; otherwise paths start with the container name (`export.zip!/conversations.json`).
 * Takes ownership of each `access` and closes it on disposal or failure.
 * Errors: `import-empty`, `cancelled`, and those of {@link openArchive} and {@link folderFiles}.
 */
export async function openSource(
  inputs: readonly Input[],
  spool: Spool,
  limits: SourceLimits = defaultLimits,
  signal?: AbortSignal,
): Promise<ExportSource & AsyncDisposable> {
  const closing = new Set<RandomAccess>()
  for (const input of inputs) if (input.kind === 'file') closing.add(input.access)
  const close = async (): Promise<void> => {
    const all = [...closing].reverse()
    closing.clear()
    await Promise.all(all.map((access) => access.close()))
  }
  const opening: OpenContext = {
    budget: new Budget(limits),
    spool,
    close: (access) => closing.add(access),
    ...(signal && { signal }),
  }
  try {
    const files = await openAll(inputs, opening)
    throwIfCancelled(signal)
    const name = nameOf(inputs)
    const [link] = opening.budget.skipped
    if (link && files.length === 0) throw importError('import-unsafe-name', link.ref, importReason('link'))
    if (files.every((file) => file.size === 0)) throw importError('import-empty', name, importReason('empty'))
    assertUniquePaths(files)
    return { files, name, skipped: opening.budget.skipped, [Symbol.asyncDispose]: close }
  } catch (error) {
    await close()
    throw error
  }
}

async function openAll(inputs: readonly Input[], opening: OpenContext): Promise<ExportFile[]> {
  const files: ExportFile[] = []
  const names = new Set<string>()
  for (const input of inputs) {
    throwIfCancelled(opening.signal)
    if (input.kind === 'files') {
      files.push(...(await openFiles(input.folder, input.paths, opening)))
      continue
    }
    const own = input.kind === 'file' ? baseName(input.name.replaceAll('\\', '/')) || 'file' : basename(input.path) || 'folder'
    const name = uniqueName(names, own)
    const alone = inputs.length === 1
    if (input.kind === 'folder') files.push(...prefixed(alone ? '' : `${name}/`, await openFolder(input.path, opening)))
    else files.push(...(await openFile(name, input.access, alone, opening)))
  }
  return files
}

async function openFile(name: string, access: RandomAccess, alone: boolean, opening: OpenContext): Promise<ExportFile[]> {
  if (access.size === 0) throw importError('import-empty', name, importReason('empty'))
  const head = await access.read(0, TAR_HEADER_BYTES)
  if (looksZipped(head)) return prefixed(alone ? '' : `${name}!/`, await openArchive(access, name, opening))
  const other = otherArchive(head)
  if (other) throw importError('import-unknown-format', name, importReason('packed-with', { program: other }))
  if (/\.zip$/i.test(name) && !looksPacked(head)) throw importError('import-damaged', name, importReason('no-zip-head'))
  opening.budget.take(name, access.size)
  const file = plainFile(name, access)
  return looksPacked(head) ? await openPacked(file, alone ? '' : `${name}!/`, opening) : [file]
}

async function openFiles(folder: string, paths: readonly string[], opening: OpenContext): Promise<ExportFile[]> {
  const [first = ''] = paths
  if (paths.length === 1 && first.endsWith('/')) return await openFolder(await folderWithin(folder, first), opening)
  const listed = await filesWithin(folder, paths, opening.budget)
  const [only] = listed
  if (!only || listed.length > 1) return listed.map(({ file }) => file)
  const access = await only.access()
  opening.close(access)
  return await openFile(baseName(only.file.path), access, true, opening)
}

async function openFolder(path: string, opening: OpenContext): Promise<ExportFile[]> {
  const listed = await folderFiles(path, opening.budget)
  const parts = partNames(listed.map(({ file }) => file.path))
  const files: ExportFile[] = []
  for (const { file, access } of listed) {
    // Top-level archives are downloaded export parts, except ChatGPT's `file-…` attachments.
    const part = parts.has(file.path) || (/^(?!file[-_])[^/]*$/i.test(file.path) && isArchiveName(file.path))
    if (part && looksZipped(await file.head(4))) {
      const archive = await access()
      opening.close(archive)
      files.push(...prefixed(`${file.path}!/`, await openArchive(archive, file.path, opening)))
    } else if (part && looksPacked(await file.head(TAR_HEADER_BYTES)))
      files.push(...(await openPacked(file, `${file.path}!/`, opening)))
    else files.push(file)
  }
  return files
}

const nameOf = (inputs: readonly Input[]): string => {
  const [first] = inputs
  const name = first === undefined ? 'nothing' : nameOfOne(first)
  return inputs.length > 1 ? `${name} and ${inputs.length - 1} more` : name
}

const nameOfOne = (input: Input): string =>
  input.kind === 'file' ? input.name : basename(input.kind === 'folder' ? input.path : input.folder)

/** Makes `name` unique by appending ` (2)`, ` (3)` and so on. */
function uniqueName(names: Set<string>, name: string): string {
  let free = name
  for (let count = 2; names.has(free); count++) free = `${name} (${count})`
  names.add(free)
  return free
}

/** Rejects duplicate paths. An entry name containing `!/` could collide with a nested archive's file. */
function assertUniquePaths(files: readonly ExportFile[]): void {
  const seen = new Set<string>()
  for (const { path } of files) {
    if (seen.has(path)) throw importError('import-unsafe-name', path, importReason('twice'))
    seen.add(path)
  }
}

/** Identifies common unsupported archive formats. */
function otherArchive(head: Uint8Array): string | undefined {
  const starts = (...bytes: number[]): boolean => bytes.every((byte, index) => head[index] === byte)
  if (starts(0x37, 0x7a, 0xbc, 0xaf)) return '7-Zip'
  if (starts(0x52, 0x61, 0x72, 0x21)) return 'RAR'
  if (starts(0xfd, 0x37, 0x7a, 0x58)) return 'xz'
  return undefined
}
