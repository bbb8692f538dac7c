/**
 * Encrypts the cache with AES-256-GCM and a non-extractable key, using each record's id as associated data. This keeps
 * plaintext out of profile files, but anyone with the unlocked profile also has the key.
 */

const nonceBytes = 12

export interface Sealer {
  seal(place: string, bytes: Uint8Array): Promise<Uint8Array<ArrayBuffer>>
  /** Returns undefined if authentication fails. */
  open(place: string, sealed: Uint8Array): Promise<Uint8Array | undefined>
}

/** Generates a non-extractable key for storage in IndexedDB. */
export const newSealingKey = (): Promise<CryptoKey> =>
  crypto.subtle.generateKey({ name: 'AES-GCM', length: 256 }, false, ['encrypt', 'decrypt'])

/** @param random source of nonces */
export function sealerOf(key: CryptoKey, random: (length: number) => Uint8Array<ArrayBuffer>): Sealer {
  const how = (place: string, iv: Uint8Array<ArrayBuffer>) => ({
    name: 'AES-GCM',
    iv,
    additionalData: new TextEncoder().encode(place),
  })
  return {
    async seal(place, bytes) {
      const nonce = random(nonceBytes)
      const sealed = new Uint8Array(await crypto.subtle.encrypt(how(place, nonce), key, Uint8Array.from(bytes)))
      const whole = new Uint8Array(nonceBytes + sealed.length)
      whole.set(nonce)
      whole.set(sealed, nonceBytes)
      return whole
    },
    async open(place, sealed) {
      const own = Uint8Array.from(sealed)
      try {
        return new Uint8Array(await crypto.subtle.decrypt(how(place, own.slice(0, nonceBytes)), key, own.subarray(nonceBytes)))
      } catch {
        return undefined
      }
    },
  }
}
