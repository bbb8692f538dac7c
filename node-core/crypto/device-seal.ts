/** Encrypts rows under a key that is derived from the device key. No backup holds that key, and the phrase does not give it. */
import { hkdfSync, type KeyObject } from 'node:crypto'
import { NONCE_BYTES } from '../contract/social/share-package.ts'
import type { RandomBytes } from '../ports/clock.ts'
import { decryptGcm, encryptGcm } from './gcm.ts'

export interface DeviceSealer {
  /** `place` is authenticated with the row. */
  seal(deviceKey: KeyObject, place: string, plain: Uint8Array): Uint8Array
  /** Undefined if the row is damaged, or another device key encrypted it. */
  open(deviceKey: KeyObject, place: string, sealed: Uint8Array): Uint8Array | undefined
}

export function createDeviceSealer(purpose: 'mls-session' | 'period-key', random: RandomBytes): DeviceSealer {
  const keys = new WeakMap<KeyObject, Uint8Array>()
  function keyOf(deviceKey: KeyObject): Uint8Array {
    return keys.getOrInsertComputed(
      deviceKey,
      () => new Uint8Array(hkdfSync('sha256', deviceKey.export({ format: 'der', type: 'pkcs8' }), '', `vivim/v1/${purpose}`, 32)),
    )
  }
  return {
    seal(deviceKey, place, plain) {
      const nonce = random(NONCE_BYTES)
      return new Uint8Array(Buffer.concat([nonce, encryptGcm(keyOf(deviceKey), nonce, Buffer.from(place), plain)]))
    },
    open: (deviceKey, place, sealed) =>
      decryptGcm(keyOf(deviceKey), sealed.subarray(0, NONCE_BYTES), Buffer.from(place), sealed.subarray(NONCE_BYTES)),
  }
}
