/** Deterministic ids for imported content, identical on all of an owner's devices. */
import { hash } from 'node:crypto'
import type { Source } from '../../contract/content.ts'
import type { Did } from '../../contract/ids.ts'
import { conversationSeed, messageSeed } from '../../contract/library/snippet.ts'

/** 16 bytes. */
export const conversationIdFor = (owner: Did, source: Source, key: string): Uint8Array =>
  hash('sha256', conversationSeed(owner, source, key), 'buffer').subarray(0, 16)

/** 8 bytes as 16 hex digits, scoped to the conversation. */
export const messageKeyFor = (id: string): string => shortHash(messageSeed(id))

const scratch = Buffer.alloc(16)

/** The first 8 bytes of SHA-256, as hex. Copied out, because a `slice` would keep the whole digest in memory. */
export function shortHash(data: string | Uint8Array): string {
  scratch.write(hash('sha256', data, 'hex'), 'latin1')
  return scratch.toString('latin1')
}
