/** Diagnoses a database file that fails to open. */
import { open } from 'node:fs/promises'
import { isVivimError } from '../../contract/errors.ts'
import { fileSize } from '../optional-file.ts'
import { storeFiles } from './files.ts'
import { integrityErrors } from './integrity.ts'
import { applicationId, openReadOnly } from './open.ts'

/** SQLite header offsets (file format, section 1.3). Values are big-endian. */
const header = { length: 100, pageSize: 16, pages: 28, mark: 68 } as const
const magic = Buffer.from('SQLite format 3\0')
const shownDamages = 5

/** Returns the file path and its problems, each phrased to follow the file name. */
export async function examineStore(directory: string): Promise<{ file: string; damages: string[] }> {
  const file = storeFiles(directory).store
  const size = await fileSize(file)
  if (size === undefined) return { file, damages: ['is missing.'] }
  if (size === 0) return { file, damages: ['is empty.'] }
  const head = await beginning(file)
  if (!head.subarray(0, magic.length).equals(magic))
    return {
      file,
      damages: [
        head.every((byte) => byte === 0)
          ? 'begins with zeros: it was overwritten, or never written to the disk.'
          : 'has no SQLite header: it was overwritten or is not a database.',
      ],
    }
  if (head.length < header.length) return { file, damages: [cutOff(size)] }
  if (head.readUInt32BE(header.mark) !== applicationId) return { file, damages: ['is another program’s database.'] }
  const whole =
    (head.readUInt16BE(header.pageSize) === 1 ? 65_536 : head.readUInt16BE(header.pageSize)) * head.readUInt32BE(header.pages)
  // A write-ahead log left by a crash may hold the missing pages.
  const unfinished = ((await fileSize(`${file}-wal`)) ?? 0) > 0
  if (size < whole && !unfinished) return { file, damages: [cutOff(size, whole)] }
  return { file, damages: pageDamages(file, directory) }
}

const cutOff = (size: number, whole?: number): string =>
  `is truncated: ${size} bytes found${whole === undefined ? '' : `, ${whole} expected`}.`

function pageDamages(file: string, directory: string): string[] {
  try {
    const connection = openReadOnly(file, directory)
    try {
      const found = integrityErrors(connection, 'quick')
      const more = found.length - shownDamages
      return [
        ...found.slice(0, shownDamages).map((damage) => `has damaged pages: ${damage}`),
        ...(more > 0 ? [`has ${more} more errors.`] : []),
      ]
    } finally {
      connection.close()
    }
  } catch (error) {
    if (!isVivimError(error, 'storage-corrupt')) throw error
    return ['has damaged pages at the start, so its schema cannot be read.']
  }
}

async function beginning(path: string): Promise<Buffer> {
  const file = await open(path, 'r')
  try {
    const bytes = Buffer.alloc(header.length)
    return bytes.subarray(0, (await file.read(bytes, 0, bytes.length, 0)).bytesRead)
  } finally {
    await file.close()
  }
}
