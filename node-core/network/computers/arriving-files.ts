/** Joins the pieces of files in memory. Pieces may arrive in any order, more than once, and among those of other files. */
import { Readable } from 'node:stream'
import type { Did } from '../../contract/ids.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Update } from './update.ts'

type Piece = Update['pieces'][number]

/** For each account. One computer mails another at most this many bytes of files in a day. */
const LIMITS = { bytes: 64 * 1024 * 1024, pieces: 256 }

const sizeOf = (pieces: readonly Piece[]): number => pieces.reduce((sum, { bytes }) => sum + bytes.length, 0)

export function createArrivingFiles(blobs: Pick<Blobs, 'put'>, limits = LIMITS) {
  const held = new Map<Did, Piece[]>()
  return {
    /** Stores the piece's file once it is whole. After a storage error, taking the piece again repeats the attempt. */
    async take(account: Did, piece: Piece): Promise<void> {
      const { blob, from, size } = piece
      const pieces = [...(held.get(account) ?? []).filter((one) => one.blob !== blob || one.from !== from), piece]
      while (pieces.length > limits.pieces || sizeOf(pieces) > limits.bytes) pieces.shift()
      held.set(account, pieces)
      const ofFile = pieces.filter((one) => one.blob === blob).sort((a, b) => a.from - b.from)
      if (sizeOf(ofFile) !== size) return
      await blobs.put(account, Readable.from(ofFile.map(({ bytes }) => bytes)))
      held.set(account, held.get(account)?.filter((one) => one.blob !== blob) ?? [])
    },
    forget: (account: Did): void => void held.delete(account),
  }
}
