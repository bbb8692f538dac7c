// @ts-check
// Builds everything into out/ when the sources changed. No dependencies: the building itself is in bundle.mjs.
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cache, fail, root, runNode, say } from './runtime.mjs'

const out = join(root, 'out')
const sources = [
  'node-core',
  'main',
  'preload',
  'renderer',
  'resources/sample',
  'electron.vite.config.ts',
  'package.json',
  'package-lock.json',
]
const tools = [
  'scripts/build.mjs',
  'scripts/bundle.mjs',
  'scripts/bundle-chunks.mjs',
  'scripts/bundle-worker.mjs',
  'scripts/split-messages.mjs',
  'scripts/bundle-extension.mjs',
  'package/product.mjs',
  'site/addresses.mjs',
].map((name) => `resources/${name}`)

/**
 * Builds unless out/ was made from exactly these sources.
 * @param {{ force?: boolean }} [options]
 */
export async function ensureBuilt({ force = false } = {}) {
  const wanted = sourcesHash()
  if (!force && builtFrom(out) === wanted) return
  say('Building …')
  const started = performance.now()
  // Build in a temporary folder and rename it, so that failed or concurrent builds cannot corrupt out/.
  const fresh = join(cache, `build-${process.pid}`)
  let built = false
  mkdirSync(cache, { recursive: true })
  try {
    const code = await runNode([join(root, 'resources/scripts/bundle.mjs'), fresh], { stdio: ['ignore', 2, 2] })
    if (code === 0) {
      writeFileSync(join(fresh, '.built-from'), wanted)
      replace(fresh)
    }
    built = code === 0
  } finally {
    rmSync(fresh, { recursive: true, force: true })
  }
  if (!built) fail('The build failed: see the message above.')
  say(`Built in ${((performance.now() - started) / 1000).toFixed(1)} s.`)
}

/** @param {string} fresh */
function replace(fresh) {
  const old = join(cache, `build-old-${process.pid}`)
  if (existsSync(out)) renameSync(out, old)
  try {
    renameSync(fresh, out)
  } catch (error) {
    // A concurrent build finished first. Accept it if it used the same sources.
    if (builtFrom(out) !== builtFrom(fresh)) throw error
  }
  rmSync(old, { recursive: true, force: true })
  // Node never removes entries from its compile cache, and each build has new file names.
  rmSync(join(cache, 'compiled'), { recursive: true, force: true, maxRetries: 3 })
}

/** @param {string} folder */
function builtFrom(folder) {
  const stamp = join(folder, '.built-from')
  return existsSync(stamp) ? readFileSync(stamp, 'utf8') : undefined
}

/** A hash of every file that the build reads. */
function sourcesHash() {
  const hash = createHash('sha256').update(
    `${process.platform}-${process.arch}-${process.env['VIVIM_SITE_URL'] ?? ''}${process.env['VIVIM_IMAGE'] ?? ''}`,
  )
  for (const path of [...sources, ...tools].flatMap(filesOf)) hash.update(`\0${path}\0`).update(readFileSync(join(root, path)))
  return hash.digest('hex')
}

/**
 * Lists non-test files at or under `path`, in a deterministic order.
 * @param {string} path relative to the root, with slashes
 * @returns {string[]}
 */
function filesOf(path) {
  const facts = statSync(join(root, path), { throwIfNoEntry: false })
  if (!facts) return []
  if (!facts.isDirectory()) return /\.test\.tsx?$/.test(path) ? [] : [path]
  return readdirSync(join(root, path))
    .sort()
    .flatMap((name) => filesOf(`${path}/${name}`))
}
