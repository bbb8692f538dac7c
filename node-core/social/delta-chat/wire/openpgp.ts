/** Keys, encryption and signatures as Delta Chat's core uses them. */

import * as openpgp from 'openpgp'
import { DAY } from '../../../contract/durations.ts'
import { Refusal } from './refusal.ts'

const { enums } = openpgp
/** Each hidden recipient costs a trial decryption. A phone announces a change of relays to 200 contacts at once. */
const MAX_RECIPIENTS = 256
/** A join's first request is tried with every open token, so it must be small. */
const MAX_PASSWORD_MAIL_BYTES = 16 * 1024
const MAX_PLAIN_BYTES = 16 * 1024 * 1024
const MAX_KEY_BYTES = 16 * 1024
const RELAYS_NOTATION = 'relays@chatmail.at'
const config = { maxDecompressedMessageSize: MAX_PLAIN_BYTES }
/** Turns off the library's checks of dates, because a phone's clock may be wrong. Replays are found by their Message-ID. */
const anyDate = null as unknown as Date

export type PrivateKey = openpgp.PrivateKey
export interface PublicKey {
  readonly bytes: Uint8Array
  readonly fingerprint: string
  /** The addresses that the key lists in its newest valid self-signature. */
  readonly addresses: readonly string[]
  /** The time of that signature, or 0 without one. */
  readonly listedAt: number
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

/** The public key, with a self-signature that lists `addresses`. A phone writes to all those of the newest such signature. */
export async function keyListing(own: PrivateKey, addresses: readonly string[], time: number): Promise<Uint8Array> {
  const { selfCertification } = await own.getPrimaryUser(anyDate)
  const { publicKeyAlgorithm, hashAlgorithm, keyFlags, features } = selfCertification
  const value = Buffer.from(addresses.join())
  const signature = Object.assign(new openpgp.SignaturePacket(), {
    signatureType: enums.signature.key,
    publicKeyAlgorithm,
    hashAlgorithm,
    keyFlags,
    features,
    rawNotations: [{ name: RELAYS_NOTATION, value, humanReadable: true, critical: false }],
  })
  const date = new Date(Math.max(time, own.getCreationTime().getTime()))
  // The declared type lacks this kind of signature, and the last parameter.
  const sign = signature.sign as (...given: unknown[]) => Promise<void>
  await sign.call(signature, own.keyPacket, { key: own.keyPacket }, date, false, openpgp.config)
  return Object.assign(own.toPublic(), { directSignatures: [signature] }).write()
}

/** Anyone can add signatures to a copy of a key, so only a verified one counts. */
async function listingOf(key: openpgp.PublicKey): Promise<Pick<PublicKey, 'addresses' | 'listedAt'>> {
  const { keyPacket, directSignatures } = key as typeof key & { directSignatures: openpgp.SignaturePacket[] }
  for (const signature of directSignatures.toSorted((a, b) => Number(b.created) - Number(a.created))) {
    const verifying = signature.verify(keyPacket, enums.signature.key, { key: keyPacket }, anyDate)
    if (!(await verifying.then(() => true).catch(() => false))) continue
    const listed = signature.rawNotations.find(({ name }) => name === RELAYS_NOTATION)?.value ?? []
    const addresses = Buffer.from(listed).toString().toLowerCase().split(',')
    return { addresses: addresses.map((one) => one.trim()), listedAt: Number(signature.created) }
  }
  return { addresses: [], listedAt: 0 }
}

/** Error: a `Refusal`, unless mail can be encrypted to the key. */
export async function readPublicKey(binaryKey: Uint8Array): Promise<PublicKey> {
  if (binaryKey.length > MAX_KEY_BYTES) throw new Refusal('too-large')
  try {
    const key = (await openpgp.readKey({ binaryKey })).toPublic()
    await key.getEncryptionKey(undefined, anyDate)
    return { bytes: key.write(), fingerprint: key.getFingerprint().toUpperCase(), ...(await listingOf(key)) }
  } catch (error) {
    throw new Refusal('unknown-algorithm', error)
  }
}

interface PasswordPacket {
  sessionKey: Uint8Array
  encrypt(password: string, config: openpgp.Config): Promise<void>
}

/**
 * A version 6 password packet. It is authenticated, so a phone that holds several tokens finds the right one. A version 4 packet
 * would seem to fit its oldest token.
 */
async function passwordPacket(password: string): Promise<{ bytes: Uint8Array; sessionKey: openpgp.SessionKey }> {
  const settings = { ...openpgp.config, aeadProtect: true, preferredAEADAlgorithm: enums.aead.ocb }
  const Packet = openpgp.SymEncryptedSessionKeyPacket as unknown as new (config: openpgp.Config) => PasswordPacket
  const packet = Object.assign(new Packet(settings), { sessionKeyAlgorithm: enums.symmetric.aes256 })
  // The core takes only the salted S2K. The library implements it, but has no setting that chooses it.
  let s2k: object | undefined
  Object.defineProperty(packet, 's2k', {
    get: () => s2k,
    set(chosen: object) {
      s2k = Object.assign(chosen, { type: 'salted' })
    },
  })
  await packet.encrypt(password, settings)
  const packets = new openpgp.PacketList()
  packets.push(packet as never)
  return { bytes: packets.write(), sessionKey: { data: packet.sessionKey, algorithm: 'aes256', aeadAlgorithm: 'ocb' } }
}

const timesIn = (key: openpgp.Key): number[] =>
  key.toPacketList().flatMap((packet) => ('created' in packet ? Number(packet.created) : []))

/** Returns the armoured message. `to` is a public key, or the password of a join. */
export async function seal(plain: Uint8Array, own: PrivateKey, to: Uint8Array | string, now: number): Promise<string> {
  const theirs = typeof to === 'string' ? undefined : await openpgp.readKey({ binaryKey: to })
  const password = typeof to === 'string' ? await passwordPacket(to) : undefined
  const encrypted: Uint8Array = await openpgp.encrypt({
    message: await openpgp.createMessage({ binary: plain }),
    signingKeys: own,
    // The library refuses a key that is newer than this date, and the computer's clock may be behind the phone's.
    date: new Date(Math.max(now, ...timesIn(own), ...(theirs ? timesIn(theirs) : []))),
    format: 'binary',
    config: { preferredCompressionAlgorithm: enums.compression.zlib },
    ...(theirs && { wildcard: true, encryptionKeys: theirs }),
    ...(password && { sessionKey: password.sessionKey }),
  })
  const packets = password ? Buffer.concat([password.bytes, encrypted]) : encrypted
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
      signer: issuer ? issuer.toHex().toUpperCase() : undefined,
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
