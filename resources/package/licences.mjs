// @ts-check
// Collects third-party licence notices, grouping packages that share a text.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../scripts/runtime.mjs'
import { shipped } from './lock.mjs'

/** A package's licence, and the notices for the code of others that it contains. */
const noticeFile = /^(licen[cs]e(-(mit|apache))?|copying|(third[-_]?party[-_]?)?notices?)(\.(md|txt))?$/i

/** Returns the notices as one text. Deterministic for a given lockfile. */
export function licenceTexts() {
  /** @type {Map<string, string[]>} */
  const byText = new Map()
  // Platform-specific packages may not be installed. They share the licence of the package that loads them.
  for (const { name, path, version, license } of shipped().filter(({ system }) => !system)) {
    const text = licenceOf(path) ?? `${license} (the package includes no licence text)`
    byText.getOrInsert(text, []).push(`${name} ${version}`)
  }
  return [...byText]
    .map(([text, names]) => `${names.join('\n')}\n\n${text.trim()}\n`)
    .sort()
    .join(`\n${'-'.repeat(80)}\n\n`)
}

/** @param {string} path */
function licenceOf(path) {
  const folder = join(root, path)
  try {
    const texts = readdirSync(folder, { withFileTypes: true })
      .flatMap((file) => (file.isFile() && noticeFile.test(file.name) ? file.name : []))
      .sort()
      .map((name) => readFileSync(join(folder, name), 'utf8').replaceAll('\r\n', '\n'))
    return texts.length === 0 ? undefined : texts.join('\n')
  } catch {
    return undefined
  }
}
