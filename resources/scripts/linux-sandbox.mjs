// @ts-check
// Finds out whether Linux lets Chromium's sandbox start, and what the user can do if not. It changes no setting of the system.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { INSTALLING, installPlace } from '../../main/install/place.ts'
import { attempt } from '../../node-core/contract/attempt.ts'
import { cache } from './runtime.mjs'

const RESTRICTION = 'proc/sys/kernel/apparmor_restrict_unprivileged_userns'
const profileName = `vivim-desktop-${process.getuid?.()}`
const profilePath = `/etc/apparmor.d/${profileName}`

const textOf = (/** @type {string} */ path) => attempt(() => readFileSync(path, 'utf8'))
const quoted = (/** @type {string} */ path) => `'${path.replaceAll("'", "'\\''")}'`
/** @type {(path: string) => string} */
const realPath = (path) => attempt(() => realpathSync(path)) ?? join(realPath(dirname(path)), basename(path))

/** Whether programs started from this terminal are denied user namespaces. False if `unshare` is not installed. */
const namespacesBlocked = () => process.platform === 'linux' && Boolean(spawnSync('unshare', ['-Ur', 'true']).status)

/** An AppArmor profile that allows user namespaces to the installed app, and to a new copy while it is tried. */
export function appArmorProfile(variables = process.env) {
  const { folder, executable } = installPlace(variables, 'linux')
  const parent = realPath(dirname(folder)).replace(/[\\"*?[\]{}^@]/g, '\\$&')
  const pattern = `${parent}/{,${INSTALLING}*/}${basename(folder)}/${executable}`
  return `abi <abi/4.0>,\n\nprofile ${profileName} "${pattern}" flags=(unconfined) {\n  userns,\n}\n`
}

/**
 * Says why the launcher could not start an installed app, if it could not. Under AppArmor a trial in this terminal proves nothing,
 * because an editor's terminal inherits the editor's permission.
 * @param {{ system?: string, isBlocked?: () => boolean, folder?: string }} [where] `folder` gets the profile for the user to install
 */
export function installProblem({ system = '/', isBlocked = namespacesBlocked, folder = cache } = {}) {
  if (!existsSync(join(system, RESTRICTION)) || textOf(join(system, RESTRICTION))?.trim() === '0')
    return isBlocked()
      ? 'VIVIM cannot be installed, because this system blocks the user namespaces that its sandbox needs.'
      : undefined
  const profile = appArmorProfile()
  if (textOf(join(system, profilePath)) === profile) return undefined
  const file = join(folder, profileName)
  mkdirSync(folder, { recursive: true })
  writeFileSync(file, profile)
  return [
    'The desktop app’s sandbox needs user namespaces, which this system allows only to programs with an AppArmor profile.',
    'To install VIVIM, stop it here with Ctrl-C, add its profile with this command, and run “npm start” again.',
    'The profile covers only VIVIM’s path.',
    `  sudo apparmor_parser -r ${quoted(file)} && sudo install -m 644 ${quoted(file)} ${profilePath}`,
  ].join('\n')
}

export const profileRemoval = () =>
  existsSync(profilePath)
    ? `To remove its AppArmor profile, run: sudo apparmor_parser -R ${profilePath} && sudo rm ${profilePath}`
    : undefined

/**
 * Whether the checkout's Electron would abort in this terminal. Its sandbox needs user namespaces or a setuid helper.
 * @param {string} electron the binary's path
 */
export function lacksSandbox(electron, isBlocked = namespacesBlocked) {
  const helper = statSync(join(dirname(electron), 'chrome-sandbox'), { throwIfNoEntry: false })
  return !(helper?.uid === 0 && helper.mode & 0o4000) && isBlocked()
}
