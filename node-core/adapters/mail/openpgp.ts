/** OpenPGP messages (RFC 9580) for bare X25519 keys: a version 3 PKESK packet for each key, then one version 1 SEIPD packet. */
import { randomBytes } from 'node:crypto'
import * as openpgp from 'openpgp'
import { MAX_KEYS_PER_MAIL, MailError, type MailNetwork } from '../../ports/mail.ts'

const { enums } = openpgp

/**
 * A certificate would not fit into an invite, so the session key packets are made directly. The library exports their class,
 * but leaves these members out of its types.
 */
interface SessionKeyPacket extends openpgp.BasePacket {
  sessionKey: Uint8Array
  encrypt(key: object): Promise<void>
  decrypt(key: object): Promise<void>
}
const SessionKeyPacket = openpgp.PublicKeyEncryptedSessionKeyPacket as unknown as { fromObject(fields: object): SessionKeyPacket }

/** X25519 does not use the fingerprint. */
const keyPacket = (publicKey: Uint8Array, privateKey?: Uint8Array): object => ({
  version: 4,
  algorithm: enums.publicKey.x25519,
  publicParams: { A: publicKey },
  privateParams: { k: privateKey },
  getFingerprintBytes: () => new Uint8Array(20),
})

/** RFC 9580, section 6.1. */
function crc24(bytes: Uint8Array): Buffer {
  let crc = 0xb704ce
  for (let at = 0; at < bytes.length; at++) {
    crc ^= (bytes[at] ?? 0) << 16
    for (let bit = 0; bit < 8; bit++) crc = (crc << 1) ^ (-(crc >> 23) & 0x1864cfb)
  }
  return Buffer.of(crc >> 16, crc >> 8, crc)
}

/** The library's own armour needs much more memory. The relays' filter needs the optional checksum line. */
function armour(bytes: Uint8Array): string {
  const lines = bytes.toBase64().match(/.{1,76}/g) ?? []
  const checksum = crc24(bytes).toString('base64')
  return `-----BEGIN PGP MESSAGE-----\r\n\r\n${lines.join('\r\n')}\r\n=${checksum}\r\n-----END PGP MESSAGE-----\r\n`
}

export const encrypt: MailNetwork['encrypt'] = async (plain, keys) => {
  const sessionKey = new Uint8Array(randomBytes(32))
  const packets = new openpgp.PacketList<openpgp.AnyPacket>()
  for (const key of keys) {
    const encryptionKeyPacket = keyPacket(key)
    const packet = SessionKeyPacket.fromObject({
      version: 3,
      encryptionKeyPacket,
      anonymousRecipient: true,
      sessionKey,
      sessionKeyAlgorithm: enums.symmetric.aes256,
    })
    // One recipient's low-order key must not stop the mail to the others.
    await packet.encrypt(encryptionKeyPacket).then(
      () => packets.push(packet),
      () => {},
    )
  }
  if (packets.length === 0) throw new MailError('no-recipient')
  const encrypted = await openpgp.encrypt({
    message: await openpgp.createMessage({ binary: plain }),
    sessionKey: { data: sessionKey, algorithm: 'aes256' },
    format: 'object',
  })
  packets.push(...encrypted.packets)
  return armour(packets.write())
}

/** No mail of ours has a compressed packet, so none is unpacked. */
const config = { maxDecompressedMessageSize: 0 }

/** Whether the message is a few short session key packets and then a SEIPD packet. This bounds the library's parsing. */
function hasOurShape(message: Uint8Array): boolean {
  let at = 0
  for (let count = 0; count < MAX_KEYS_PER_MAIL && message[at] === 0xc1; count++) {
    const length = message[at + 1] ?? 0
    if (length >= 192) return false
    at += 2 + length
  }
  // Partial lengths would let a sender choose the number of pieces.
  const length = message[at + 1] ?? 0
  return at > 0 && message[at] === 0xd2 && (length < 224 || length === 255)
}

export const decrypt: MailNetwork['decrypt'] = async (binaryMessage, keys) => {
  if (!hasOurShape(binaryMessage)) return undefined
  try {
    const message = await openpgp.readMessage({ binaryMessage, config })
    const packets = message.packets.filterByTag(enums.packet.publicKeyEncryptedSessionKey) as unknown as SessionKeyPacket[]
    for (const { publicKey, privateKey } of keys)
      for (const packet of packets.slice(0, MAX_KEYS_PER_MAIL)) {
        const isOurs = await packet.decrypt(keyPacket(publicKey, privateKey)).then(
          () => true,
          () => false,
        )
        if (!isOurs) continue
        const sessionKeys = { data: packet.sessionKey, algorithm: 'aes256' } as const
        return (await openpgp.decrypt({ message, sessionKeys, format: 'binary', config })).data
      }
  } catch {
    // The library reports every kind of damage with a plain Error.
  }
  return undefined
}
