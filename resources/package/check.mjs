// @ts-check
// `npm run dist:check`: verifies packaging and reproducibility without Electron's binary. Stages each platform twice, packs
// each with a stub Electron and inspects the output.

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { getRawHeader } from '@electron/asar'
import { FuseV1Options, getCurrentFuseWire } from '@electron/fuses'
import { cache, root } from '../scripts/runtime.mjs'
import { blankElectron, blankElectronFor } from './blank-electron.mjs'
import { blankPackage } from './blank-package.mjs'
import { configuration } from './electron-builder.mjs'
import { packHeadless } from './headless.mjs'
import { inspectStaged } from './inspect.mjs'
import { lockedPackage } from './lock.mjs'
import { pack } from './pack.mjs'
import { fuses, natives, product, targets } from './product.mjs'
import { filesIn, stage } from './stage.mjs'
import { addWindowsRuntime } from './windows-runtime.mjs'

/** @typedef {import('./stage.mjs').System} System */
/** @typedef {{ findings: string[], facts: string[] }} Report findings are errors; facts are informational */

const electronVersion = lockedPackage('electron').version
const systems = /** @type {System[]} */ (Object.keys(targets))

/** @returns {Promise<Report>} */
export async function checkPackages() {
  mkdirSync(cache, { recursive: true })
  // electron-builder only packs folders inside the project.
  const folder = mkdtempSync(join(cache, 'dist-check-'))
  try {
    const reports = systems.map((system) => checkStaged(system, join(folder, system)))
    reports.push({ findings: [...(await schemaFindings(folder)), ...lockFindings()], facts: [] })
    const failed = (/** @type {Error} */ { message }) => ({ findings: [message], facts: [] })
    reports.push(await checkPacked(folder).catch(failed), checkHeadless(join(folder, 'npm')))
    for (const system of /** @type {const} */ (['win32', 'darwin']))
      reports.push(await checkPackedFiles(system, folder).catch(failed))
    return { findings: reports.flatMap((one) => one.findings), facts: reports.flatMap((one) => one.facts) }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * @param {System} system
 * @param {string} folder
 * @returns {Report}
 */
function checkStaged(system, folder) {
  const fetch = (/** @type {string} */ name, /** @type {string} */ version) => blankPackage(`${folder}-fetched`, name, version)
  stage(system, folder, { fetch })
  const first = hashes(folder)
  stage(system, folder, { fetch })
  const differing = differences(first, hashes(folder)).map((path) => `${path} differs when it is staged again`)
  const size = [...first.keys()].reduce((sum, path) => sum + statSync(join(folder, path)).size, 0)
  return {
    findings: [...inspectStaged(folder), ...differing].map((text) => `${system}: ${text}`),
    facts: [`${system}: ${first.size} files, ${(size / 2 ** 20).toFixed(1)} MiB without Electron`],
  }
}

/**
 * Validates the configuration against electron-builder's schema, with and without notarization.
 * @param {string} folder
 */
async function schemaFindings(folder) {
  const builder = createRequire(import.meta.url)('app-builder-lib/out/util/config/config.js')
  const { DebugLogger } = createRequire(import.meta.url)('builder-util')
  const findings = []
  for (const notarise of [false, true]) {
    const config = configuration({ app: folder, output: folder, electronVersion, notarise })
    try {
      await builder.validateConfiguration(config, new DebugLogger(false))
    } catch (error) {
      findings.push(`the configuration: ${error instanceof Error ? error.message : error}`)
    }
    for (const icon of [config.mac?.icon, config.win?.icon, `${config.linux?.icon}/512x512.png`])
      if (!existsSync(join(root, 'resources/package', String(icon)))) findings.push(`the icon ${icon} is missing`)
  }
  return findings
}

/** Checks that every target's native binaries are present or in the lockfile. Otherwise they would not ship. */
function lockFindings() {
  const prebuilt = systems.flatMap((system) => targets[system].prebuilt.map((file) => `better-sqlite3/prebuilds/${file}`))
  const missing = prebuilt.filter((path) => !existsSync(join(root, 'node_modules', path))).map((path) => `${path} is missing`)
  for (const name of [...natives, ...systems.flatMap((system) => targets[system].packages)]) {
    try {
      if (!lockedPackage(name).integrity.startsWith('sha512-')) missing.push(`${name} is locked without a strong hash`)
    } catch (error) {
      missing.push(error instanceof Error ? error.message : String(error))
    }
  }
  return missing
}

/**
 * @param {string} folder where Linux is staged in `linux`
 * @returns {Promise<Report>}
 */
async function checkPacked(folder) {
  const electronDist = join(folder, 'electron')
  blankElectron(electronDist, electronVersion)
  const app = join(folder, 'linux')
  await pack('linux', { app, output: join(folder, 'first'), only: { x64: ['dir'], arm64: ['dir'] }, electronDist })
  const packages = ['AppImage', 'deb', 'rpm']
  /** @type {string[][]} */
  const entries = []
  const entry = (/** @type {string[]} */ ...one) => void entries.push(one)
  await pack('linux', { app, output: join(folder, 'second'), only: { x64: packages }, entry, electronDist })
  const findings = entries.flatMap(([name = '', text = '']) => entryFindings(name, text))
  if (entries.length !== packages.length) findings.push('a Linux package has no desktop entry')
  const archive = (/** @type {string} */ unpacked) => join(folder, unpacked, 'resources/app.asar')
  const first = archive('first/linux-unpacked')
  if (hash(first) !== hash(archive('second/linux-unpacked'))) findings.push('app.asar differs when it is packed again')
  if (hash(first) !== hash(archive('first/linux-arm64-unpacked'))) findings.push('app.asar differs between architectures')
  if (!/"integrity":\{"algorithm":"SHA256"/.test(getRawHeader(first).headerString))
    findings.push('app.asar has no integrity hashes')
  findings.push(...(await fuseFindings(join(first, '../..', product.executable))))
  return { findings, facts: [`app.asar: ${(statSync(first).size / 2 ** 20).toFixed(1)} MiB, sha256 ${hash(first)}`] }
}

/**
 * Packs the files of Windows or macOS, because electron-builder filters them differently for each system. Editing and signing
 * the executable are left out, since they need a real one.
 * @param {'win32' | 'darwin'} system
 * @param {string} folder where the system is staged under its name
 * @returns {Promise<Report>}
 */
async function checkPackedFiles(system, folder) {
  const app = join(folder, system)
  const electronDist = `${app}-electron`
  blankElectronFor(electronDist, system)
  if (system === 'win32') {
    writeFileSync(join(folder, 'vcruntime140.dll'), 'blank')
    addWindowsRuntime(app, process.platform === 'win32' ? undefined : folder)
  }
  const { win, mac } = configuration({ app, output: folder, electronVersion })
  const overrides = {
    electronFuses: null,
    disableAsarIntegrity: true,
    win: { ...win, signAndEditExecutable: false },
    mac: { ...mac, identity: null },
  }
  await pack(system, { app, output: `${app}-packed`, only: { x64: ['dir'] }, electronDist, overrides })
  return { findings: [], facts: [`${system}: all ${filesIn(app).length} files are packed where they can be loaded`] }
}

/**
 * @param {string} folder
 * @returns {Report}
 */
function checkHeadless(folder) {
  const archive = packHeadless(folder)
  const first = hash(archive)
  const findings = hash(packHeadless(folder)) === first ? [] : ['the npm package differs when it is packed again']
  return { findings, facts: [`npm package: ${(statSync(archive).size / 2 ** 20).toFixed(1)} MiB, sha256 ${first}`] }
}

/**
 * Validates a Linux `.desktop` entry.
 * @param {string} name of its file
 * @param {string} text
 */
export function entryFindings(name, text) {
  const fields = Object.fromEntries(text.split('\n').map((line) => line.split(/=(.*)/, 2)))
  return [
    // Must match the window class, set by `desktopName` in the staged manifest.
    ...(name === `${product.id}.desktop` && fields.StartupWMClass === product.id
      ? []
      : [`${name} does not match the app’s window class`]),
    // Allow no flags, since one could disable the sandbox.
    ...(/^\S+ %U$/.test(fields.Exec) ? [] : [`${name} starts ${fields.Exec}`]),
    // Declaring a file type could make VIVIM its default handler.
    ...(fields.MimeType === `x-scheme-handler/${product.scheme};` ? [] : [`${name} is for ${fields.MimeType}`]),
  ]
}

/**
 * Reads the fuses back from a packed binary.
 * @param {string} binary
 */
export async function fuseFindings(binary) {
  const wire = await getCurrentFuseWire(binary)
  // electron-builder cannot set `WasmTrapHandlers`, which only chooses how WebAssembly's bounds are checked.
  return Object.entries(FuseV1Options)
    .filter(([, index]) => typeof index === 'number' && index !== FuseV1Options.WasmTrapHandlers)
    .flatMap(([name, index]) => {
      const key = /** @type {keyof typeof fuses} */ (name[0]?.toLowerCase() + name.slice(1))
      const found = Object.entries(wire).find(([place]) => place === String(index))?.[1]
      // Each fuse is stored as ASCII 1 or 0.
      const right = found === (fuses[key] ? '1' : '0').charCodeAt(0)
      return key in fuses && right ? [] : [`the fuse ${name} is not ${fuses[key] ? 'on' : 'off'}`]
    })
}

/** @param {string} folder */
const hashes = (folder) => new Map(filesIn(folder).map((path) => [path, hash(join(folder, path))]))

/**
 * @param {ReadonlyMap<string, string>} a
 * @param {ReadonlyMap<string, string>} b
 */
const differences = (a, b) => [...new Set([...a.keys(), ...b.keys()])].filter((path) => a.get(path) !== b.get(path))

/** @param {string} path */
const hash = (path) => createHash('sha256').update(readFileSync(path)).digest('hex')
