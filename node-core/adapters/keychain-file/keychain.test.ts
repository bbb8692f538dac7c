import { randomBytes } from 'node:crypto'
import { chmod, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { keychainAcceptance } from '../../../tests/acceptance/keychain.ts'
import { fileFolder } from '../../../tests/kit/cleanup.ts'
import { requires } from '../../../tests/kit/requires.ts'
import { passphraseBytes } from '../../crypto/passphrase.ts'
import { type FileKeychain, hasFileKeychain, openFileKeychain } from './keychain.ts'

const cost = { memory: 64, passes: 2, lanes: 1 }
const root = fileFolder()
let count = 0
const fresh = (): string => join(root, String(++count), 'data')
const openIn = (directory: string, passphrase = 'open sesame'): Promise<FileKeychain> =>
  openFileKeychain({ directory, passphrase: passphraseBytes(passphrase), random: randomBytes, cost })
const secret = Uint8Array.of(1, 2, 3)

keychainAcceptance('FileKeychain', async () => {
  const directory = fresh()
  return { keychain: await openIn(directory), reopen: () => openIn(directory) }
})

describe('the passphrase-protected keychain file', () => {
  it('is created encrypted and with owner-only permissions when the first secret is stored', async (context) => {
    const directory = fresh()
    const keychain = await openIn(directory)
    expect(await hasFileKeychain(directory)).toBe(false)
    await keychain.set('account:alice', new TextEncoder().encode('a plain secret'))
    expect(await hasFileKeychain(directory)).toBe(true)
    expect(await readdir(directory)).toEqual(['keychain.json'])
    const text = await readFile(join(directory, 'keychain.json'), 'utf8')
    for (const word of ['alice', 'plain', Buffer.from('a plain secret').toString('base64')]) expect(text).not.toContain(word)
    await requires(context, 'posix')
    expect((await stat(directory)).mode & 0o777).toBe(0o700)
    expect((await stat(join(directory, 'keychain.json'))).mode & 0o777).toBe(0o600)
    await chmod(join(directory, 'keychain.json'), 0o644)
    await keychain.set('b', secret)
    expect((await stat(join(directory, 'keychain.json'))).mode & 0o777).toBe(0o600)
  })

  it('opens with the right passphrase, and fails to open with “keychain-wrong-passphrase” for a wrong passphrase', async () => {
    const directory = fresh()
    await (await openIn(directory)).set('a', secret)
    await expect(openIn(directory, 'open barley')).rejects.toMatchObject({ code: 'keychain-wrong-passphrase' })
    const passphrase = passphraseBytes('open sesame')
    const keychain = await openFileKeychain({ directory, passphrase, random: randomBytes })
    expect(passphrase.every((byte) => byte === 0)).toBe(true)
    expect(await keychain.get('a')).toEqual(secret)
    await expect(openIn(fresh(), '')).rejects.toMatchObject({ code: 'bad-request' })
  })

  it('fails to open with “keychain-corrupt” when damaged, and is left unchanged on disk', async () => {
    const directory = fresh()
    const path = join(directory, 'keychain.json')
    await (await openIn(directory)).set('a', secret)
    const text = await readFile(path, 'utf8')
    for (const damaged of ['', text.slice(0, 100), text.replace(/"sealed": "..../, '"sealed": "AAAA')]) {
      await writeFile(path, damaged)
      await expect(openIn(directory)).rejects.toMatchObject({ code: 'keychain-corrupt' })
      expect(await readFile(path, 'utf8')).toBe(damaged)
    }
  })

  it('still returns its secrets after an interrupted write left a partial temporary file, which the next write removes', async () => {
    const directory = fresh()
    await (await openIn(directory)).set('a', secret)
    await writeFile(join(directory, 'keychain.json.new'), '{"version":1,')
    const keychain = await openIn(directory)
    expect(await keychain.get('a')).toEqual(secret)
    await keychain.set('b', secret)
    expect(await readdir(directory)).toEqual(['keychain.json'])
  })

  it('opens only with the new passphrase after a passphrase change, and still holds the earlier secrets', async () => {
    const directory = fresh()
    const keychain = await openIn(directory)
    await keychain.set('a', secret)
    const change = (current: string, next: string) =>
      keychain.changePassphrase(passphraseBytes(current), passphraseBytes(next), cost)
    await expect(change('wrong', 'next')).rejects.toMatchObject({ code: 'keychain-wrong-passphrase' })
    await expect(change('open sesame', '')).rejects.toMatchObject({ code: 'bad-request' })
    await change('open sesame', 'next')
    await keychain.set('b', secret)
    await expect(openIn(directory)).rejects.toMatchObject({ code: 'keychain-wrong-passphrase' })
    const later = await openIn(directory, 'next')
    expect([await later.get('a'), await later.get('b')]).toEqual([secret, secret])
  })

  it('rejects a write with “conflict” when a second keychain instance has changed the file in the meantime', async () => {
    const directory = fresh()
    const [one, two] = [await openIn(directory), await openIn(directory)]
    await one.set('a', secret)
    await expect(two.set('b', secret)).rejects.toMatchObject({ code: 'conflict' })
    await expect(two.changePassphrase(passphraseBytes('open sesame'), passphraseBytes('next'), cost)).rejects.toMatchObject({
      code: 'conflict',
    })
    expect(await (await openIn(directory)).get('a')).toEqual(secret)
  })
})
