import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../tests/kit/cleanup.ts'
import { separateProfile } from './profile.ts'

it('moves Chromium’s “Local State” file from the data folder to a separate profile folder on macOS, but not on Linux', () => {
  const parent = testFolder()
  const library = join(parent, 'VIVIM')
  mkdirSync(library)
  for (const name of ['config.json', 'keychain.json', 'store.db', 'locks.json', 'Local State'])
    writeFileSync(join(library, name), 'first')
  expect(separateProfile(library, 'linux')).toBe(library)

  const profile = separateProfile(library, 'darwin')
  expect(readdirSync(library).sort()).toEqual(['config.json', 'keychain.json', 'store.db'])
  expect(readdirSync(profile).sort()).toEqual(['Local State', 'locks.json'])
  writeFileSync(join(library, 'locks.json'), 'second')
  expect(readFileSync(join(separateProfile(library, 'win32'), 'locks.json'), 'utf8')).toBe('first')
})
