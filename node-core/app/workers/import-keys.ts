/**
 * The keys that an importer gets, in a form that can cross to another process. They encrypt and decrypt the library. The device's
 * signing key stays with the writer, so an importer cannot act as this device.
 */
import { createSecretKey } from 'node:crypto'
import type { OpenAccount } from '../../base/accounts.ts'
import type { SealerKeys } from '../../crypto/seal.ts'

export type ImportAccount = Pick<OpenAccount, 'id' | 'did' | 'store' | 'search' | 'blobs' | 'names'>

interface RawKeys {
  current: number
  keys: [number, Uint8Array][]
}
export interface ImportKeys extends Pick<OpenAccount, 'id' | 'did'>, Record<'store' | 'search' | 'blobs', RawKeys> {
  names: Uint8Array
}

const raw = ({ current, keys }: SealerKeys): RawKeys => ({
  current,
  keys: [...keys].map(([number, key]) => [number, key.export()]),
})
const opened = ({ current, keys }: RawKeys): SealerKeys => ({
  current,
  keys: new Map(keys.map(([number, key]) => [number, createSecretKey(key)])),
})

export const exportKeys = ({ id, did, store, search, blobs, names }: ImportAccount): ImportKeys => ({
  id,
  did,
  store: raw(store),
  search: raw(search),
  blobs: raw(blobs),
  names: names.export(),
})

export const openKeys = ({ id, did, store, search, blobs, names }: ImportKeys): ImportAccount => ({
  id,
  did,
  store: opened(store),
  search: opened(search),
  blobs: opened(blobs),
  names: createSecretKey(names),
})

/** Call it once the keys are sent or opened. */
export function eraseKeys({ store, search, blobs, names }: ImportKeys): void {
  for (const [, key] of [...store.keys, ...search.keys, ...blobs.keys]) key.fill(0)
  names.fill(0)
}
