/** An account's first event. Derived from the recovery phrase alone, so every node recreates the same one. */
import { createHash, type KeyObject } from 'node:crypto'
import { didOf } from '../../crypto/ed25519.ts'
import type { IncomingEvent } from '../../log/accept/check.ts'
import { chunkOf, encodeValue } from '../../log/encoding/chunk.ts'
import { digestOf } from '../../log/encoding/cid.ts'
import { signEnvelope } from '../../log/encoding/envelope.ts'

/**
 * Signs the genesis event, which commits to `successor`, the digest of the successor public key. Its timestamp is zero and
 * its chunk salt is the first 16 bytes of SHA-256 over `"vivim/v1/genesis" NUL did`. A predictable salt is safe because the
 * payload cannot be guessed.
 */
export function genesisOf(root: KeyObject, successor: Uint8Array): IncomingEvent {
  const did = didOf(root)
  const salt = createHash('sha256').update(`vivim/v1/genesis\0${did}`).digest().subarray(0, 16)
  const chunk = chunkOf(encodeValue({ successor }), () => Uint8Array.from(salt))
  const { bytes } = signEnvelope(
    { owner: did, device: did, seq: 1, prev: null, deps: [], time: [0, 0], type: 'account.created', chunks: [digestOf(chunk)] },
    root,
  )
  return { envelope: bytes, chunks: [chunk] }
}
