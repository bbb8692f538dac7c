/** The browser's half of a session: a key pair whose private part never leaves WebCrypto. */
import type { PublicKey } from '../../../node-core/contract/api/auth.ts'
import { publicKey } from '../../../node-core/contract/api/auth.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { SessionId } from '../../../node-core/contract/method.ts'
import { toBase64url } from '../../base64url.ts'

const algorithm = { name: 'ECDSA', namedCurve: 'P-256' } as const

/** Session data persisted between visits. Excludes the access token. */
export interface StoredSession {
  session: SessionId
  /** The session's node. Challenges from other nodes are never signed. */
  instance: Did
  key: CryptoKey
}

/** Generates a key pair with a non-extractable private key. */
export async function makeKey(): Promise<{ key: CryptoKey; publicKey: PublicKey }> {
  const pair = await crypto.subtle.generateKey(algorithm, false, ['sign', 'verify'])
  return { key: pair.privateKey, publicKey: publicKey.parse(await crypto.subtle.exportKey('jwk', pair.publicKey)) }
}

/** Signs a challenge for `auth.renew`. Returns 64 bytes in base64url. */
export async function signChallenge(kept: StoredSession, challenge: string): Promise<string> {
  const text = ['vivim/v1/session', challenge, kept.instance, kept.session].join('\0')
  const signature = await crypto.subtle.sign({ name: 'ECDSA', hash: 'SHA-256' }, kept.key, new TextEncoder().encode(text))
  return toBase64url(new Uint8Array(signature))
}
