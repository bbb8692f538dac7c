/** Ids that only one account can claim. */
import { hash } from 'node:crypto'
import { toBase32 } from '../contract/ids.ts'

/** Hashes `parts` to a 26-character id. With the owner among the parts, no other account can produce the same id. */
export const scopedId = (kind: string, ...parts: readonly string[]): string =>
  toBase32(hash('sha256', JSON.stringify([`vivim/v1/${kind}`, ...parts]), 'buffer').subarray(0, 16))

/** The id of a post or a reply. */
export const postIdOf = (author: string, key: string): string => scopedId('post', author, key)
