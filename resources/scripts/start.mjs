// @ts-check
// `npm start`: opens the installed app, or else the checkout's. If neither starts, it opens VIVIM in the browser.

import { spawn, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { fetchElectron } from './electron-binary.mjs'
import { callerFolder, inForeground, pinnedEnvironment, pinnedNode, root, runNode, say } from './runtime.mjs'
import { runtimeProblem } from './windows-checks.mjs'

const vivim = join(root, 'out/node/vivim.js')

/**
 * @param {string[]} args `--headless`, `--install`, `--no-install` and any `vivim serve` options
 * @returns {Promise<number>} the exit code
 */
export async function start(args) {
  const isHeadless = args.includes('--headless')
  const noWindow = isHeadless ? undefined : whyNoWindow(process.env, process.platform, process.getuid?.())
  if (noWindow) {
    say(`VIVIM opens no window, because ${noWindow}. It runs as a server instead: open the link below in a browser.`)
    say('To look around with sample accounts first, run “npm run demo”.')
  }
  const electron = isHeadless || noWindow ? undefined : await fetchElectron()
  const rest = args.filter((arg) => !['--headless', '--install', '--no-install'].includes(arg))
  const runtime = runtimeProblem()
  if (runtime) say(runtime)
  if (!electron) {
    if (args.includes('--install')) say('VIVIM was not installed. That needs Electron and a screen, and a user other than root.')
    return serve(rest)
  }
  const { NoWindow } = await import('./app-watch.mjs')
  const { lacksSandbox } = await import('./linux-sandbox.mjs')
  const { libraryArguments, openInstalled } = await import('./app-offer.mjs')
  try {
    if (!args.includes('--no-install') && (await openInstalled(rest, args.includes('--install')))) return 0
    if (rest.includes('--no-sandbox') || !lacksSandbox(electron)) return await runCheckout(electron, rest)
    say('The desktop app’s sandbox cannot start here, so VIVIM opens in your browser.')
    return await serve(rest)
  } catch (error) {
    if (!(error instanceof NoWindow)) throw error
    say(`The desktop app could not start, so VIVIM opens in your browser. ${error.message}`)
    return await openInBrowser(libraryArguments(rest, !args.includes('--no-install')))
  }
}

/**
 * Runs the checkout's app until it quits. Throws `NoWindow`.
 * @param {string} electron
 * @param {string[]} args
 */
async function runCheckout(electron, args) {
  const { untilLoaded } = await import('./app-watch.mjs')
  // Electron-based editors set this variable, which would start the app as plain Node.
  const env = Object.fromEntries(Object.entries(pinnedEnvironment()).filter(([name]) => name !== 'ELECTRON_RUN_AS_NODE'))
  let exited = Promise.resolve(1)
  const launch = (/** @type {string} */ folder) => {
    const app = spawn(electron, [root, `--report-to=${folder}`, ...args], { cwd: callerFolder, env, stdio: 'inherit' })
    exited = inForeground(app)
    return app
  }
  await untilLoaded(launch, { isInForeground: true })
  return await exited
}

/**
 * An app that was already running may have a node, although it has no window.
 * @param {string[]} args that select the library
 */
function openInBrowser(args) {
  const library = args.filter((arg) => !arg.startsWith('--port='))
  const status = spawnSync(pinnedNode(), [vivim, 'status', '--json', ...library], { encoding: 'utf8', timeout: 60_000 })
  return /"running": ?true/.test(status.stdout) ? runNode([vivim, 'open', ...library]) : serve(args)
}

/** @param {string[]} args */
function serve(args) {
  // Without a keychain or a terminal to prompt in, the node generates a passphrase file and prints a notice.
  const own = args.some((arg) => arg.startsWith('--passphrase-file')) ? [] : ['--generate-passphrase']
  say('To run the “vivim …” commands below, use “npm run -s vivim -- …” in this folder.')
  return runNode([vivim, 'serve', '--open', ...own, ...args], { cwd: callerFolder })
}

/**
 * Undefined if a window can be shown.
 * @param {NodeJS.ProcessEnv} env
 * @param {NodeJS.Platform} platform
 * @param {number | undefined} user
 */
export function whyNoWindow(env, platform, user) {
  if (env['CI'] === 'true') return 'the variable CI is set'
  if (env['SSH_CONNECTION']) return 'this is an SSH session'
  if (platform !== 'linux') return undefined
  if (!env['DISPLAY'] && !env['WAYLAND_DISPLAY']) return 'there is no display (neither DISPLAY nor WAYLAND_DISPLAY is set)'
  return user === 0 ? 'the desktop app’s sandbox does not run as root' : undefined
}
