import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { MemoryKeychain } from '../../node-core/adapters/keychain-memory/keychain.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { createKeychainProxy } from './keychain-proxy.ts'
import { openEntryNames } from './names.ts'

const folder = fileFolder()
let count = 0
const newFile = () => join(folder, `${count++}.json`)
const secret = Uint8Array.of(1, 2, 3)

it('records the names of secrets stored in the keychain, and preloads those secrets at the next app start', async () => {
  const keychain = new MemoryKeychain()
  const file = newFile()
  const first = createKeychainProxy(async () => keychain, openEntryNames(file, '/data'))
  expect(await first.held()).toEqual([])
  expect(await first.answer({ do: 'open' })).toEqual({ name: 'memory' })
  const given = secret.slice()
  expect(await first.answer({ do: 'set', entry: 'device:a', secret: given })).toEqual({})
  expect(given).toEqual(new Uint8Array(3))
  await keychain.set('tls:a', secret)
  expect(await first.answer({ do: 'get', entry: 'tls:a' })).toEqual({ secret })
  expect(await first.answer({ do: 'get', entry: 'node:a' })).toEqual({})
  expect(readFileSync(file, 'utf8')).not.toContain(Buffer.from(secret).toString('base64'))

  const later = createKeychainProxy(async () => keychain, openEntryNames(file, '/data'))
  expect(await later.held()).toEqual([
    { entry: 'device:a', secret },
    { entry: 'tls:a', secret },
  ])
  expect(await later.answer({ do: 'delete', entry: 'tls:a' })).toEqual({})
  expect((await later.held()).map(({ entry }) => entry)).toEqual(['device:a'])
  // Another store's keys are nobody else's.
  expect(await createKeychainProxy(async () => keychain, openEntryNames(file, '/other')).held()).toEqual([])
})

it('preloads no secrets when the keychain fails to open, and answers later requests for a secret with the same error', async () => {
  const file = newFile()
  openEntryNames(file, '').add('device:a')
  let locked = true
  const keychain = new MemoryKeychain()
  await keychain.set('device:a', secret)
  let opened = 0
  const proxy = createKeychainProxy(
    async () => {
      opened++
      if (locked) throw new VivimError('keychain-unavailable', 'It is locked.')
      return keychain
    },
    openEntryNames(file, ''),
  )
  expect(await proxy.held()).toEqual([])
  const refused = { failed: { code: 'keychain-unavailable', text: 'It is locked.' } }
  expect(await proxy.answer({ do: 'open' })).toEqual(refused)
  expect(await proxy.answer({ do: 'get', entry: 'device:a' })).toEqual(refused)
  expect(proxy.trouble).toMatchObject({ code: 'keychain-unavailable' })
  // Nobody is asked twice in one start.
  expect(opened).toBe(1)
  locked = false
  expect(await proxy.held()).toEqual([{ entry: 'device:a', secret }])
  expect(proxy.trouble).toBeUndefined()
})

it('answers a request to store a secret with “keychain-unavailable” when the keychain silently drops the write', async () => {
  const forgetful = new MemoryKeychain()
  forgetful.set = async () => undefined
  const proxy = createKeychainProxy(async () => forgetful, openEntryNames(newFile(), ''))
  expect(await proxy.answer({ do: 'set', entry: 'a', secret: secret.slice() })).toMatchObject({
    failed: { code: 'keychain-unavailable' },
  })
})

it('treats a damaged list of stored secret names as empty', () => {
  const file = newFile()
  for (const text of ['', '{', '[]', '{"":[1]}']) {
    writeFileSync(file, text)
    expect(openEntryNames(file, '').all).toEqual([])
  }
})
