/** The HPKE library's KDF and AEAD on the calling thread. Its own ones make seven trips to the thread pool for each message. */
import { createHmac, hkdfSync } from 'node:crypto'
import { type AeadEncryptionContext, Aes256Gcm, HkdfSha256 } from '@hpke/core'
import { decryptGcm, encryptGcm } from './gcm.ts'

type Bytes = ArrayBufferLike | ArrayBufferView

const view = (bytes: Bytes): Uint8Array =>
  ArrayBuffer.isView(bytes) ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength) : new Uint8Array(bytes)
/** The library takes whole ArrayBuffers. */
export const toArrayBuffer = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer

export class InlineHkdfSha256 extends HkdfSha256 {
  override async extract(salt: Bytes, secret: Bytes): Promise<ArrayBuffer> {
    return toArrayBuffer(createHmac('sha256', view(salt)).update(view(secret)).digest())
  }
  override async extractAndExpand(salt: Bytes, secret: Bytes, info: Bytes, length: number): Promise<ArrayBuffer> {
    return hkdfSync('sha256', view(secret), view(salt), view(info), length)
  }
}

export class InlineAes256Gcm extends Aes256Gcm {
  override createEncryptionContext(key: Bytes): AeadEncryptionContext {
    return {
      seal: async (nonce, plain, associated) => toArrayBuffer(encryptGcm(view(key), view(nonce), view(associated), view(plain))),
      async open(nonce, sealed, associated) {
        const plain = decryptGcm(view(key), view(nonce), view(associated), view(sealed))
        if (!plain) throw new TypeError('the ciphertext is invalid')
        return toArrayBuffer(plain)
      },
    }
  }
}
