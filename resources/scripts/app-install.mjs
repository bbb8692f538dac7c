// @ts-check
// Installs, opens and removes the app that `npm start` makes with the packaging of `npm run dist`.
// Invariant: the installed folder holds one whole copy that has been seen to run.

import { spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { homedir } from 'node:os'
import { basename, delimiter, dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { INSTALLING, installPlace, STEP_REFUSED } from '../../main/install/place.ts'
import { rename } from '../../node-core/adapters/rename.ts'
import { withoutSnapFolders } from '../../node-core/config/snap.ts'
import { attempt } from '../../node-core/contract/attempt.ts'
import { filesIn } from '../package/stage.mjs'
import { installedApp } from './app-found.mjs'
import { causeIn } from './app-watch.mjs'
import { profileRemoval } from './linux-sandbox.mjs'
import { cache, environmentWithoutPath, outerPath, pinnedNode, root, runNode, say } from './runtime.mjs'
import { allowSandboxToRead } from './windows-checks.mjs'

export const place = installPlace(process.env, process.platform)
const parent = dirname(place.folder)
const ASIDE = 'earlier'
const log = join(cache, 'install.log')
const STEP_TIMEOUT_MS = 120_000
const gone = { recursive: true, force: true, maxRetries: 10 }

/** The app ran, and gave this reason. */
export class Refusal extends Error {}

/** Nothing of npm or the checkout may stay in an app that outlives both. `ELECTRON_RUN_AS_NODE` comes from editors' terminals. */
const appEnvironment = () => ({
  ...Object.fromEntries(
    Object.entries(withoutSnapFolders(environmentWithoutPath())).filter(
      ([name]) => !/^(npm_.*|INIT_CWD|ELECTRON_RUN_AS_NODE)$/i.test(name),
    ),
  ),
  PATH: outerPath().join(delimiter),
})

/** A hash of everything that goes into the packed app. The build's own hash covers Electron's version. */
export function buildId() {
  const hash = createHash('sha256').update(readFileSync(join(root, 'out/.built-from')))
  for (const path of filesIn(join(root, 'resources/package'))) hash.update(readFileSync(join(root, 'resources/package', path)))
  return hash.digest('hex').slice(0, 16)
}

function openLog() {
  mkdirSync(cache, { recursive: true })
  return openSync(log, 'w')
}

/** @param {string} what */
const failure = (what) => new Error([what, causeIn(log), `Details: ${log}`].filter(Boolean).join('\n'))

/**
 * Runs a step of `main/install/steps.ts`, and returns what it printed.
 * @param {string} folder of the app
 * @param {string[]} args
 */
function step(folder, args) {
  const errors = openLog()
  const { status, stdout, error } = spawnSync(join(folder, place.executable), args, {
    cwd: homedir(),
    env: appEnvironment(),
    stdio: ['ignore', 'pipe', errors],
    encoding: 'utf8',
    timeout: STEP_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  })
  closeSync(errors)
  if (status === STEP_REFUSED) throw new Refusal(stdout.trim())
  if (status !== 0) throw failure(`The packed app does not run. ${error?.message ?? ''}`.trim())
  return stdout.trim()
}

/** Deletes what killed runs have left. After a power failure during a swap, this also puts the earlier copy back. */
export function cleanUp() {
  for (const folder of [parent, cache])
    for (const name of attempt(() => readdirSync(folder)) ?? []) {
      if (!name.startsWith(INSTALLING) || attempt(() => process.kill(Number(name.slice(INSTALLING.length)), 0))) continue
      const aside = join(folder, name, ASIDE)
      if (existsSync(aside) && !existsSync(place.folder)) renameSync(aside, place.folder)
      attempt(() => rmSync(join(folder, name), gone))
    }
}

/**
 * Returns the packed app's folder.
 * @param {string} work
 * @param {{ build: string, options: string[] }} local
 */
async function packInto(work, local) {
  const [packed, output] = [join(work, basename(place.folder)), openLog()]
  const args = [join(root, 'resources/package/run.mjs'), 'local', packed, JSON.stringify(local)]
  const code = await runNode(args, { stdio: ['ignore', output, output] }).finally(() => closeSync(output))
  if (code > 128) process.exit(code)
  if (code !== 0) throw failure('The app could not be packed.')
  for (const path of filesIn(packed))
    attempt(() => {
      const file = openSync(join(packed, path), 'r+')
      fsyncSync(file)
      closeSync(file)
    })
  return packed
}

/**
 * Packs the checkout, quits the running app, and replaces it. After an error, the earlier copy is still installed.
 * @param {{ build: string, options: string[] }} local
 */
export async function replaceApp(local) {
  const work = join(parent, `${INSTALLING}${process.pid}`)
  const earlier = JSON.stringify(installedApp())
  mkdirSync(work, { recursive: true })
  try {
    const packed = await packInto(work, local)
    allowSandboxToRead(packed)
    // The library's key may be in the keychain. An app that cannot load that module could not open the library.
    const needsKeychain = attempt(() => createRequire(import.meta.url)('@napi-rs/keyring')) ? ['--needs-keychain'] : []
    if (earlier) say('If VIVIM is running, it now quits.')
    step(packed, ['--install-step=prepare', ...needsKeychain])
    if (JSON.stringify(installedApp()) !== earlier) throw new Error('Another VIVIM was installed meanwhile.')
    // Windows holds the files for a moment after the step. Waiting here keeps the swap short.
    const fresh = join(work, 'fresh')
    await rename(packed, fresh)
    const args = [join(root, 'resources/scripts/app-swap.mjs'), fresh, place.folder, join(work, ASIDE)]
    const swap = spawn(pinnedNode(), args, { detached: true, windowsHide: true, stdio: ['ignore', 'pipe', 'ignore'] })
    const [reason, [code]] = await Promise.all([text(swap.stdout), once(swap, 'exit')])
    if (code !== 0) throw new Error(`${place.folder} could not be replaced. ${reason}`)
  } finally {
    // If the earlier copy could not be put back, the next start tries that again.
    if (existsSync(place.folder) || !existsSync(join(work, ASIDE))) attempt(() => rmSync(work, gone))
  }
}

/** Adds or repairs the launcher and the handler of links. */
export const registerApp = (/** @type {{ atLogin: boolean }} */ { atLogin }) =>
  void step(place.folder, ['--install-step=register', ...(atLogin ? ['--at-login'] : [])])

/**
 * Starts the installed app so that it outlives the terminal.
 * @param {string[]} args with absolute paths
 * @param {string} errorLog gets the app's standard error
 */
export function launchApp(args, errorLog) {
  // macOS would otherwise ask for permissions in the terminal's name.
  const [program, ...first] =
    process.platform === 'darwin'
      ? ['open', '-n', '-a', place.folder, '--stderr', errorLog, '--args']
      : [join(place.folder, place.executable)]
  const errors = openSync(errorLog, 'a')
  const app = spawn(program ?? '', [...first, ...args], {
    cwd: homedir(),
    env: appEnvironment(),
    detached: true,
    stdio: ['ignore', 'ignore', errors],
  })
  closeSync(errors)
  app.unref()
  return app
}

/** @returns {number} the exit code */
export function uninstallApp() {
  cleanUp()
  if (!installedApp()) {
    say('“npm start” has installed no VIVIM for this user, so nothing was removed.')
    return 0
  }
  try {
    say(step(place.folder, ['--uninstall']))
    say('If you connected agents in the app, “npm run -s vivim -- setup --undo” removes VIVIM from their settings.')
    const removal = profileRemoval()
    if (removal) say(removal)
    return 0
  } catch (error) {
    say(`VIVIM was not removed. ${error instanceof Error ? error.message : error}`)
    if (!(error instanceof Refusal)) say('Repair it with “npm start -- --install”, and then remove it.')
    return 1
  }
}
