import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { seededRandom } from '../../../tests/kit/clock.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { VivimError } from '../../contract/errors.ts'
import { passphraseBytes, randomCost } from '../../crypto/passphrase.ts'
import type { Keychain } from '../../ports/keychain.ts'
import { createTerminal } from '../cli/terminal.ts'
import { generatedPath } from './generated.ts'
import { type KeychainDeps, openKeychain, openKeychainForRecovery } from './keychain.ts'

let folder: string
let directory: string
let configDirectory: string
beforeEach(async () => {
  folder = testFolder()
  directory = join(folder, 'data')
  configDirectory = join(folder, 'config')
  await mkdir(directory, { mode: 0o700 })
})

const none = async (): Promise<Keychain> => {
  throw new VivimError('keychain-unavailable')
}
const secret = Uint8Array.of(1, 2, 3)

/** A start with what a person types, line by line; without it there is no terminal. */
function start(typed?: string[], needs: Partial<KeychainDeps> = {}) {
  const tty = typed !== undefined
  const input = Object.assign(new PassThrough(), { isTTY: tty, setRawMode() {} })
  const errors = Object.assign(new PassThrough(), { isTTY: tty })
  const terminal = createTerminal(
    { input, output: new PassThrough(), errors },
    { json: false, environment: {}, monotonic: () => 0 },
  )
  input.write((typed ?? []).map((line) => `${line}\r`).join(''))
  let output = ''
  errors.on('data', (text) => {
    output += text
  })
  const all: KeychainDeps = {
    directory,
    configDirectory,
    passphraseFile: undefined,
    credentialsDirectory: undefined,
    generate: false,
    random: seededRandom(1),
    terminal,
    openOs: none,
    ...needs,
  }
  return { needs: all, said: () => output }
}
async function use({ needs }: { needs: KeychainDeps }, open = openKeychain): Promise<Keychain> {
  const { keychain, remember } = await open(needs)
  if (!(await keychain.get('account:a'))) await keychain.set('account:a', secret)
  await remember()
  return keychain
}
const passphraseFile = async (text = 'correct horse battery staple\n'): Promise<string> => {
  const path = join(folder, 'passphrase')
  await writeFile(path, text, { mode: 0o600 })
  return path
}

describe('a key file’s passphrase supplied in advance', () => {
  it('unlocks the file without a prompt when correct, and causes “keychain-wrong-passphrase” when wrong', async () => {
    await use(start([], { passphraseFile: await passphraseFile() }))
    const again = start([], { typed: passphraseBytes('correct horse battery staple') })
    expect(await (await use(again)).get('account:a')).toEqual(secret)
    expect(again.said()).toBe('')
    await expect(
      openKeychain(start(['correct horse battery staple'], { typed: passphraseBytes('wrong') }).needs),
    ).rejects.toMatchObject({
      code: 'keychain-wrong-passphrase',
    })
  })
})

describe('a new data directory', () => {
  it('stores its keys in the system keychain when the system has one, and records that choice in keychain.txt', async () => {
    const os = new MemoryKeychain()
    expect(await use(start([], { openOs: async () => os }))).toBe(os)
    expect(await readFile(join(directory, 'keychain.txt'), 'utf8')).toBe('os\n')
  })

  it('stores its keys in a file, not the available system keychain, when a passphrase file is supplied', async () => {
    const path = await passphraseFile()
    expect((await use(start(undefined, { passphraseFile: path, openOs: async () => new MemoryKeychain() }))).name).toBe(
      'passphrase file',
    )
    expect(await readFile(join(directory, 'keychain.txt'), 'utf8')).toBe('file\n')
    const credentials = join(folder, 'credentials')
    await mkdir(credentials)
    await writeFile(join(credentials, 'vivim-passphrase'), 'correct horse battery staple')
    expect(await (await use(start(undefined, { credentialsDirectory: credentials }))).get('account:a')).toEqual(secret)
  })

  it('prompts for a passphrase when there is no system keychain, and prompts again after a short or mistyped entry', async () => {
    const first = start(['short', 'long enough', 'long enougg', 'long enough', 'long enough'])
    await use(first)
    expect(first.said()).toMatch(/no keychain.*\n.*Enter.*\n/)
    expect(first.said()).toMatch(/at least 8/)
    expect(first.said()).toMatch(/do not match/)
    expect(first.said()).not.toContain('long enough')
    expect(await (await use(start(['wrong', 'long enough']))).get('account:a')).toEqual(secret)
  })

  it.each([
    ['in a terminal when the user just presses Enter', [''], false],
    ['without a terminal when that is requested', undefined, true],
  ] as const)(
    'gets a generated passphrase, saved in an owner-only file, when the app is started %s',
    async (_, typed, generate) => {
      const first = start(typed && [...typed], { generate })
      await use(first)
      const path = generatedPath(configDirectory, directory)
      expect(first.said()).toContain(path)
      if (process.platform !== 'win32') {
        expect((await stat(path)).mode & 0o777).toBe(0o600)
        expect((await stat(configDirectory)).mode & 0o777).toBe(0o700)
      }
      expect(first.said()).not.toContain((await readFile(path, 'utf8')).trim())
      // A generated passphrase cannot be guessed, so its key derivation can be cheap.
      expect(JSON.parse(await readFile(join(directory, 'keychain.json'), 'utf8')).kdf).toMatchObject(randomCost)
      // A later start finds the generated passphrase without being given it.
      expect(await (await use(start())).get('account:a')).toEqual(secret)
    },
  )

  it('stays empty, with a “keychain-absent” error, when there is no system keychain and no terminal to prompt on', async () => {
    await expect(openKeychain(start().needs)).rejects.toMatchObject({
      code: 'keychain-absent',
      detail: expect.stringContaining('--passphrase-file'),
    })
    expect(await readdir(directory)).toEqual([])
  })
})

