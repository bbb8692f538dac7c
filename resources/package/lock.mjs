// @ts-check
// Reads the shipped dependencies from the lockfile.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../scripts/runtime.mjs'

/**
 * @typedef {object} Locked
 * @property {string} name
 * @property {string} path in the lockfile, such as `node_modules/a/node_modules/b`
 * @property {string} version
 * @property {string} integrity
 * @property {string | undefined} license SPDX expression as the package gives it
 * @property {boolean} system whether the package is platform-specific
 * @property {readonly string[]} dependencies paths of what it depends on
 */

/**
 * @typedef {object} Entry
 * @property {string} [name] set if it differs from the path
 * @property {string} version
 * @property {string} integrity
 * @property {string} [license]
 * @property {readonly string[]} [os]
 * @property {Readonly<Record<string, string>>} [dependencies]
 * @property {Readonly<Record<string, string>>} [optionalDependencies]
 * @property {Readonly<Record<string, string>>} [peerDependencies]
 * @property {Readonly<Record<string, { optional?: boolean }>>} [peerDependenciesMeta]
 */
/** @type {{ packages: Record<string, Entry> }} */
const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'))
const separator = 'node_modules/'

/**
 * Returns a package's top-level lockfile entry.
 * @param {string} name
 */
export function lockedPackage(name) {
  const entry = lock.packages[separator + name]
  if (!entry) throw new Error(`${name} is not in the lockfile`)
  return entry
}

/** Pinned Node runtimes, used only when running from the repository. */
const notShipped = /^node_modules\/node-(bin-)?(linux|darwin|win)-/

/** Development dependencies whose browser files the build copies into the app (`library-urls.ts`). */
export const copiedLibraries = ['@tailwindcss/browser', 'chart.js', 'd3', 'lucide', 'mermaid', 'recharts']

/** The packages that the app itself names. */
export const directlyShipped = [...Object.keys(lock.packages['']?.dependencies ?? {}), ...copiedLibraries]

/**
 * Lists all transitive production dependencies, sorted by lockfile path.
 * @param {readonly string[]} [roots] names of direct dependencies; all of them where absent
 * @returns {Locked[]}
 */
export function shipped(roots = directlyShipped) {
  /** @type {Map<string, Locked>} */
  const found = new Map()
  const visit = (/** @type {string} */ path) => {
    if (found.has(path) || notShipped.test(path)) return
    const entry = lock.packages[path]
    if (!entry) throw new Error(`${path} is not in the lockfile`)
    const wanted = { ...entry.dependencies, ...entry.optionalDependencies, ...entry.peerDependencies }
    const needs = Object.keys(wanted)
      .filter((name) => !entry.peerDependenciesMeta?.[name]?.optional)
      .map((name) => resolve(path, name))
    const name = entry.name ?? path.slice(path.lastIndexOf(separator) + separator.length)
    found.set(path, {
      name,
      path,
      version: entry.version,
      integrity: entry.integrity,
      license: entry.license,
      system: entry.os !== undefined,
      dependencies: needs,
    })
    for (const need of needs) visit(need)
  }
  for (const name of roots) visit(resolve('', name))
  return [...found.values()].sort((a, b) => (a.path < b.path ? -1 : 1))
}

/**
 * Resolves `name` from the package at `from`, following Node's lookup order.
 * @param {string} from
 * @param {string} name
 */
function resolve(from, name) {
  for (let at = from; ; at = at.slice(0, Math.max(0, at.lastIndexOf(separator) - 1))) {
    const path = `${at === '' ? '' : `${at}/`}${separator}${name}`
    if (path in lock.packages) return path
    if (at === '') throw new Error(`${from} needs ${name}, which is not in the lockfile`)
  }
}
