/** Reads the backup of one account with its recovery phrase. */
import { openRandomAccess } from '../../adapters/random-access-file.ts'
import type { Did } from '../../contract/ids.ts'
import { blobIdOf } from '../../crypto/blob-id.ts'
import { digestStream } from '../../log/encoding/cid.ts'
import { accountMagic, type BackupRecord, LENGTH_BYTES, parseRecord } from './account-format.ts'
import { damaged } from './format.ts'
import { asDamage, type BackupProgress, openFrames, recoveryKeyOf } from './open.ts'

type FileRecord = Extract<BackupRecord, { type: 'file' }>

export interface AccountBackup extends AsyncDisposable {
  readonly account: Did
  readonly created: number
  readonly size: number
  /** How many damaged parts it lacks. */
  readonly damaged: number
  /** The records after `start`. The last one is `end`. Errors: `backup-damaged`, `cancelled`. */
  records(
    onProgress?: BackupProgress,
    signal?: AbortSignal,
  ): AsyncIterable<Exclude<BackupRecord, FileRecord> | (FileRecord & { bytes: AsyncIterable<Uint8Array> })>
}

/** Undefined if `path` is anything but an account's backup. Errors: those of `openBackup`. */
export async function openAccountBackup(path: string, phrase: string): Promise<AccountBackup | undefined> {
  await using cleanup = new AsyncDisposableStack()
  const access = await openRandomAccess(path).catch(() => undefined)
  if (!access) return undefined
  cleanup.defer(() => access.close())
  const magic = await access.read(0, accountMagic.length).catch(() => undefined)
  if (!magic || !accountMagic.equals(magic)) return undefined
  const { reader } = await openFrames(access, recoveryKeyOf(phrase), accountMagic)

  async function* range(start: number, length: number, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    if (start + length > reader.size) throw damaged('The file ends too early.')
    try {
      yield* reader.stream(start, start + length, signal)
    } catch (error) {
      throw asDamage(error)
    }
  }
  async function recordAt(position: number, signal?: AbortSignal): Promise<{ record: BackupRecord; next: number }> {
    async function read(start: number, length: number): Promise<Buffer> {
      const pieces: Uint8Array[] = []
      for await (const piece of range(start, length, signal)) pieces.push(piece)
      return Buffer.concat(pieces)
    }
    const length = (await read(position, LENGTH_BYTES)).readUInt32BE()
    return { record: parseRecord(await read(position + LENGTH_BYTES, length)), next: position + LENGTH_BYTES + length }
  }

  const { record: start, next: first } = await recordAt(0)
  if (start.type !== 'start') throw damaged('The first record is missing.')
  const opened = cleanup.move()
  return {
    account: start.account,
    created: start.created,
    size: reader.size,
    damaged: start.damaged ?? 0,
    async *records(onProgress, signal) {
      for (let position = first; ;) {
        const { record, next } = await recordAt(position, signal)
        yield record.type === 'file' ? { ...record, bytes: range(next, record.size, signal) } : record
        position = next + (record.type === 'file' ? record.size : 0)
        onProgress?.(position, reader.size)
        if (record.type === 'end') return
      }
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}

/** Authenticates every byte and checks each file's hash. The events' signatures are checked when they are restored. */
export async function verifyAccountBackup(
  backup: AccountBackup,
  onProgress?: BackupProgress,
  signal?: AbortSignal,
): Promise<void> {
  for await (const record of backup.records(onProgress, signal))
    if (record.type === 'file' && blobIdOf(await digestStream(record.bytes)) !== record.id)
      throw damaged('A file does not match its hash.')
}
