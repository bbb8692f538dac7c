// @ts-check
// Decides whether `npm start` installs the app, refreshes it or leaves it alone, and says what happened.

import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { devNull } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline/promises'
import { argumentsOf, changeInstalledOptions, optionsOf, parseLaunchRequest, relaunchArguments } from '../../main/options.ts'
import { isCopyBehind } from '../../node-core/assistants/setup/installed-copy.ts'
import { agentFolders } from '../../node-core/config/agent-folders.ts'
import { dataDirectoryOf } from '../../node-core/config/folders.ts'
import { attempt } from '../../node-core/contract/attempt.ts'
import { snapOf } from '../../node-core/contract/snap-folder.ts'
import { compareVersions } from '../../node-core/contract/versions.ts'
import { installedApp, separateApp } from './app-found.mjs'
import { buildId, cleanUp, launchApp, place, Refusal, registerApp, replaceApp } from './app-install.mjs'
import { NoWindow, untilLoaded } from './app-watch.mjs'
import { installProblem } from './linux-sandbox.mjs'
import { cache, callerFolder, root, runNode, say } from './runtime.mjs'

const declined = join(cache, 'install-declined')
const FIRST_VERSION_THAT_REPORTS = '0.9.0'
const LATER = '“npm start -- --install” installs VIVIM with a launcher, invite links and start at login.'
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

const reasonOf = (/** @type {unknown} */ error) => (error instanceof Error ? error.message : String(error))

/**
 * The options that select the library. They include what the shell's variables say, because a launcher does not see those.
 * @param {string[]} args
 */
function libraryOptions(args) {
  const given = optionsOf(args, callerFolder)
  const { VIVIM_DATA, VIVIM_PASSPHRASE_FILE } = process.env
  const data = dataDirectoryOf(given.data ?? (VIVIM_DATA && resolve(callerFolder, VIVIM_DATA)), process.env)
  return {
    ...(VIVIM_PASSPHRASE_FILE && { passphraseFile: resolve(callerFolder, VIVIM_PASSPHRASE_FILE) }),
    ...(data !== dataDirectoryOf(undefined, {}) && { data }),
    ...given,
  }
}

/**
 * The arguments that select the library which the app would have opened.
 * @param {string[]} args
 * @param {boolean} mayBeInstalled
 */
export const libraryArguments = (args, mayBeInstalled) =>
  attempt(() =>
    changeInstalledOptions(argumentsOf(libraryOptions(args)), (mayBeInstalled && installedApp()?.options) || [], callerFolder),
  ) ?? args

/** @param {string | undefined} library the data folder, unless it is the usual one */
async function agreesToInstall(library) {
  if (existsSync(declined) || !process.stdin.isTTY) return false
  say('\nVIVIM can be installed for your user, without an administrator. It then has a launcher, opens invite links,')
  say(`starts when you log in, and runs without this terminal or this folder. It goes into ${place.folder}.`)
  if (library) say(`It opens the library in ${library}.`)
  const terminal = createInterface({ input: process.stdin, output: process.stderr })
  terminal.on('SIGINT', () => process.exit(130))
  try {
    for (;;) {
      const answer = (await terminal.question('Install VIVIM? [Y/n] ')).trim()
      if (/^(y|yes|)$/i.test(answer)) return true
      if (!/^(n|no)$/i.test(answer)) continue
      mkdirSync(cache, { recursive: true })
      writeFileSync(declined, '')
      return false
    }
  } catch {
    // The input has ended.
    return false
  } finally {
    terminal.close()
  }
}

/**
 * Replaces the installed copy of the command, if the app is about to upgrade its library. The app would do so too, but has no Node
 * to give. If this fails, the app tries, and says what to run.
 * @param {string | undefined} library the data folder, unless it is the usual one
 */
export async function refreshCommand(library) {
  const { env, platform } = process
  const dataDirectory = dataDirectoryOf(library, env)
  if (!(await isCopyBehind({ agentFolders: agentFolders(env, platform), dataDirectory, platform }))) return
  say('Updating the installed vivim command …')
  await runNode([join(root, 'out/node/vivim.js'), 'setup', 'copy', '--data', dataDirectory])
}

