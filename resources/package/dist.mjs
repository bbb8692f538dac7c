// @ts-check
// `npm run dist`: the desktop app's packages for this system, into dist/. `npm run dist:check` needs no Electron.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { bundleExtension } from '../scripts/bundle-extension.mjs'
import { cache, fail, root, say } from '../scripts/runtime.mjs'
import { checkPackages } from './check.mjs'
import { packHeadless } from './headless.mjs'
import { pack } from './pack.mjs'
import { downloads, targets } from './product.mjs'
import { writeReleases } from './release.mjs'
import { billOfMaterials } from './sbom.mjs'
import { stage } from './stage.mjs'
import { updatesOf } from './updates.mjs'
import { addWindowsRuntime } from './windows-runtime.mjs'

const dist = join(root, 'dist')
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

/** @returns {Promise<number>} the exit code */
export async function distCheck() {
  const { findings, facts } = await checkPackages()
  for (const line of [...facts, ...findings.map((text) => `✗ ${text}`)]) say(line)
  say(findings.length ? 'Packaging checks failed.' : 'Packaging checks passed.')
  return findings.length ? 1 : 0
}

/** @returns {Promise<number>} the exit code */
export async function makePackages() {
  const system = process.platform
  if (!isTarget(system)) fail(`Packages are made on ${Object.keys(targets).join(', ')}, not on ${system}.`)
  if (system === 'linux' && spawnSync('rpmbuild', ['--version']).error)
    fail(
      'The rpm packages need rpmbuild: install the package “rpm” or “rpm-build”. To install VIVIM on this computer, run “npm start”.',
    )
  // CI passes a missing secret as an empty variable, which electron-builder would read as a file name.
  for (const [name, value] of Object.entries(process.env)) if (value === '' && /CSC_|^APPLE_/.test(name)) delete process.env[name]
  const adHoc = system === 'darwin' && !process.env['CSC_LINK'] && !process.env['CSC_NAME']
  // macOS installs an update only if the same certificate signed it.
  const updates = adHoc ? undefined : updatesOf(process.env)
  const notarise = system === 'darwin' && !adHoc && Boolean(process.env['APPLE_API_KEY'])
  for (const line of warnings(system, updates !== undefined, notarise)) say(`ATTENTION: ${line}`)
  const app = join(dist, 'app')
  stage(system, app, { updates, fetch: fetchPackage })
  if (system === 'win32') addWindowsRuntime(app)
  writeSbom(join(dist, 'vivim-desktop.cdx.json'), true)
  const output = join(dist, 'packages')
  const made = await pack(system, { app, output, updatesUrl: updates?.url, notarise, adHoc }).catch((error) =>
    // electron-builder has already printed the details, so omit the stack trace.
    fail(`Packaging failed: ${error instanceof Error ? error.message : error}`),
  )
  const files = made.filter((path) => statSync(path).isFile()).sort()
  const lacking = downloads(version)[system].files.find(({ file }) => !files.some((path) => basename(path) === file))
  if (lacking) fail(`The site offers ${lacking.file}, which was not made.`)
  const sums = files.map((path) => `${createHash('sha256').update(readFileSync(path)).digest('hex')}  ${basename(path)}\n`)
  writeFileSync(join(output, `SHA256SUMS-${system}`), sums.join(''))
  say(`Made ${files.map((path) => basename(path)).join(', ')} in dist/packages.`)
  if (updates) signRelease(system, updates.key, output, files)
  return 0
}

/**
 * @param {keyof typeof targets | 'command'} system
 * @param {string} key
 * @param {string} folder
 * @param {readonly string[]} files
 */
function signRelease(system, key, folder, files) {
  const secret = process.env['VIVIM_UPDATES_SIGNING_KEY_FILE']
  const notes = process.env['VIVIM_UPDATES_NOTES_FILE']
  if (!secret)
    return say('ATTENTION: there is no VIVIM_UPDATES_SIGNING_KEY_FILE, so installed apps will NOT BE NOTIFIED of this release.')
  const text = notes ? readFileSync(notes, 'utf8') : ''
  const made = writeReleases({ folder, files, system, version, notes: text, secret: readFileSync(secret, 'utf8'), key })
  say(`Signed ${made.map((path) => basename(path)).join(' and ')}. Publish them with the packages.`)
}

/**
 * Builds the headless npm package, and the extension for each browser's store.
 * @returns {Promise<number>} the exit code
 */
export async function makeHeadless() {
  mkdirSync(dist, { recursive: true })
  writeSbom(join(dist, 'vivim.cdx.json'), false)
  for (const browser of /** @type {const} */ (['chromium', 'firefox'])) await bundleExtension(root, dist, browser)
  const packed = packHeadless(join(dist, 'npm'))
  say(`Made ${basename(packed)} and the extension’s ZIP files in dist.`)
  const updates = updatesOf(process.env)
  if (updates) signRelease('command', updates.key, dist, [packed])
  return 0
}

/**
 * Lists warnings about missing signing, notarization and update settings.
 * @param {keyof typeof targets} system
 * @param {boolean} updates
 * @param {boolean} notarise
 */
function warnings(system, updates, notarise) {
  const signs = Boolean(process.env['CSC_LINK'] ?? (system === 'win32' ? process.env['WIN_CSC_LINK'] : undefined))
  return [
    ...(system !== 'linux' && !signs ? ['there is no CSC_LINK, so the packages are NOT SIGNED.'] : []),
    ...(system === 'darwin' && !notarise ? ['there is no APPLE_API_KEY, so the app is NOT NOTARISED.'] : []),
    ...(updates
      ? []
      : ['these packages NEVER UPDATE themselves: that needs VIVIM_UPDATES_URL, VIVIM_UPDATES_KEY and, on macOS, CSC_LINK.']),
  ]
}

/**
 * @param {string} path
 * @param {boolean} electron
 */
function writeSbom(path, electron) {
  mkdirSync(join(path, '..'), { recursive: true })
  writeFileSync(path, `${JSON.stringify(billOfMaterials({ electron }), null, 2)}\n`)
}

/**
 * Downloads another architecture's package and verifies it against the lockfile.
 * @param {string} name
 * @param {string} version
 * @param {string} integrity
 */
function fetchPackage(name, version, integrity) {
  mkdirSync(cache, { recursive: true })
  const folder = mkdtempSync(join(cache, 'fetched-'))
  const windows = process.platform === 'win32'
  const packed = spawnSync(windows ? 'npm.cmd' : 'npm', ['pack', `${name}@${version}`, '--silent'], {
    cwd: folder,
    encoding: 'utf8',
    shell: windows,
  })
  const archive = join(folder, packed.stdout.trim().split('\n').at(-1) ?? '')
  const hash = packed.status === 0 ? `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}` : 'nothing'
  if (hash !== integrity) fail(`${name} ${version} could not be fetched: wanted ${integrity}, got ${hash}.`)
  if (spawnSync('tar', ['-xzf', basename(archive)], { cwd: folder }).status !== 0) fail(`${name} could not be unpacked.`)
  rmSync(archive)
  return join(folder, 'package')
}

/**
 * @param {string} system
 * @returns {system is keyof typeof targets}
 */
const isTarget = (system) => system in targets
