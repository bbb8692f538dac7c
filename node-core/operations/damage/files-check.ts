/** Checks stored files. A damaged one stays on disk, and is awaited like one that has not synced. */
import { awaitedPlace, blobName } from '../../base/files/index.ts'
import type { Writer } from '../../base/writer.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { BlobId } from '../../contract/ids.ts'
import { type AccountRef, describeFile } from '../../library/conversations/index.ts'
import { sealCell } from '../../log/cells.ts'
import { listQuery } from '../../log/damage/rows.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'

export interface FileCheckDeps {
  reader: Reader
  keysOf: KeysOf
  blobs: Blobs
}
export interface FileState {
  bytes: number
  /** Why it cannot be read. */
  fault?: string
  /** False for a file that may still be on another device, or was deleted meanwhile. */
  isDamaged: boolean
  isAwaited: boolean
}

// The root key has a chain too, so a third one is another device's.
const selectState = `SELECT (SELECT count(*) FROM blob_awaited WHERE account = ? AND name = ?) AS awaited,
  (SELECT count(*) FROM blob WHERE account = ? AND name = ?) + (SELECT count(*) FROM blob_ref WHERE account = ? AND name = ?) AS uses,
  (SELECT count(*) FROM device WHERE account = ?) AS chains`

/** Reads a whole file. */
export async function fileState({ reader, keysOf, blobs }: FileCheckDeps, account: AccountRef, id: BlobId): Promise<FileState> {
  const key = [account.id, blobName(keysOf(account.id), id)]
  const stored = () =>
    reader.get<Record<'awaited' | 'uses' | 'chains', number>>(selectState, [...key, ...key, ...key, account.id])
  // Before the file is read, because it may arrive meanwhile.
  const isAwaited = Boolean((await stored())?.awaited)
  let bytes = 0
  try {
    for await (const piece of blobs.read(account.did, id)) bytes += piece.length
    return { bytes, isDamaged: false, isAwaited }
  } catch (error) {
    if (!isVivimError(error, 'blob-not-found', 'storage-corrupt')) throw error
    const { uses = 0, chains = 0 } = (await stored()) ?? {}
    const mayArrive = error.code === 'blob-not-found' && isAwaited && chains > 2
    return { bytes, fault: error.message, isDamaged: uses > 0 && !mayArrive, isAwaited }
  }
}

/** Lists a damaged file, and takes an intact one off the list. */
export async function checkFile(
  deps: FileCheckDeps & { writer: Pick<Writer, 'write' | 'arrived'> },
  account: AccountRef,
  id: BlobId,
): Promise<FileState> {
  const state = await fileState(deps, account, id)
  if (!state.fault && state.isAwaited) await deps.writer.arrived(account.id, [id])
  if (!state.isDamaged) return state
  const keys = deps.keysOf(account.id)
  const name = blobName(keys, id)
  await deps.writer.write([
    listQuery(account.id, {
      kind: 'file',
      name: name.toHex(),
      pauses: 0,
      ...(await describeFile(deps.reader, account.id, keys, id)),
    }),
    {
      sql: 'INSERT INTO blob_awaited (account, name, sealed) VALUES (?, ?, ?) ON CONFLICT DO NOTHING',
      parameters: [account.id, name, sealCell(keys, awaitedPlace(account.id, name, 'sealed'), { id, unread: [] })],
    },
  ])
  return state
}
