/** Deterministic ids for imported content, identical on all of an owner's devices. */
import { hash } from 'node:crypto'
import type { Source } from '../../contract/content.ts'
import type { Did } from '../../contract/ids.ts'
import { conversationSeed, messageSeed } from '../../contract/library/snippet.ts'

/** 16 bytes. */
export const conversationIdFor = (owner: Did, source: Source, key: string): Uint8Array =>
  hash('sha256', conversationSeed(owner, source, key), 'buffer').subarray(0, 16)

/** 8 bytes as 16 hex digits, scoped to the conversation. */
export const messageKeyFor = (id: string): string => hash('sha256', messageSeed(id), 'hex').slice(0, 16)
