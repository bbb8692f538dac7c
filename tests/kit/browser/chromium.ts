/**
 * A real Chromium for browser tests, without root and without a download of its own: the build that comes as an npm
 * package on Linux x64, elsewhere the Chrome or Edge that is installed.
 */
import { spawnSync } from 'node:child_process'
import { createReadStream, createWriteStream, existsSync } from 'node:fs'
import { chmod, mkdir, rename, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createBrotliDecompress } from 'node:zlib'
import type { Browser, BrowserContext, BrowserContextOptions, BrowserType, LaunchOptions } from 'playwright-core'
import { stepPauseMs } from '../slow.ts'
import { soak } from '../soak.ts'
import { windowedBrowser } from './windowed.ts'

const cache = join(import.meta.dirname, '../../../node_modules/.cache/vivim')

/** Loads only the pages under test: no updates, reports or background lookups. */
const quiet = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-domain-reliability',
  '--disable-sync',
  '--disable-gpu',
  '--no-first-run',
  '--no-pings',
]

/** The timeout for page actions, in milliseconds. Half of it is too little for a busy machine. */
const timeoutMs = 60_000

/** Ordinary test runs save CPU time with settings that users do not have. Soak runs and benchmarks keep the defaults. */
const savesCpu = Boolean(process.env['VITEST']) && !soak

/** Animations are drawn in software here. */
export const reducedMotion = savesCpu ? 'reduce' : 'no-preference'

/** A test's page lives for seconds, which is too short to repay most optimizing and garbage collection. */
const v8Flags = [
  '--invocation-count-for-maglev=10000',
  '--invocation-count-for-turbofan=60000',
  '--single-threaded-gc',
  '--initial-old-space-size=128',
  '--no-flush-bytecode',
]
const commonArgs = savesCpu ? [...quiet, `--js-flags=${v8Flags.join(' ')}`] : quiet

/**
 * A navigation within a site keeps the frame and its compositor. Only the last `--enable-features` counts, so this repeats the
 * feature that Playwright enables for screenshots.
 */
const REUSE_FRAMES = '--enable-features=RenderDocument:level/crashed-frame,CDPScreenshotNewSurface'

/** Playwright is slow to load, and many tests that import this file start no browser. */
const chromium = async (): Promise<BrowserType> => (await import('playwright-core')).chromium

let found: Promise<LaunchOptions | string> | undefined
/** How to launch a Chromium here, or the reason why there is none. */
const locate = (): Promise<LaunchOptions | string> => {
  found ??= process.platform === 'linux' && process.arch === 'x64' ? packaged() : installed()
  return found
}

/** Why there is no Chromium for tests on this machine, or undefined where there is one. */
export async function chromiumMissing(): Promise<string | undefined> {
  const options = await locate()
  return typeof options === 'string' ? options : undefined
}

/** Launches a headless browser whose profile is deleted with it. */
export async function launchChromium(): Promise<Browser> {
  return longPoll(await (await chromium()).launch(await launchOptions()))
}

/** Launches a headless browser on a profile folder that stays, for tests that look at what a browser keeps. */
export async function launchChromiumWithProfile(folder: string): Promise<BrowserContext> {
  const context = await (await chromium()).launchPersistentContext(folder, await launchOptions())
  context.setDefaultTimeout(timeoutMs)
  return context
}

/** Launches a browser whose command line is wrapped by `place`, through a script in `folder`, which is also its home. */
export async function launchChromiumAt(folder: string, place: Place): Promise<Browser> {
  return longPoll(await (await chromium()).launch(await placedOptions(folder, place)))
}

/** Like `launchChromiumAt`, with a profile in `folder` that outlasts the browser. */
export async function launchProfileAt(folder: string, place: Place, options: BrowserContextOptions): Promise<BrowserContext> {
  const ofContext: BrowserContextOptions = { reducedMotion, ...options }
  const all = { ...(await placedOptions(folder, place)), ...ofContext }
  const context = await (await chromium()).launchPersistentContext(join(folder, 'profile'), all)
  context.setDefaultTimeout(timeoutMs)
  return context
}

