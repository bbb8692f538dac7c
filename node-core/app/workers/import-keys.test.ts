import { createSecretKey, generateKeyPairSync, randomBytes } from 'node:crypto'
import { deserialize, serialize } from 'node:v8'
import { expect, it } from 'vitest'
import type { Did } from '../../contract/ids.ts'
import { AesSealer } from '../../crypto/seal.ts'
import { eraseKeys, exportKeys, openKeys } from './import-keys.ts'

const secret = () => createSecretKey(randomBytes(32))
const rotated = () => ({ current: 1, keys: new Map([0, 1].map((number) => [number, secret()])) })
const account = {
  id: 1,
  did: 'did:key:account' as Did,
  device: 'did:key:device' as Did,
  deviceKey: generateKeyPairSync('ed25519').privateKey,
  store: rotated(),
  search: rotated(),
  blobs: rotated(),
  names: secret(),
}

it('gives an importer the library’s keys, but not the device’s signing key', () => {
  expect(Object.keys(exportKeys(account)).sort()).toEqual(['blobs', 'did', 'id', 'names', 'search', 'store'])
})

it('decrypts with an earlier key in another process, after both copies are erased', () => {
  const sealed = AesSealer.from({ ...account.store, current: 0 }, randomBytes).seal('place', Buffer.from('walnut'))
  const sent = exportKeys(account)
  const received = deserialize(serialize(sent))
  const { store } = openKeys(received)
  for (const keys of [sent, received]) eraseKeys(keys)
  expect(Buffer.from(AesSealer.from(store, randomBytes).open('place', sealed)).toString()).toBe('walnut')
  expect([...sent.names, ...received.store.keys[0][1]].some(Boolean)).toBe(false)
})
