/**
 * The access and refresh tokens of an OAuth grant. Each names its grant and carries a MAC under that grant's key, so none is stored.
 * A refresh token also names the one that it replaced, which tells a retry from a stolen copy.
 */
import { createHmac, hash } from 'node:crypto'
import { toBase32 } from '../../contract/ids.ts'
import { isSameSecret } from '../../util/bytes.ts'

export interface GrantSecret {
  readonly kind: 'access' | 'refresh'
  readonly grant: string
  readonly expires: number
  /** Random, and empty in an access token. */
  readonly nonce: string
  /** The nonce of the refresh token that this one replaced. Empty in the first. */
  readonly parent: string
}

const pattern = /^vivim_(access|refresh)_([a-z2-7]{26})_([a-z\d]{1,10})_([a-z2-7]{0,16})_([a-z2-7]{0,16})_[a-z2-7]{52}$/

export function writeGrantSecret({ kind, grant, expires, nonce, parent }: GrantSecret, key: Uint8Array): string {
  const signed = ['vivim', kind, grant, Math.floor(expires).toString(36), nonce, parent].join('_')
  return `${signed}_${toBase32(createHmac('sha256', key).update(signed).digest())}`
}

/** The unverified claims of a text. Check them with {@link isSignedWith}. */
export function readGrantSecret(text: string): GrantSecret | undefined {
  const [, kind, grant, expires = '', nonce = '', parent = ''] = pattern.exec(text) ?? []
  return grant ? { kind: kind as GrantSecret['kind'], grant, expires: Number.parseInt(expires, 36), nonce, parent } : undefined
}

export const isSignedWith = (text: string, claims: GrantSecret, key: Uint8Array): boolean =>
  isSameSecret(text, writeGrantSecret(claims, key))

/** A grant's row stores this in place of a token's hash. No text has this hash, because 0xff is not UTF-8. */
export const grantDigest = (grant: string): Uint8Array =>
  hash('sha256', Buffer.concat([Uint8Array.of(0xff), Buffer.from(grant)]), 'buffer')