/**
 * Installs or refreshes the app if that is wanted. Returns whether there is an installed app to open.
 * @param {ReturnType<typeof libraryOptions>} options
 * @param {boolean} isAsked the user gave `--install`
 */
async function prepare(options, isAsked) {
  cleanUp()
  const [earlier, separate] = [installedApp(), separateApp()]
  if (separate) {
    say(`Another VIVIM is installed at ${separate}, and stays as it is. This one runs from the checkout.`)
    if (earlier) say('“npm run uninstall-app” removes the copy that “npm start” installed earlier.')
    return false
  }
  const problem = installProblem()
  if (problem) {
    say(problem)
    return false
  }
  if (earlier && compareVersions(earlier.version, version) > 0) {
    say(`VIVIM ${earlier.version} is installed, which is newer than this checkout’s ${version}. It stays, and opens.`)
    return true
  }
  if (!earlier && !isAsked && !(await agreesToInstall(options.data))) {
    say(LATER)
    return false
  }
  const build = buildId()
  const isNew = isAsked || !earlier
  if (isNew || earlier.build !== build) {
    say(earlier ? 'Refreshing the installed app …' : 'Installing …')
    const given = isNew ? argumentsOf(options) : []
    try {
      await replaceApp({ build, options: changeInstalledOptions(given, earlier?.options ?? [], callerFolder) })
    } catch (error) {
      if (!earlier) throw error
      // The checkout could upgrade the library, which the installed app would then no longer open.
      say(`The installed app could not be refreshed, so the earlier one opens. ${reasonOf(error)}`)
      return true
    }
    say(`VIVIM ${version} is installed. “npm run uninstall-app” removes it, and keeps your library.`)
    if (process.platform === 'darwin') say('If macOS asks whether VIVIM may use the keychain, choose “Always Allow”.')
  }
  try {
    registerApp({ atLogin: isNew })
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    say(`The launcher, invite links or start at login could not be set up. ${error.message}`)
  }
  return true
}

/**
 * Returns whether the installed app was opened. If not, the caller opens the checkout's. Throws `NoWindow`.
 * @param {string[]} args for the app
 * @param {boolean} isAsked the user gave `--install`
 */
export async function openInstalled(args, isAsked) {
  try {
    const options = libraryOptions(args)
    if (!(await prepare(options, isAsked))) return false
    const { data } = optionsOf(libraryArguments(args, true), callerFolder)
    // An earlier app, which stays if its refresh fails, could not open a library that the new command has upgraded.
    if (installedApp()?.version === version) await refreshCommand(data)
    if (data && snapOf(data))
      say(
        `Your library is in ${data}, which snapd will delete. Move it, as “From a snap’s terminal” in docs/guide/installing.md describes.`,
      )
    const request = parseLaunchRequest(args, callerFolder)
    /** @type {(log: string, more?: { reportTo: string }) => import('node:child_process').ChildProcess} */
    const launch = (log, more) => launchApp(relaunchArguments([...args, ...argumentsOf(options)], [{ ...request, ...more }]), log)
    if (compareVersions(installedApp()?.version ?? version, FIRST_VERSION_THAT_REPORTS) < 0) {
      await once(launch(devNull), 'spawn')
      say('The earlier VIVIM was started. If no window appears, run “npm start -- --headless”.')
      return true
    }
    say('Opening VIVIM …')
    const notOpen = await untilLoaded((reportTo, log) => launch(log, { reportTo }))
    say(notOpen ? `VIVIM has started, but your library is not open. ${notOpen}` : 'VIVIM is open. You can close this terminal.')
    return true
  } catch (error) {
    if (error instanceof NoWindow) throw error
    const what = installedApp() ? 'The installed app could not be opened' : 'VIVIM could not be installed'
    say(`${what}, so it runs from the checkout until you close this terminal. ${reasonOf(error)}`)
    say('“npm start -- --install” tries again.')
    return false
  }
}
