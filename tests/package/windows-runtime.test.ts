import { globSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { addWindowsRuntime } from '../../resources/package/windows-runtime.mjs'
import { testFolder } from '../kit/cleanup.ts'

it('copies vcruntime140.dll next to each native module that imports the DLL, and throws when the DLL is not found', () => {
  const app = testFolder()
  for (const [name, imports] of Object.entries({ '@napi-rs/keyring': 'VCRUNTIME140.dll', 'sqlite': 'KERNEL32.dll' })) {
    mkdirSync(join(app, 'node_modules', name), { recursive: true })
    writeFileSync(join(app, 'node_modules', name, 'module.node'), `MZ\0${imports}\0`)
  }
  expect(() => addWindowsRuntime(app, app)).toThrow(/needs vcruntime140.dll.*Install the Microsoft Visual C/)
  writeFileSync(join(app, 'vcruntime140.dll'), 'runtime')
  addWindowsRuntime(app, app)
  expect(globSync('node_modules/**/*.dll', { cwd: app })).toEqual([join('node_modules/@napi-rs/keyring/vcruntime140.dll')])
})
