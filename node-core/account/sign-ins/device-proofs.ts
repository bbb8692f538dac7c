/**
 * Device authentication: a signed challenge, followed by single-use refresh tokens.
 * Invariants: issuing a challenge is stateless, so a flood cannot evict valid ones. An answered challenge cannot be
 * replayed. A refresh token family recognizes all its tokens from one secret and a counter.
 */
import { createHmac, timingSafeEqual } from 'node:crypto'
import { encode } from '@ipld/dag-cbor'
import type { Did } from '../../contract/ids.ts'
import type { SessionId } from '../../contract/method.ts'
import { verifyFor } from '../../crypto/signing.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import { challengeLifetime } from './proofs.ts'

/**
 * DAG-CBOR `[challenge, audience, did]`, signed by the client (purpose `challenge`) and by this node's device in reply
 * (`host`).
 */
export const deviceProofBytes = (challenge: string, audience: Did, account: Did): Uint8Array =>
  encode([challenge, audience, account])

export interface DeviceChallenges {
  /** Works for any account, so it does not reveal which are hosted here. */
  create(account: Did): { challenge: string; expires: number }
  /** Accepts an unexpired challenge for the account once, given the device's signature (64 bytes, base64url). */
  answer(proof: { account: Did; device: Did; challenge: string; signature: string }): boolean
}

const RANDOM = 16
const EXPIRES = 8

export function createDeviceChallenges(
  { clock, random }: { clock: Clock; random: RandomBytes },
  audience: Did,
): DeviceChallenges {
  // A restart invalidates all challenges.
  const key = random(32)
  const answered = new Map<string, number>()
  const macOf = (body: Uint8Array, account: Did): Uint8Array =>
    createHmac('sha256', key).update(body).update(account).digest().subarray(0, 24)
  return {
    create(account) {
      const expires = clock.now() + challengeLifetime
      const body = Buffer.alloc(RANDOM + EXPIRES)
      body.set(random(RANDOM))
      body.writeBigUInt64BE(BigInt(expires), RANDOM)
      return { challenge: Buffer.concat([body, macOf(body, account)]).toString('base64url'), expires }
    },
    answer({ account, device, challenge, signature }) {
      const bytes = Buffer.from(challenge, 'base64url')
      const body = bytes.subarray(0, RANDOM + EXPIRES)
      const mac = macOf(body, account)
      // Require canonical base64url, or a different encoding would bypass the replay check.
      if (bytes.length !== body.length + mac.length || bytes.toString('base64url') !== challenge) return false
      if (!timingSafeEqual(bytes.subarray(body.length), mac)) return false
      const now = clock.now()
      const expires = Number(body.readBigUInt64BE(RANDOM))
      if (expires <= now || answered.has(challenge)) return false
      const signed = deviceProofBytes(challenge, audience, account)
      if (!verifyFor('challenge', signed, Buffer.from(signature, 'base64url'), device)) return false
      for (const [old, end] of answered) if (end <= now) answered.delete(old)
      answered.set(challenge, expires)
      return true
    },
  }
}

/** A device session's refresh token state. */
export interface RefreshTokenFamily {
  readonly secret: Uint8Array
  /** The current token's counter. */
  turn: number
}

const refreshTokenMac = (session: SessionId, turn: number, secret: Uint8Array): Uint8Array =>
  createHmac('sha256', secret).update(`vivim/v1/refresh\0${session}\0${turn}`).digest()

/** The current refresh token: `<session>.<turn>.<32 bytes in base64url>`. */
export const refreshTokenOf = (session: SessionId, { secret, turn }: RefreshTokenFamily): string =>
  `${session}.${turn}.${Buffer.from(refreshTokenMac(session, turn, secret)).toString('base64url')}`

/** Parses a refresh token that already matched the contract's pattern. */
export function splitRefreshToken(token: string): { session: SessionId; turn: number; mark: string } {
  const [session, turn, mark] = token.split('.') as [SessionId, string, string]
  return { session, turn: Number(turn), mark }
}

/** `current`: valid. `used`: replayed, so it may be stolen. `none`: never issued by this family. */
export function checkRefreshToken(
  { session, turn, mark }: { session: SessionId; turn: number; mark: string },
  family: RefreshTokenFamily,
): 'current' | 'used' | 'none' {
  const right = Buffer.from(refreshTokenMac(session, turn, family.secret))
  const given = Buffer.from(mark, 'base64url')
  if (given.length !== right.length || !timingSafeEqual(given, right)) return 'none'
  return turn === family.turn ? 'current' : turn < family.turn ? 'used' : 'none'
}
