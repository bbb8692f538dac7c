// @ts-check
// Builds the headless `vivim` npm package from the node and renderer bundles. It depends only on native modules and Node.

import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { root } from '../scripts/runtime.mjs'
import { withPublishedImage } from './deploy-files.mjs'
import { licenceTexts } from './licences.mjs'
import { lockedPackage } from './lock.mjs'
import { natives, optionalNatives } from './product.mjs'
import { filesIn } from './stage.mjs'
import { updatesOf } from './updates.mjs'

/** Selects node and renderer output, without source maps or the desktop child process. */
const part = (/** @type {string} */ path) =>
  /^(node|renderer)\//.test(path) && !/\.map$|(^|\/)\.[^/]*$/.test(path) && path !== 'node/child.js'

const versionsOf = (/** @type {string[]} */ names) => Object.fromEntries(names.map((name) => [name, lockedPackage(name).version]))

/**
 * Stages and packs the package. Returns the path of `vivim-<version>.tgz`, next to `folder`.
 * @param {string} folder emptied first
 */
export function packHeadless(folder) {
  rmSync(folder, { recursive: true, force: true })
  for (const path of filesIn(join(root, 'out')).filter(part)) {
    const to = join(folder, 'out', path)
    mkdirSync(dirname(to), { recursive: true })
    writeFileSync(to, readFileSync(join(root, 'out', path)), { mode: path === 'node/vivim.js' ? 0o755 : 0o644 })
  }
  const { version, description, license, engines, bin, optionalDependencies } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  )
  const manifest = {
    name: 'vivim',
    version,
    description,
    license,
    type: 'module',
    engines,
    bin,
    updates: updatesOf(process.env),
    optionalDependencies: { ...optionalDependencies, ...versionsOf(optionalNatives) },
    files: ['out', 'deploy', 'THIRD-PARTY-LICENSES.txt'],
    dependencies: versionsOf(natives),
  }
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  mkdirSync(dirname(join(folder, bin.vivim)), { recursive: true })
  copyFileSync(join(root, bin.vivim), join(folder, bin.vivim))
  copyFileSync(join(root, 'LICENSE'), join(folder, 'LICENSE'))
  for (const path of filesIn(join(root, 'resources/deploy'))) {
    // Someone may have run Compose in this checkout.
    if (/(^|\/)(secrets\/|\.env$)/.test(path)) continue
    const to = join(folder, path === 'README.md' ? path : `deploy/${path}`)
    mkdirSync(dirname(to), { recursive: true })
    copyFileSync(join(root, 'resources/deploy', path), to)
    if (path.endsWith('.yaml'))
      writeFileSync(to, withPublishedImage(readFileSync(to, 'utf8'), process.env['VIVIM_IMAGE'], version))
  }
  writeFileSync(join(folder, 'THIRD-PARTY-LICENSES.txt'), licenceTexts())
  const windows = process.platform === 'win32'
  const packed = spawnSync(windows ? 'npm.cmd' : 'npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', '..'], {
    cwd: folder,
    encoding: 'utf8',
    shell: windows,
  })
  if (packed.status !== 0) throw new Error(`npm could not pack the package: ${packed.stderr}`)
  return join(folder, '..', `vivim-${version}.tgz`)
}