describe('a data directory that already has keys', () => {
  it('throws “keychain-unavailable” and creates no key file when the system keychain holding the keys is unavailable', async () => {
    await use(start([], { openOs: async () => new MemoryKeychain() }))
    const path = await passphraseFile()
    for (const needs of [{}, { passphraseFile: path }, { generate: true }]) {
      await expect(openKeychain(start(['typed it', 'typed it'], needs).needs)).rejects.toMatchObject({
        code: 'keychain-unavailable',
        detail: expect.stringContaining('recovery phrase'),
      })
    }
    expect(await readdir(directory)).toEqual(['keychain.txt'])
  })

  it('keeps using its key file after a system keychain becomes available', async () => {
    const path = await passphraseFile()
    await use(start(undefined, { passphraseFile: path }))
    await rm(join(directory, 'keychain.txt'))
    const opened = await use(start(undefined, { passphraseFile: path, openOs: async () => new MemoryKeychain() }))
    expect(opened.name).toBe('passphrase file')
  })

  it('throws “keys-missing” instead of creating a new key file when its key file has been deleted', async () => {
    const path = await passphraseFile()
    await use(start(undefined, { passphraseFile: path }))
    await rm(join(directory, 'keychain.json'))
    await expect(
      openKeychain(start(undefined, { passphraseFile: path, generate: true, openOs: async () => new MemoryKeychain() }).needs),
    ).rejects.toMatchObject({ code: 'keys-missing', detail: expect.stringContaining('account recover') })
    expect(await readdir(directory)).toEqual(['keychain.txt'])
  })

  it('fails to open with a wrong passphrase from a file, or after three wrong passphrases typed in a terminal', async () => {
    await use(start(undefined, { passphraseFile: await passphraseFile() }))
    const wrong = join(folder, 'wrong')
    await writeFile(wrong, 'something else', { mode: 0o600 })
    await expect(openKeychain(start(undefined, { passphraseFile: wrong }).needs)).rejects.toMatchObject({
      code: 'keychain-wrong-passphrase',
    })
    await expect(openKeychain(start(['a', 'b', 'c', 'correct horse battery staple']).needs)).rejects.toMatchObject({
      code: 'keychain-wrong-passphrase',
    })
    await expect(openKeychain(start().needs)).rejects.toMatchObject({
      code: 'passphrase-needed',
      detail: expect.stringContaining('--passphrase-file'),
    })
  })

  it.each([
    ['empty', '\n'],
    ['endless', 'x'.repeat(2000)],
  ])('throws “bad-request” for a passphrase file whose content is %s', async (_, text) => {
    const path = await passphraseFile(text)
    await expect(openKeychain(start(undefined, { passphraseFile: path }).needs)).rejects.toMatchObject({ code: 'bad-request' })
  })
})

describe('choosing where to store the secret keys during account recovery', () => {
  it('opens the existing key file when the file’s passphrase is supplied', async () => {
    const path = await passphraseFile()
    await use(start(undefined, { passphraseFile: path }))
    expect(await (await use(start(undefined, { passphraseFile: path }), openKeychainForRecovery)).get('account:a')).toEqual(
      secret,
    )
  })

  it('renames the existing key file and switches to the system keychain after three wrong passphrases', async () => {
    await use(start(undefined, { passphraseFile: await passphraseFile() }))
    const os = new MemoryKeychain()
    expect(await use(start(['a', 'b', 'c', 'y'], { openOs: async () => os }), openKeychainForRecovery)).toBe(os)
    expect((await readdir(directory)).sort()).toEqual(['keychain.json.before-recovery', 'keychain.txt'])
    expect(await readFile(join(directory, 'keychain.txt'), 'utf8')).toBe('os\n')
  })

  it('switches to a key file when the system keychain that held the keys is unavailable', async () => {
    await use(start([], { openOs: async () => new MemoryKeychain() }))
    const opened = await use(start(undefined, { passphraseFile: await passphraseFile() }), openKeychainForRecovery)
    expect(opened.name).toBe('passphrase file')
    expect(await readFile(join(directory, 'keychain.txt'), 'utf8')).toBe('file\n')
  })
})
