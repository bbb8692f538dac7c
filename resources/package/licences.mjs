// @ts-check
// Collects third-party licence notices, grouping packages that share a text.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../scripts/runtime.mjs'
import { shipped } from './lock.mjs'

/** Returns the notices as one text. Deterministic for a given lockfile. */
export function licenceTexts() {
  /** @type {Map<string, string[]>} */
  const byText = new Map()
  // Platform-specific packages may not be installed. They share the licence of the package that loads them.
  for (const { name, path, version, license } of shipped().filter(({ system }) => !system)) {
    const text = licenceOf(path) ?? `${license} (the package includes no licence text)`
    byText.set(text, [...(byText.get(text) ?? []), `${name} ${version}`])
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
    const name = readdirSync(folder)
      .sort()
      .find((file) => /^(licen[cs]e|copying)(\.(md|txt))?$/i.test(file))
    return name === undefined ? undefined : readFileSync(join(folder, name), 'utf8').replaceAll('\r\n', '\n')
  } catch {
    return undefined
  }
}
