/** The MLS cipher suite. Per-message operations run on `node:crypto`, which spares some twenty trips to the thread pool. */
import { createHmac, createPrivateKey, hash, type KeyObject, timingSafeEqual } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { type CiphersuiteImpl, getCiphersuiteFromName, getCiphersuiteImpl } from 'ts-mls'
import { didOf, sign, verify } from '../../crypto/ed25519.ts'
import { decryptGcm, encryptGcm } from '../../crypto/gcm.ts'

export const SUITE = 'MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519'
const HASH_BYTES = 32

const standard = await getCiphersuiteImpl(getCiphersuiteFromName(SUITE))
const hmac = (key: Uint8Array, data: Uint8Array): Uint8Array => new Uint8Array(createHmac('sha256', key).update(data).digest())

/** Parsing a key takes several times as long as signing with it. Signing keys decrypt nothing. */
const signingKeys = new LRUCache<string, KeyObject>({
  max: 256,
  memoMethod: (key) => createPrivateKey({ key: Buffer.from(key, 'hex'), format: 'der', type: 'pkcs8' }),
})

export const suite: CiphersuiteImpl = {
  ...standard,
  signature: {
    keygen: standard.signature.keygen,
    sign: async (key, data) => sign(data, signingKeys.memo(key.toHex())),
    verify: async (key, data, signature) => key.length === 32 && verify(data, signature, didOf(key)),
  },
  hpke: {
    ...standard.hpke,
    encryptAead: async (key, nonce, associated, plain) => encryptGcm(key, nonce, associated ?? new Uint8Array(), plain),
    async decryptAead(key, nonce, associated, sealed) {
      const plain = decryptGcm(key, nonce, associated ?? new Uint8Array(), sealed)
      if (!plain) throw new TypeError('the ciphertext is invalid')
      return plain
    },
  },
  hash: {
    digest: async (data) => new Uint8Array(hash('sha256', data, 'buffer')),
    mac: async (key, data) => hmac(key, data),
    verifyMac: async (key, mac, data) => mac.length === HASH_BYTES && timingSafeEqual(mac, hmac(key, data)),
  },
  kdf: {
    size: HASH_BYTES,
    extract: async (salt, secret) => hmac(salt, secret),
    // HKDF-Expand (RFC 5869) is a single block for every length that this suite uses.
    expand: async (key, info, length) =>
      length > HASH_BYTES
        ? standard.kdf.expand(key, info, length)
        : hmac(key, Buffer.concat([info, Uint8Array.of(1)])).slice(0, length),
  },
}
