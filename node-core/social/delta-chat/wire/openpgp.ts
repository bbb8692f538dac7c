/** Keys, encryption and signatures as Delta Chat's core uses them. */

import { createHash, createHmac } from 'node:crypto'
import * as openpgp from 'openpgp'
import { DAY } from '../../../contract/durations.ts'
import { Refusal } from './refusal.ts'

const { enums } = openpgp
/** Each hidden recipient costs a trial decryption. Only a group's mail has several. */
const MAX_RECIPIENTS = 100
/** A join's first request is tried with every open token, so it must be small. */
const MAX_PASSWORD_MAIL_BYTES = 16 * 1024
const MAX_PLAIN_BYTES = 16 * 1024 * 1024
const MAX_KEY_BYTES = 16 * 1024
const config = { maxDecompressedMessageSize: MAX_PLAIN_BYTES }
/** Turns off the library's checks of dates, because a phone's clock may be wrong. Replays are found by their Message-ID. */
const anyDate = null as unknown as Date

export type PrivateKey = openpgp.PrivateKey
export interface PublicKey {
  readonly bytes: Uint8Array
  readonly fingerprint: string
  /** The addresses that the key lists. */
  readonly addresses: readonly string[]
}
export interface Opened {
  readonly plain: Uint8Array
  /** The fingerprint that the signature claims. Undefined without a signature. */
  readonly signer: string | undefined
  /** Error: a `Refusal`. */
  verify(key: Uint8Array): Promise<void>
}

const refusalOf = (error: unknown, otherwise: Refusal['reason']): Refusal =>
  error instanceof Refusal
    ? error
    : new Refusal(/unsupported|unknown .*algorithm/i.test(String(error)) ? 'unknown-algorithm' : otherwise, error)

export async function generateKey(now: number): Promise<{ privateKey: Uint8Array; fingerprint: string }> {
  // A phone whose clock is behind must not see a key from the future.
  const { privateKey } = await openpgp.generateKey({ userIDs: [{ name: 'VIVIM' }], date: new Date(now - DAY), format: 'object' })
  return { privateKey: privateKey.write(), fingerprint: privateKey.getFingerprint().toUpperCase() }
}

export const readPrivateKey = (binaryKey: Uint8Array): Promise<PrivateKey> => openpgp.readPrivateKey({ binaryKey })
export const publicBytesOf = (key: PrivateKey): Uint8Array => key.toPublic().write()

/** Error: a `Refusal`, unless mail can be encrypted to the key. */
export async function readPublicKey(binaryKey: Uint8Array): Promise<PublicKey> {
  if (binaryKey.length > MAX_KEY_BYTES) throw new Refusal('too-large')
  try {
    const key = (await openpgp.readKey({ binaryKey })).toPublic()
    await key.getEncryptionKey(undefined, anyDate)
    const direct = (key as unknown as { directSignatures: { notations: Record<string, string> }[] }).directSignatures
    const listed = direct.at(-1)?.notations['relays@chatmail.at'] ?? ''
    return { bytes: key.write(), fingerprint: key.getFingerprint().toUpperCase(), addresses: listed.split(',') }
  } catch (error) {
    throw new Refusal('unknown-algorithm', error)
  }
}

/** Returns the armoured message. `to` is a public key, or the password of a join. */
export async function seal(plain: Uint8Array, own: PrivateKey, to: Uint8Array | string, now: number): Promise<string> {
  const options = {
    message: await openpgp.createMessage({ binary: plain }),
    signingKeys: own,
    date: new Date(now),
    format: 'binary',
    config: { preferredCompressionAlgorithm: enums.compression.zlib },
  } as const
  let packets: Uint8Array
  if (typeof to === 'string') {
    // The core takes only the salted S2K, which the library does not write. This is a version 4 SKESK packet with AES-256 and SHA-256.
    const salt = createHmac('sha256', to).update(plain).digest().subarray(0, 8)
    const data = createHash('sha256').update(salt).update(to).digest()
    const encrypted = await openpgp.encrypt({ ...options, sessionKey: { data, algorithm: 'aes256' } })
    packets = Buffer.concat([Buffer.of(0xc3, 12, 4, 9, 1, 8), salt, encrypted])
  } else packets = await openpgp.encrypt({ ...options, wildcard: true, encryptionKeys: await openpgp.readKey({ binaryKey: to }) })
  // The relays' filter needs the optional checksum line.
  const armour = openpgp.armor as (type: number, body: Uint8Array, ...rest: unknown[]) => string
  return armour(enums.armor.message, packets, undefined, undefined, undefined, true).replaceAll('\n', '\r\n')
}

/** Chooses how to decrypt, and bounds the work that a stranger's mail can cause. */
function secretsFor(message: openpgp.Message<Uint8Array>, size: number, own: PrivateKey, passwords: string[]) {
  const forKeys = message.packets.filterByTag(enums.packet.publicKeyEncryptedSessionKey)
  const forPasswords = message.packets.filterByTag(enums.packet.symEncryptedSessionKey) as unknown as { s2k: { type: string } }[]
  if (forKeys.length + forPasswords.length === 0) throw new Refusal('unknown-algorithm')
  if (forPasswords.length === 0 && forKeys.length <= MAX_RECIPIENTS) return { decryptionKeys: own }
  if (forKeys.length > 0 || forPasswords.length > 1 || size > MAX_PASSWORD_MAIL_BYTES) throw new Refusal('too-large')
  if (forPasswords[0]?.s2k.type !== 'salted') throw new Refusal('unknown-algorithm')
  if (passwords.length === 0) throw new Refusal('invite-invalid')
  return { passwords }
}

/** Decrypts a message with the account's key or one of `passwords`. Error: a `Refusal`. */
export async function open(binaryMessage: Uint8Array, own: PrivateKey, passwords: string[]): Promise<Opened> {
  let failure: Refusal['reason'] = 'unreadable'
  try {
    const message = await openpgp.readMessage({ binaryMessage, config })
    const secrets = secretsFor(message, binaryMessage.length, own, passwords)
    if ('passwords' in secrets) failure = 'invite-invalid'
    const { data, signatures } = await openpgp.decrypt({ message, ...secrets, format: 'binary', date: anyDate, config })
    const signature = await signatures[0]?.signature
    const issuer = signature?.packets[0]?.issuerFingerprint
    return {
      plain: data,
      signer: issuer ? Buffer.from(issuer).toString('hex').toUpperCase() : undefined,
      async verify(binaryKey) {
        if (!signature) throw new Refusal('unsigned')
        try {
          const verificationKeys = await openpgp.readKey({ binaryKey })
          const signed = await openpgp.createMessage({ binary: data })
          await openpgp.verify({
            message: signed,
            signature,
            verificationKeys,
            expectSigned: true,
            format: 'binary',
            date: anyDate,
          })
        } catch (error) {
          throw refusalOf(error, 'bad-signature')
        }
      },
    }
  } catch (error) {
    throw /decompressed message size/i.test(String(error)) ? new Refusal('too-large', error) : refusalOf(error, failure)
  }
}
