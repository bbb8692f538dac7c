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
 * @param {string} path
 * @param {string | Uint8Array} content
 */
function write(path, content) {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
}
