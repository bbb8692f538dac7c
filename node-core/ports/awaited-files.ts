/** Files that the library references but has not received yet. */
import type { BlobId } from '../contract/ids.ts'

/** A partial download. Each piece is a separate blob until the file is complete. */
export interface FilePieces {
  /** Bytes of the whole file. */
  size: number
  /** In file order: each piece's blob id, content size and size on disk. */
  pieces: [blob: BlobId, bytes: number, added: number][]
}
export interface AwaitedFile {
  /** Sort key, used as the paging cursor. */
  name: Uint8Array
  id: BlobId
  pieces: FilePieces | undefined
}

export interface AwaitedFiles {
  /** Missing files after a cursor, in order. Empty during a library rebuild. */
  list(account: number, after: Uint8Array, limit: number): Promise<AwaitedFile[]>
  count(account: number): Promise<number>
  get(account: number, id: BlobId): Promise<AwaitedFile | undefined>
  /** Whether some conversation uses a file. */
  isUsed(account: number, id: BlobId): Promise<boolean>
  /** Saves download progress. */
  keep(account: number, id: BlobId, pieces: FilePieces | undefined): Promise<void>
  /** Marks files as received. */
  arrived(account: number, ids: readonly BlobId[]): Promise<void>
}
