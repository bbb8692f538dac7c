// @ts-check
// Downloads Electron's binary on demand. Its npm package does not include it.
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cache, pinnedEnvironment, pinnedNode, root, run, say } from './runtime.mjs'
import { allowSandboxToRead } from './windows-checks.mjs'

const folder = join(root, 'node_modules/electron')
/** Enough for 120 MB at 0.5 Mbit/s. */
const DOWNLOAD_TIMEOUT_MS = 40 * 60_000
const ATTEMPTS = 3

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

/**
 * The installer ignores a proxy unless it is asked to use one. Under an Intel Node on Apple silicon it would fetch the ARM build,
 * which cannot load the native modules that npm has installed.
 * @param {Record<string, string | undefined>} environment
 * @returns {Record<string, string>}
 */
export function installerVariables(environment) {
  const proxy = ['HTTPS_PROXY', 'https_proxy', 'npm_config_https_proxy', 'npm_config_proxy']
    .map((name) => environment[name])
    .find(Boolean)
  return { npm_config_arch: process.arch, ...(proxy && { ELECTRON_GET_USE_PROXY: '1', HTTPS_PROXY: proxy }) }
}

/** Node's arguments for Electron's installer. */
export const installerArguments = (platform = process.platform, electron = folder) => [
  ...(platform === 'win32' ? ['--import', new URL('unzip.mjs', import.meta.url).href] : []),
  join(electron, 'install.js'),
]

/** Returns the path. If the download fails, it says why and returns undefined, and the next start tries again. */
export async function fetchElectron() {
  const there = electronBinary()
  if (there) return there
  say('Fetching Electron for the desktop app (about 120 MB, once). “npm start -- --headless” starts without it.')
  mkdirSync(cache, { recursive: true })
  const log = join(cache, 'electron-download.log')
  await withRetries(async () => {
    const errors = openSync(log, 'w')
    const env = pinnedEnvironment(installerVariables(process.env))
    const limits = /** @type {const} */ ({ timeout: DOWNLOAD_TIMEOUT_MS, killSignal: 'SIGKILL' })
    return await run(pinnedNode(), installerArguments(), { env, stdio: ['ignore', 'ignore', errors], ...limits }).finally(() =>
      closeSync(errors),
    )
  })
  const path = electronBinary()
  if (path) {
    allowSandboxToRead(join(folder, 'dist'))
    return path
  }
  const [cause = 'The download did not finish.'] = /^\w*Error\b.*/m.exec(readFileSync(log, 'utf8')) ?? []
  say(`Electron could not be fetched, so the node runs without a window. The next start tries again.\n${cause}\nDetails: ${log}`)
  return undefined
}
