import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fileFolder } from '../../../tests/kit/cleanup.ts'
import { openFileKeychain } from '../../adapters/keychain-file/keychain.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { passphraseBytes } from '../../crypto/passphrase.ts'
import { deriveSeed, newPhrase, seedOf } from '../../crypto/phrase.ts'
import { readMarker, writeMarker } from '../secrets/marker.ts'
import { StoreKeychain } from '../secrets/store-keychain.ts'
import { doKeysTask } from './tasks.ts'

const cost = { memory: 64, passes: 2, lanes: 1 }
const bytes = (text: string) => Buffer.from(text)
const root = fileFolder()
let count = 0
const own = newPhrase(randomBytes)
const accountOf = (phrase: string) => didOf(privateKeyOf(deriveSeed(seedOf(phrase), 'root')))

/** A store whose key file is sealed with a passphrase that was made for the person. */
async function store() {
  const directory = join(root, String(count++))
  const open = (text: string) => openFileKeychain({ directory, passphrase: passphraseBytes(text), random: randomBytes, cost })
  const file = await open('made at random')
  await file.set('device:a', Uint8Array.of(1))
  await writeMarker(directory, 'file')
  const os = new MemoryKeychain()
  const keychain = new StoreKeychain(file, { directory, random: randomBytes, cost, openOs: async () => os })
  let kept: string | undefined = 'made at random\n'
  const made = {
    read: async () => kept,
    remove: async () => {
      kept = undefined
    },
  }
  const typedBack: string[] = []
  const phrase = {
    read: async () => 'all my words',
    confirm: async (text: string) => typedBack.push(text),
    keepRoot: async (text: string) => typedBack.push(`root of ${text}`),
  }
  const library = { holds: async () => true, accounts: [accountOf(own)] }
  const parts = { keychain, entries: async () => ['device:a'], made, phrase, library }
  return { directory, open, os, parts, made, typedBack }
}

it('deletes the key file’s auto-generated passphrase when the user sets a passphrase of their own', async () => {
  const { directory, open, os, parts, made } = await store()
  await doKeysTask({ do: 'change-passphrase', next: bytes('my own words') }, parts)
  expect(await made.read()).toBeUndefined()
  expect(await (await open('my own words')).get('device:a')).toEqual(Uint8Array.of(1))
  await expect(doKeysTask({ do: 'move-to-keychain' }, parts)).rejects.toMatchObject({ code: 'passphrase-needed' })
  const current = bytes('my own words')
  await doKeysTask({ do: 'move-to-keychain', current }, parts)
  expect(current.every((byte) => byte === 0)).toBe(true)
  expect(await readMarker(directory)).toBe('os')
  expect(await os.get('device:a')).toEqual(Uint8Array.of(1))
})

it('does not delete the key file’s auto-generated passphrase when moving the keys to the system keychain fails', async () => {
  const { os, parts, made } = await store()
  os.set = async () => undefined
  await expect(doKeysTask({ do: 'move-to-keychain' }, parts)).rejects.toMatchObject({ code: 'keychain-unavailable' })
  expect(await made.read()).toBe('made at random\n')
  await expect(doKeysTask({ do: 'check', passphrase: bytes('other') }, parts)).rejects.toMatchObject({
    code: 'keychain-wrong-passphrase',
  })
  await doKeysTask({ do: 'check', passphrase: bytes('made at random') }, parts)
})

it('zeroes the buffer that holds a recovery phrase typed by the user once the phrase has been used', async () => {
  const { parts, typedBack } = await store()
  expect(await doKeysTask({ do: 'phrase' }, parts)).toEqual({ phrase: new TextEncoder().encode('all my words') })
  const given = bytes('all my words')
  expect(await doKeysTask({ do: 'confirm-phrase', phrase: given }, parts)).toEqual({})
  const again = bytes('all my words')
  expect(await doKeysTask({ do: 'keep-root', phrase: again }, parts)).toEqual({})
  expect(typedBack).toEqual(['all my words', 'root of all my words'])
  expect([...given, ...again].every((byte) => byte === 0)).toBe(true)
})

it('refuses to restore from a malformed recovery phrase, or from the current account’s own phrase without a backup file', async () => {
  const { parts } = await store()
  const check = (text: string, alone: boolean) => doKeysTask({ do: 'check-phrase', phrase: bytes(text), alone }, parts)
  await expect(check('abandon abandon', false)).rejects.toMatchObject({ code: 'phrase-invalid' })
  // Alone they would put an empty account in the place of the same one with everything in it.
  await expect(check(own, true)).rejects.toMatchObject({ code: 'already-there' })
  expect(await check(own, false)).toEqual({ holds: true })
  const phrase = bytes(newPhrase(randomBytes))
  expect(await doKeysTask({ do: 'check-phrase', phrase, alone: true }, parts)).toEqual({ holds: true })
  expect(phrase.every((byte) => byte === 0)).toBe(true)
})
