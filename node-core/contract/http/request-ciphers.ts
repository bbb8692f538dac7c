/**
 * The cryptography of encrypted requests: HPKE (RFC 9180) in base mode with X25519, HKDF-SHA256 and AES-256-GCM. Each request
 * has its own context, which exports one key per direction (section 9.8). The nonce is the frame's index, so frames cannot be
 * reordered, and a response fits only its request.
 */
import { Aes256Gcm, CipherSuite, DhkemX25519HkdfSha256, type EncryptionContext, HkdfSha256 } from '@hpke/core'
import { VivimError } from '../errors.ts'
import type { Cipher } from './framed-http.ts'

const suite = new CipherSuite({ kem: new DhkemX25519HkdfSha256(), kdf: new HkdfSha256(), aead: new Aes256Gcm() })
/** The library takes whole ArrayBuffers. */
const bufferOf = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer
const utf8 = (text: string): ArrayBuffer => bufferOf(new TextEncoder().encode(text))
const info = utf8('vivim/v1/request')

interface Ciphers {
  readonly encrypt: Cipher
  readonly decrypt: Cipher
}

async function cipherOf(context: EncryptionContext, direction: 'request' | 'response', use: 'seal' | 'open'): Promise<Cipher> {
  const aead = suite.aead.createEncryptionContext(await context.export(utf8(direction), suite.aead.keySize))
  let index = 0n
  return async (payload) => {
    const nonce = new DataView(new ArrayBuffer(suite.aead.nonceSize))
    nonce.setBigUint64(4, index++)
    try {
      return new Uint8Array(await aead[use](nonce.buffer, bufferOf(payload), new ArrayBuffer(0)))
    } catch (cause) {
      throw new VivimError('bad-request', 'The message could not be decrypted.', { cause })
    }
  }
}

/** The client's side of one request. */
export async function clientCiphers(requestKey: Uint8Array): Promise<Ciphers & { encapsulated: Uint8Array<ArrayBuffer> }> {
  const recipientPublicKey = await suite.kem.deserializePublicKey(bufferOf(requestKey))
  const context = await suite.createSenderContext({ recipientPublicKey, info })
  return {
    encapsulated: new Uint8Array(context.enc),
    encrypt: await cipherOf(context, 'request', 'seal'),
    decrypt: await cipherOf(context, 'response', 'open'),
  }
}

export interface RequestKey {
  readonly publicKey: Uint8Array
  /** The node's side of one request. Encrypting twice for one `encapsulated` would reuse nonces. Error: `bad-request`. */
  ciphers(encapsulated: Uint8Array): Promise<Ciphers>
}

export async function newRequestKey(): Promise<RequestKey> {
  const recipientKey = await suite.kem.generateKeyPair()
  return {
    publicKey: new Uint8Array(await suite.kem.serializePublicKey(recipientKey.publicKey)),
    async ciphers(encapsulated) {
      const context = await suite.createRecipientContext({ recipientKey, enc: bufferOf(encapsulated), info }).catch((cause) => {
        throw new VivimError('bad-request', 'The encapsulated key is invalid.', { cause })
      })
      return { encrypt: await cipherOf(context, 'response', 'seal'), decrypt: await cipherOf(context, 'request', 'open') }
    },
  }
}