type Place = (line: readonly string[]) => string[]
async function placedOptions(folder: string, place: Place) {
  const { executablePath, ...rest } = await launchOptions()
  if (executablePath === undefined) throw new Error('no packaged Chromium')
  const script = join(folder, 'chromium.sh')
  const words = place([executablePath]).map((word) => `'${word.replaceAll("'", `'\\''`)}'`)
  await writeFile(script, `#!/bin/sh\nexec ${words.join(' ')} "$@"\n`, { mode: 0o755 })
  return { ...rest, executablePath: script, env: { ...process.env, HOME: folder } }
}

/**
 * The command for starting the browser without Playwright. It shows windows if it can.
 * @param headless never show windows
 */
export async function chromiumProgram(headless = false): Promise<{ path: string; args: string[]; screen: boolean }> {
  // Linux denies the sandbox to root, and Ubuntu also denies it to unknown programs.
  const always = process.platform === 'linux' ? [...commonArgs, '--no-sandbox'] : commonArgs
  const windowed = headless ? undefined : windowedBrowser()
  if (windowed !== undefined) return { path: windowed, args: always, screen: true }
  const args = [...always, '--headless']
  const { executablePath, channel } = await launchOptions()
  if (executablePath !== undefined) return { path: executablePath, args, screen: false }
  const server = await (await chromium()).launchServer(channel === undefined ? {} : { channel })
  const path = server.process().spawnfile
  await server.close()
  return { path, args, screen: false }
}

/** Gives the browser's pages the longer timeout. */
function longPoll(browser: Browser): Browser {
  const newContext = browser.newContext.bind(browser)
  browser.newContext = async (options) => {
    const context = await newContext({ reducedMotion, ...options })
    context.setDefaultTimeout(timeoutMs)
    return context
  }
  return browser
}

async function launchOptions(): Promise<LaunchOptions> {
  const options = await locate()
  if (typeof options === 'string') throw new Error(options)
  return {
    ...options,
    slowMo: stepPauseMs,
    args: savesCpu && options.executablePath ? [...commonArgs, REUSE_FRAMES] : commonArgs,
  }
}

/**
 * Unpacks the packaged Chromium once per version, inside node_modules. The package's own unpacking writes to a fixed
 * name in the shared temporary folder, where test processes race and other users can plant a file; its own list of
 * arguments switches web security off, which tests of it must not do.
 */
async function packaged(): Promise<LaunchOptions | string> {
  const main = createRequire(import.meta.url).resolve('@sparticuz/chromium')
  const archive = join(dirname(dirname(main)), 'bin/chromium.br')
  // Every install recreates the folder, so the copy matches the installed version.
  const path = join(cache, 'chromium')
  if (!existsSync(path)) {
    await mkdir(cache, { recursive: true })
    const unfinished = `${path}.${process.pid}`
    try {
      await pipeline(createReadStream(archive), createBrotliDecompress(), createWriteStream(unfinished))
      await chmod(unfinished, 0o755)
      await rename(unfinished, path)
    } finally {
      await rm(unfinished, { force: true })
    }
  }
  const run = spawnSync(path, ['--version'], { encoding: 'utf8' })
  if (run.status === 0) return { executablePath: path }
  const library = /([\w.+-]+\.so[\w.]*)/.exec(run.stderr ?? '')?.[1]
  return library ? `Chromium needs the library ${library}` : 'the packaged Chromium does not start on this machine'
}

async function installed(): Promise<LaunchOptions | string> {
  for (const channel of ['chrome', 'msedge']) {
    try {
      const browser = await (await chromium()).launch({ channel, args: quiet })
      await browser.close()
      return { channel }
    } catch {
      // Not installed: the next one may be.
    }
  }
  return 'no Chrome or Edge is installed'
}
