/**
 * Sealing a few bytes to the holder of an X25519 key: RFC 9180 base mode, DHKEM(X25519, HKDF-SHA256), HKDF-SHA256,
 * AES-256-GCM, single shot, `info = "vivim/v1/<purpose>"`. About 1 ms each way.
 */
import { CipherSuite, DhkemX25519HkdfSha256 } from '@hpke/core'
import { VivimError } from '../contract/errors.ts'
import { InlineAes256Gcm, InlineHkdfSha256, toArrayBuffer } from './hpke-primitives.ts'
import { x25519Of } from './x25519.ts'

/**
 * `data-key` wraps an account's data key for its recovery key. `backup` wraps a backup's key for each account's recovery
 * key.
 */
export type HpkePurpose = 'data-key' | 'backup' | 'envelope' | 'update' | 'mailbox' | 'first-message' | 'invite' | 'pairing'

const suite = new CipherSuite({ kem: new DhkemX25519HkdfSha256(), kdf: new InlineHkdfSha256(), aead: new InlineAes256Gcm() })
/** Bytes of the encapsulated key at the front. */
const ENC = 32

/**
 * `[encapsulated key, 32][ciphertext][tag, 16]`: 48 bytes more than `plain`. `place` is authenticated with it.
 * Error: `bad-request` where `publicKey` is no X25519 key.
 */
export async function hpkeSeal(
  purpose: HpkePurpose,
  place: string,
  plain: Uint8Array,
  publicKey: Uint8Array,
): Promise<Uint8Array> {
  try {
    const recipientPublicKey = await suite.kem.deserializePublicKey(toArrayBuffer(publicKey))
    const { enc, ct } = await suite.seal({ recipientPublicKey, info: infoOf(purpose) }, toArrayBuffer(plain), utf8(place))
    return new Uint8Array(Buffer.concat([new Uint8Array(enc), new Uint8Array(ct)]))
  } catch (cause) {
    throw new VivimError('bad-request', 'That is not a usable X25519 key.', { cause })
  }
}

/** The inverse of {@link hpkeSeal}, with the 32-byte private key. Error: `seal-broken`. */
export async function hpkeOpen(
  purpose: HpkePurpose,
  place: string,
  sealed: Uint8Array,
  privateKey: Uint8Array,
): Promise<Uint8Array> {
  try {
    const recipientKey = pairs.get(privateKey) ?? (await importPair(privateKey))
    const enc = toArrayBuffer(sealed.subarray(0, ENC))
    return new Uint8Array(
      await suite.open({ recipientKey, enc, info: infoOf(purpose) }, toArrayBuffer(sealed.subarray(ENC)), utf8(place)),
    )
  } catch (cause) {
    throw new VivimError('seal-broken', undefined, { cause })
  }
}

/** Importing a private key and deriving its public half costs as much as opening a message. */
const pairs = new WeakMap<Uint8Array, Awaited<ReturnType<typeof suite.kem.generateKeyPair>>>()
async function importPair(bytes: Uint8Array) {
  const privateKey = await suite.kem.importKey('raw', toArrayBuffer(bytes), false)
  const pair = { privateKey, publicKey: await suite.kem.deserializePublicKey(toArrayBuffer(x25519Of(bytes).publicKey)) }
  pairs.set(bytes, pair)
  return pair
}

const utf8 = (text: string): ArrayBuffer => toArrayBuffer(new TextEncoder().encode(text))
const infoOf = (purpose: HpkePurpose): ArrayBuffer => utf8(`vivim/v1/${purpose}`)
