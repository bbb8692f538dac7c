/** Finds the database blocks that changed since the previous backup. */
import { createHash } from 'node:crypto'

/** Block digest length in bytes. Only for change detection; the restored database is verified with full SHA-256. */
const DIGEST = 16
const digestOfBlock = (block: Uint8Array): Uint8Array => createHash('sha256').update(block).digest().subarray(0, DIGEST)

export interface BlockFilter {
  /** Consumes the next block and returns whether to include it. */
  take(block: Uint8Array): boolean
  /** Returns the database's size and hash, and the ranges of included blocks. */
  done(): { size: number; sha256: Uint8Array; changed: [number, number][] }
  /** The concatenated digests of all blocks. */
  digests(): Uint8Array
}

/** `base` holds the previous backup's block digests. Without it, every block is included. */
export function blockFilter(base: Uint8Array | undefined): BlockFilter {
  const hash = createHash('sha256')
  const digests: Uint8Array[] = []
  const changed: [number, number][] = []
  let size = 0
  return {
    take(block) {
      const number = digests.length
      const digest = digestOfBlock(block)
      digests.push(digest)
      hash.update(block)
      size += block.length
      const before = base?.subarray(number * DIGEST, (number + 1) * DIGEST)
      // A partial last block has a different digest from the full block.
      if (before?.length === DIGEST && Buffer.compare(before, digest) === 0) return false
      const run = changed.at(-1)
      if (run && run[0] + run[1] === number) run[1]++
      else changed.push([number, 1])
      return true
    },
    done: () => ({ size, sha256: new Uint8Array(hash.digest()), changed }),
    digests: () => Buffer.concat(digests),
  }
}
