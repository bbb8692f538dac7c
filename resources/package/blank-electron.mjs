// @ts-check
// A non-runnable Electron stub with the expected file names and fuse data. Lets electron-builder run without the real
// binary.
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Marks the fuse data in the binary. Followed by a version, a count and one byte per fuse. */
const sentinel = 'dL7pKGdnNz796PbbjQWNKmHXBZaB9tsX'
/** The inverse of `fuses` in product.mjs, so that packaging must flip each one. */
const wire = '101100110'
const files = [
  'LICENSE',
  'LICENSES.chromium.html',
  'chrome-sandbox',
  ...['ar', 'de', 'en-US', 'es', 'fr', 'ja'].map((l) => `locales/${l}.pak`),
]

/**
 * @param {string} folder
 * @param {string} version of Electron
 */
export function blankElectron(folder, version) {
  for (const name of files) write(join(folder, name), `${name}\n`)
  write(join(folder, 'version'), version)
  write(join(folder, 'electron'), Buffer.concat([Buffer.from(sentinel), Buffer.from([1, wire.length]), Buffer.from(wire)]))
}

/**
 * The files of Electron for Windows or macOS that electron-builder renames or reads. They have no fuses.
 * @param {string} folder
 * @param {'win32' | 'darwin'} system
 */
export function blankElectronFor(folder, system) {
  if (system === 'win32') {
    for (const name of [...files, 'electron.exe']) write(join(folder, name), name)
    return
  }
  const contents = join(folder, 'Electron.app/Contents')
  for (const [name, path] of Object.entries({ 'Electron': '.', 'Electron Helper': 'Frameworks/Electron Helper.app/Contents' })) {
    write(
      join(contents, path, 'Info.plist'),
      '<plist><dict><key>CFBundleIconFile</key><string>electron.icns</string></dict></plist>',
    )
    write(join(contents, path, 'MacOS', name), name)
  }
  const framework = 'Frameworks/Electron Framework.framework'
  for (const path of ['.', framework, `${framework}/Versions/A`]) write(join(contents, path, 'Resources/en.lproj/locale.pak'), '')
}

/**
 * @param {string} path
 * @param {string | Uint8Array} content
 */
function write(path, content) {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
}
