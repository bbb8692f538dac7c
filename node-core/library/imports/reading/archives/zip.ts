/** Lists ZIP archives, rejecting unsafe or malformed entries. */

import type { Entry, ZipFile } from 'yauzl'
import yauzl from 'yauzl'
import { VivimError } from '../../../../contract/errors.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import type { ExportFile } from '../../formats/format.ts'
import type { RandomAccess } from '../access.ts'
import { sliceAccess } from '../access.ts'
import { importError } from '../errors.ts'
import { exportFile } from '../export-file.ts'
import { Budget, defaultLimits } from '../limits.ts'
import { isLinkEntry, isSystemFile, safeName } from '../names.ts'
import { ArchiveReader } from './zip-reader.ts'
import type { ZipEntryInfo } from './zip-unpack.ts'
import { dataStart, unpack } from './zip-unpack.ts'

/** A file of an archive, which may also be readable at any position. */
export interface ArchiveFile extends ExportFile {
  /** Random access to an uncompressed entry. Undefined for a compressed one. */
  inPlace(): Promise<RandomAccess | undefined>
}

const stored = 0
const deflate = 8

/** Whether the bytes start with a ZIP signature, including that of an empty archive. */
export const looksZipped = (head: Uint8Array): boolean =>
  head[0] === 0x50 && head[1] === 0x4b && ((head[2] === 3 && head[3] === 4) || (head[2] === 5 && head[3] === 6))

/**
 * Lists an archive without extracting it. Files are readable while `access` is open. Any bad entry rejects the archive:
 * `import-unsafe-name` (traversal, absolute path, drive letter, backslash, NUL, device, duplicate),
 * `import-encrypted`, `import-bomb` (count, size, ratio), `import-damaged` (truncated, overlapping, inconsistent),
 * `import-unknown-format` (unsupported compression).
 * Streams throw `import-bomb` above the declared size, and `import-damaged` below it or on a checksum mismatch.
 */
export async function openZip(access: RandomAccess, name: string, budget = new Budget(defaultLimits)): Promise<ArchiveFile[]> {
  const entries = await list(access, name, budget)
  const seen = new Set<string>()
  for (const entry of entries) {
    if (seen.has(entry.name)) throw importError('import-unsafe-name', { archive: name, name: entry.name }, importReason('twice'))
    seen.add(entry.name)
  }
  return entries
    .filter((entry) => !entry.name.endsWith('/') && !isSystemFile(entry.name))
    .map((entry) => ({
      ...exportFile(entry.name, entry.unpacked, (signal, first) => unpack(access, entry, signal, first)),
      inPlace: async () => (entry.deflated ? undefined : sliceAccess(access, await dataStart(access, entry), entry.unpacked)),
    }))
}

async function list(access: RandomAccess, name: string, budget: Budget): Promise<ZipEntryInfo[]> {
  const entries: ZipEntryInfo[] = []
  let zip: ZipFile | undefined
  try {
    const reader = new ArchiveReader(access)
    zip = await yauzl.fromRandomAccessReaderPromise(reader, access.size, {
      autoClose: false,
      decodeStrings: false,
      validateEntrySizes: false,
    })
    const directory = position(zip)
    for await (const entry of zip.eachEntry()) {
      const listed = accept(name, entry, budget)
      if (listed) entries.push(listed)
    }
    if (await reader.continues(position(zip))) throw importError('import-damaged', name, importReason('more-entries'))
    assertNoOverlap(name, entries, directory)
    return entries
  } catch (error) {
    if (error instanceof VivimError) throw error
    const reason = error instanceof Error ? error.message : ''
    if (/encrypt/i.test(reason)) throw importError('import-encrypted', name, importReason('encrypted'), error)
    throw importError('import-damaged', name, importReason('no-zip'), error)
  } finally {
    zip?.close()
  }
}

/** The reader's current offset. yauzl's types declare this field incorrectly. */
const position = (zip: ZipFile): number => Number(zip.readEntryCursor)

/** Checks one entry of the directory; undefined for a link and for the root itself. */
function accept(archive: string, entry: Entry, budget: Budget): ZipEntryInfo | undefined {
  const name = safeName(archive, nameOf(entry))
  if (isLinkEntry(archive, name, entry.externalFileAttributes >>> 16)) {
    budget.take(archive, 0)
    return void budget.skipLink(archive, name)
  }
  if (entry.isEncrypted() || entry.generalPurposeBitFlag & 0x2040) {
    throw importError('import-encrypted', { archive, name }, importReason('encrypted'))
  }
  const { compressedSize: packed, uncompressedSize: unpacked, compressionMethod: method } = entry
  budget.take(archive, unpacked)
  const { ratio, ratioFloor } = budget.limits
  if (unpacked > ratioFloor && unpacked > packed * ratio) {
    throw importError('import-bomb', { archive, name }, importReason('ratio', { packed, unpacked }))
  }
  if (method !== stored && method !== deflate && unpacked > 0) {
    throw importError('import-unknown-format', { archive, name }, importReason('packed-by-method', { method }))
  }
  if (method === stored && packed !== unpacked)
    throw importError('import-damaged', { archive, name }, importReason('two-sizes', { packed, unpacked }))
  const header = entry.relativeOffsetOfLocalHeader
  const place = { archive, name, header, nameLength: entry.fileNameLength, bound: 0 }
  return name === '' ? undefined : { ...place, packed, unpacked, deflated: method === deflate, crc: entry.crc32 }
}

/** Decodes the name as UTF-8 if valid, and otherwise with the declared encoding. */
function nameOf(entry: Entry): string {
  const raw = entry.fileNameRaw
  const utf8 = entry.generalPurposeBitFlag | 0x800
  const decoded = yauzl.getFileNameLowLevel(utf8, raw, entry.extraFields, true)
  return decoded.includes('\ufffd')
    ? yauzl.getFileNameLowLevel(entry.generalPurposeBitFlag, raw, entry.extraFields, true)
    : decoded
}

/** Rejects overlapping entries, a ZIP bomb technique. */
function assertNoOverlap(archive: string, entries: readonly ZipEntryInfo[], directory: number): void {
  const sorted = entries.toSorted((a, b) => a.header - b.header)
  for (const [index, entry] of sorted.entries()) {
    entry.bound = sorted[index + 1]?.header ?? directory
    if (entry.header + 30 + entry.nameLength + entry.packed > entry.bound) {
      throw importError('import-damaged', { archive, name: entry.name }, importReason('overlaps'))
    }
  }
}
