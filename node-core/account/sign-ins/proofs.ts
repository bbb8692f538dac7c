/** Challenge-response authentication for renewing a session with its key. */
import { createPublicKey, type KeyObject, verify } from 'node:crypto'
import type { PublicKey } from '../../contract/api/auth.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { SessionId } from '../../contract/method.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'

export const challengeLifetime = 60_000
/** Pending challenges per session. */
const MAX_CHALLENGES_PER_SESSION = 8
const MAX_SESSIONS = 1000

/** The signed bytes, with a prefix for domain separation. */
export const proofBytes = (challenge: string, audience: Did, session: SessionId): Uint8Array =>
  Buffer.from(`vivim/v1/session\0${challenge}\0${audience}\0${session}`)

/** Parses an untrusted key. Throws `bad-request` if it is not on its curve. */
export function parsePublicKey(jwk: PublicKey): KeyObject {
  try {
    return createPublicKey({ key: jwk, format: 'jwk' })
  } catch (cause) {
    throw new VivimError('bad-request', 'publicKey: is not a key.', { cause })
  }
}

/** Whether `signature` (64 bytes in base64url) is by `key`: Ed25519, or ECDSA P-256 with SHA-256 as WebCrypto writes it. */
export function verifyProof(key: KeyObject, bytes: Uint8Array, signature: string): boolean {
  const raw = Buffer.from(signature, 'base64url')
  return key.asymmetricKeyType === 'ec'
    ? verify('sha256', bytes, { key, dsaEncoding: 'ieee-p1363' }, raw)
    : verify(null, bytes, key, raw)
}

export interface Challenges {
  /** Stores the challenge only for known sessions. Others get a decoy that uses no memory. */
  create(session: SessionId, known: boolean): { challenge: string; expires: number }
  /** Consumes a challenge. True if it belongs to the session and has not expired. */
  take(session: SessionId, challenge: string): boolean
  forget(session: SessionId): void
}

export function createChallenges({ clock, random }: { clock: Clock; random: RandomBytes }): Challenges {
  const open = new Map<SessionId, Map<string, number>>()
  return {
    create(session, known) {
      const challenge = Buffer.from(random(32)).toString('base64url')
      const expires = clock.now() + challengeLifetime
      if (!known) return { challenge, expires }
      const mine = [...(open.get(session) ?? [])].filter(([, end]) => end > clock.now()).slice(1 - MAX_CHALLENGES_PER_SESSION)
      open.delete(session)
      for (const oldest of open.keys()) {
        if (open.size < MAX_SESSIONS) break
        open.delete(oldest)
      }
      open.set(session, new Map([...mine, [challenge, expires]]))
      return { challenge, expires }
    },
    take(session, challenge) {
      const expires = open.get(session)?.get(challenge)
      open.get(session)?.delete(challenge)
      return expires !== undefined && expires > clock.now()
    },
    forget(session) {
      open.delete(session)
    },
  }
}
