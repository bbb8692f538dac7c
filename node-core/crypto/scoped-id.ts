/** Ids that only one account can claim. */
import { createHash } from 'node:crypto'
import { toBase32 } from '../contract/ids.ts'

/** Hashes `parts` to a 26-character id. With the owner among the parts, no other account can produce the same id. */
export const scopedId = (kind: string, ...parts: readonly string[]): string =>
  toBase32(
    createHash('sha256')
      .update(JSON.stringify([`vivim/v1/${kind}`, ...parts]))
      .digest()
      .subarray(0, 16),
  )
