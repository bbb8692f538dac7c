/** The MLS cipher suite. Hashing runs on `node:crypto`, which spares a trip to the thread pool for each derived key. */
import { createHmac, hash, timingSafeEqual } from 'node:crypto'
import { type CiphersuiteImpl, getCiphersuiteFromName, getCiphersuiteImpl } from 'ts-mls'

export const SUITE = 'MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519'
const HASH_BYTES = 32

const standard = await getCiphersuiteImpl(getCiphersuiteFromName(SUITE))
const hmac = (key: Uint8Array, data: Uint8Array): Uint8Array => new Uint8Array(createHmac('sha256', key).update(data).digest())

export const suite: CiphersuiteImpl = {
  ...standard,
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
