import { mkdirSync, readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { assertNotRedirected } from './confinement.ts'

it('refuses a folder whose new files go to a Windows package’s private copy', () => {
  const home = testFolder()
  const hidden = join(home, 'Packages/Claude_x/LocalCache/Roaming')
  mkdirSync(hidden, { recursive: true })
  symlinkSync(hidden, join(home, 'Roaming'), 'junction')
  expect(() => assertNotRedirected(join(home, 'Roaming/vivim'), 'win32')).toThrow('packaged app')
  expect(() => assertNotRedirected(join(home, 'vivim'), 'win32')).not.toThrow()
  expect(readdirSync(hidden)).toEqual([])
})
