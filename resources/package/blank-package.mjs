// @ts-check
// Stubs a native package for another architecture, so that all targets can be staged and packed on one machine.
import { mkdirSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/**
 * Creates the stub under `folder` and returns its path.
 * @param {string} folder
 * @param {string} name such as `@napi-rs/keyring-linux-arm64-gnu`
 * @param {string} version
 */
export function blankPackage(folder, name, version) {
  const own = join(folder, name)
  const main = `${basename(name).replace('keyring-', 'keyring.')}.node`
  mkdirSync(own, { recursive: true })
  writeFileSync(join(own, 'package.json'), JSON.stringify({ name, version, license: 'MIT', main }))
  // Real Windows modules name the runtime in their import table.
  writeFileSync(join(own, main), name.endsWith('-msvc') ? 'blank VCRUNTIME140.dll' : 'blank')
  return own
}
