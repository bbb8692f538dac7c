/** Encrypts an envelope to the recipient's node key, because an envelope names both accounts and carries a contact card. */
import type { KeyObject } from 'node:crypto'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf, publicKeyOf } from '../../crypto/ed25519.ts'
import { hpkeOpen, hpkeSeal } from '../../crypto/hpke.ts'

export async function sealMail(envelope: Uint8Array, instance: Did): Promise<Uint8Array> {
  const { ed25519 } = await import('@noble/curves/ed25519.js')
  return await hpkeSeal('mailbox', instance, envelope, ed25519.utils.toMontgomery(publicKeyOf(instance)))
}

/** Error: `bad-request`. */
export async function openMail(message: Uint8Array, key: KeyObject): Promise<Uint8Array> {
  const { ed25519 } = await import('@noble/curves/ed25519.js')
  const secret = ed25519.utils.toMontgomerySecret(Buffer.from(key.export({ format: 'jwk' }).d ?? '', 'base64url'))
  return await hpkeOpen('mailbox', didOf(key), message, Uint8Array.from(secret)).catch((cause: unknown) => {
    throw new VivimError('bad-request', 'The mailbox message could not be decrypted.', { cause })
  })
}
