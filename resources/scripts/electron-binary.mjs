// @ts-check
// Downloads Electron's binary on demand. Its npm package does not include it.
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cache, pinnedEnvironment, pinnedNode, root, run, say } from './runtime.mjs'

const folder = join(root, 'node_modules/electron')
/** Enough for 120 MB at 0.5 Mbit/s. */
const DOWNLOAD_TIMEOUT_MS = 40 * 60_000
const ATTEMPTS = 3
const RETRY_AFTER_MS = 24 * 3_600_000

/** Returns the binary's path if it is downloaded and matches the installed version. */
export function electronBinary() {
  try {
    const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    if (readFileSync(join(folder, 'dist/version'), 'utf8').replace(/^v/, '').trim() !== version) return undefined
    const path = join(folder, 'dist', readFileSync(join(folder, 'path.txt'), 'utf8').trim())
    return existsSync(path) ? path : undefined
  } catch {
    // The package or its binary is missing.
    return undefined
  }
}

/**
 * Repeats `download` until it succeeds, unless it times out or the user interrupts it.
 * @param {() => Promise<number>} download returns an exit code
 */
export async function withRetries(download) {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) if ((await download()) !== 1) return
}

/** After a failed download, waits a day before trying again. Returns the path, or prints a message and returns undefined. */
export async function fetchElectron() {
  const there = electronBinary()
  if (there) return there
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const tried = join(cache, `electron-${version}-tried`)
  if (Date.now() - (statSync(tried, { throwIfNoEntry: false })?.mtimeMs ?? 0) > RETRY_AFTER_MS) {
    say('Fetching Electron for the desktop app (about 120 MB, once). “npm start -- --headless” starts without it.')
    await withRetries(() =>
      run(pinnedNode(), [join(folder, 'install.js')], {
        env: pinnedEnvironment(),
        stdio: 'ignore',
        timeout: DOWNLOAD_TIMEOUT_MS,
        killSignal: 'SIGKILL',
      }),
    )
    mkdirSync(cache, { recursive: true })
    writeFileSync(tried, '')
  }
  const path = electronBinary()
  if (!path) say('Electron could not be fetched, so the node runs without a window (to try again: npx install-electron).')
  return path
}
