// @ts-check
// `npm start`: launches the desktop app if a display and Electron are available, and otherwise the headless node.

import { spawnSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fetchElectron } from './electron-binary.mjs'
import { callerFolder, pinnedEnvironment, root, run, runNode, say } from './runtime.mjs'

/**
 * @param {string[]} args `--headless` and any `vivim serve` options
 * @returns {Promise<number>} the exit code
 */
export async function start(args) {
  const electron = args.includes('--headless') || !hasScreen() ? undefined : await fetchElectron()
  const rest = args.filter((arg) => arg !== '--headless')
  const problem = electron && !rest.includes('--no-sandbox') ? sandboxProblem(electron) : undefined
  if (problem) say(problem)
  else if (electron) {
    // Electron-based editors set this variable, which would start the app as plain Node.
    const env = Object.fromEntries(Object.entries(pinnedEnvironment()).filter(([name]) => name !== 'ELECTRON_RUN_AS_NODE'))
    return run(electron, [root, ...rest], { cwd: callerFolder, env })
  }
  // Without a keychain or a terminal to prompt in, the node generates a passphrase file and prints a notice.
  const own = rest.some((arg) => arg.startsWith('--passphrase-file')) ? [] : ['--generate-passphrase']
  say('To run the “vivim …” commands below, use “npm run -s vivim -- …” in this folder.')
  return runNode([join(root, 'out/node/vivim.js'), 'serve', '--open', ...own, ...rest], { cwd: callerFolder })
}

/** Whether a window could be shown; Chromium refuses to run as root on Linux without giving up its sandbox. */
function hasScreen() {
  if (process.env['CI'] === 'true' || process.env['SSH_CONNECTION']) return false
  if (process.platform !== 'linux') return true
  return Boolean(process.env['DISPLAY'] || process.env['WAYLAND_DISPLAY']) && process.getuid?.() !== 0
}

/** Assumes that they are allowed if `unshare` is not installed. */
const namespacesBlocked = () => process.platform === 'linux' && Boolean(spawnSync('unshare', ['-Ur', 'true']).status)

/**
 * Explains why Electron would abort, if it would. Its sandbox needs user namespaces or a setuid helper.
 * @param {string} electron the binary's path
 */
export function sandboxProblem(electron, blocked = namespacesBlocked()) {
  const helper = join(dirname(electron), 'chrome-sandbox')
  const stats = statSync(helper, { throwIfNoEntry: false })
  if (!blocked || (stats?.uid === 0 && stats.mode & 0o4000)) return undefined
  return [
    'This system blocks the user namespaces that the desktop app’s sandbox needs, so VIVIM opens in your browser instead.',
    `To use the desktop app, run: sudo chown root "${helper}" && sudo chmod 4755 "${helper}"`,
  ].join('\n')
}
