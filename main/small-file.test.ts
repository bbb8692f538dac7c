import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { MemoryKeychain } from '../node-core/adapters/keychain-memory/keychain.ts'
import { fileFolder } from '../tests/kit/cleanup.ts'
import { createKeychainProxy } from './keys/keychain-proxy.ts'
import { openEntryNames } from './keys/names.ts'
import { createComputerSettings } from './lifetime/settings.ts'
import { renameSync, replaceFileSync, writeSmallFile } from './small-file.ts'
import { defaultWindowState, readWindows, writeWindows } from './windows/window-state.ts'

const folder = fileFolder()
/** Nothing can be written here, not even by who may write everywhere. */
const nowhere = join(folder, 'missing', 'state.json')

it('writes a file with owner-only permissions and no leftover temporary file, and returns false when the write fails', () => {
  const path = join(folder, 'state.json')
  expect(writeSmallFile(path, 'one')).toBe(true)
  expect(writeSmallFile(path, 'two')).toBe(true)
  expect(readFileSync(path, 'utf8')).toBe('two')
  expect(readdirSync(folder)).toEqual(['state.json'])
  if (process.platform !== 'win32') expect(statSync(path).mode & 0o777).toBe(0o600)
  expect(writeSmallFile(nowhere, 'three')).toBe(false)
  mkdirSync(join(folder, 'taken'))
  expect(writeSmallFile(join(folder, 'taken'), 'four')).toBe(false)
})

it('throws and leaves a file’s old content in place when its replacement cannot be written', () => {
  const path = join(folder, 'kept.json')
  replaceFileSync(path, 'old')
  mkdirSync(`${path}.new`)
  expect(() => replaceFileSync(path, 'new')).toThrow()
  expect(readFileSync(path, 'utf8')).toBe('old')
})

it('does not throw when window positions or settings are saved to a path that cannot be written', () => {
  writeWindows(nowhere, { zoom: 1, windows: [defaultWindowState] })
  expect(readWindows(nowhere).zoom).toBe(0)
  const choices = createComputerSettings(nowhere)
  let reported = 0
  choices.on(() => reported++)
  expect(choices.change({ toldOfTray: true })).toBe(false)
  expect([choices.now.toldOfTray, reported]).toEqual([true, 1])
})

it('stores a secret in the keychain even when the file that lists the secrets’ names cannot be written', async () => {
  const keychain = new MemoryKeychain()
  const server = createKeychainProxy(async () => keychain, openEntryNames(nowhere, ''))
  expect(await server.answer({ do: 'set', entry: 'device:a', secret: Uint8Array.of(1) })).toEqual({})
  expect(await server.answer({ do: 'get', entry: 'device:a' })).toMatchObject({ secret: Uint8Array.of(1) })
  expect(await server.answer({ do: 'delete', entry: 'device:a' })).toEqual({})
})

it('retries a file rename that fails with EBUSY on Windows until the rename succeeds', () => {
  let attempts = 0
  const attempt = () => {
    if (++attempts < 3) throw Object.assign(new Error('open'), { code: 'EBUSY' })
  }
  renameSync('a', 'b', { platform: 'win32', attempt })
  expect(attempts).toBe(3)
})
