/** The parts of `vivim setup` that install the program itself: its copy, the `vivim` command and the service. */

import { existsSync, realpathSync } from 'node:fs'
import { delimiter, dirname, join, relative } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { assertNotRedirected } from '../../../adapters/confinement.ts'
import { readIfThere } from '../../../adapters/optional-file.ts'
import {
  installCopy,
  installedCopy,
  installedPaths,
  isNewer,
  programRoot,
  removeCopy,
  SCHEMA,
} from '../../../assistants/setup/installed-copy.ts'
import { userService } from '../../../assistants/setup/service.ts'
import { applySetup, describeSetup } from '../../../assistants/setup/setup.ts'
import { reasonOf } from '../../../assistants/setup/setup-all.ts'
import type { Config } from '../../../config/config.ts'
import { attempt } from '../../../contract/attempt.ts'
import { VivimError } from '../../../contract/errors.ts'
import { shellWord } from '../../../util/shell.ts'
import { rolledBackSchema } from '../../client/before-opening.ts'
import { runningNode } from '../../client/connect.ts'
import { liveHolder, stopBackground } from '../../client/stop.ts'
import type { Context } from '../context.ts'

const SERVICE_START_MS = 60_000
const SERVICE_STOP_MS = 15_000

const NO_SERVICE =
  'No service can run here, because your user has no systemd or launchd session. “vivim start” runs VIVIM until the next reboot.'

const MAC_PROMPTS =
  'macOS may ask whether “node” may read Documents and Downloads. If you also use the app, it asks for your login password for each key: choose “Always Allow”.'

export const installLines = (config: Config): string[] =>
  programRoot(config)
    ? [
        `Copy VIVIM to ${config.agentFolders.installation}, and install the vivim command in ${config.agentFolders.commands}.`,
        ...(config.platform === 'darwin' ? [MAC_PROMPTS] : []),
      ]
    : []

/** Advice for the user if `vivim` does not start the script at `path`. */
export function pathAdvice(path: string, env: NodeJS.ProcessEnv, platform: NodeJS.Platform): string | undefined {
  const folder = dirname(path)
  // `npm run` and `npx` add these for one command.
  const searched = (env['PATH'] ?? '').split(delimiter).filter((one) => !/node_modules[\\/]\.bin$/.test(one))
  const found = searched.map((one) => join(one, platform === 'win32' ? 'vivim.cmd' : 'vivim')).find((one) => existsSync(one))
  if (found && attempt(() => realpathSync(found) === realpathSync(path))) return undefined
  const fault = found ? `“vivim” starts ${found}, which comes first on your PATH.` : `${folder} is not on your PATH.`
  if (platform === 'win32') return `${fault} Add ${folder} under “Edit environment variables for your account”.`
  const shell = env['SHELL'] ?? ''
  const word = shellWord(folder, platform)
  if (shell.endsWith('fish')) return `${fault} Run:\n  fish_add_path --move ${word}`
  const bash = platform === 'darwin' ? '.bash_profile' : '.bashrc'
  const file = shell.endsWith('zsh') ? '.zshrc' : shell.endsWith('bash') ? bash : '.profile'
  return `${fault} Add this line to ~/${file}, and open a new terminal:\n  export PATH=${word}:"$PATH"`
}

const backgroundOf = async ({ dataDirectory }: Config) => (await liveHolder(dataDirectory))?.background

/** Installs the copy and the command. Returns what to tell the user. Errors: those of {@link installCopy}. */
export async function installProgram(config: Config, { keepsCommand = false } = {}): Promise<string[]> {
  if (!programRoot(config)) return []
  assertNotRedirected(config.agentFolders.installation)
  const isGoingBack = ((await rolledBackSchema(config.dataDirectory)) ?? 0) > SCHEMA
  const isReplaced = await installCopy(config, isGoingBack)
  const { background, pid } = (isReplaced && (await liveHolder(config.dataDirectory))) || {}
  // The agents' next call starts a node from the new copy. Windows has no manager that ends the service.
  if (background === 'agents' || (background === 'service' && config.platform === 'win32'))
    await stopBackground(config.dataDirectory)
  if (isReplaced) await userService(config).restart()
  // The rest of setup must not talk to the earlier release.
  if (background === 'service' && (await userService(config).isInstalled())) {
    const deadline = AbortSignal.timeout(SERVICE_STOP_MS)
    while (!deadline.aborted && (await liveHolder(config.dataDirectory))?.pid === pid) await wait(100)
  }
  const copy = await installedCopy(config)
  const notes = isNewer(copy, config) ? [`The installed VIVIM ${copy?.version} is newer than this one, and stays.`] : []
  if (background === 'user') notes.push('The earlier VIVIM is still running. Run “vivim stop”, and then “vivim start”.')
  try {
    const known = await describeSetup(config, 'command')
    // The command names a library, which setting up one more program must not change. Before 0.6.0 it named a checkout.
    const { files } =
      keepsCommand && known.installed && (await namesCopy(config, known.files[0]?.path))
        ? known
        : await applySetup(config, 'command', true)
    return [...notes, ...files.slice(0, 1).flatMap(({ path }) => pathAdvice(path, process.env, config.platform) ?? [])]
  } catch (error) {
    return [...notes, `The vivim command was not installed: ${reasonOf(error)}`]
  }
}

const namesCopy = async ({ agentFolders: { home, installation } }: Config, path = ''): Promise<boolean> =>
  (await readIfThere(path))?.includes(relative(home, installation)) === true

export async function assertCanKeepOn(config: Config): Promise<void> {
  if (config.databaseUrl !== undefined || !(await userService(config).canRun())) throw new VivimError('bad-request', NO_SERVICE)
}

/** Whether there is a service to offer. Says so if none can run. */
export async function mayOfferService({ config, terminal }: Context): Promise<boolean> {
  if (process.versions['electron'] || (await userService(config()).isInstalled())) return false
  const canRun = await userService(config()).canRun()
  if (!canRun) terminal.say(NO_SERVICE)
  return canRun
}

/**
 * Installs the service, and waits until a node answers. `prepare` must leave a store that exists and is closed. Returns what
 * to tell the user.
 */
export async function keepOn(
  { config: read, account, signal }: Context,
  passphraseFile: string | undefined,
  prepare: () => Promise<void>,
): Promise<string[]> {
  const config = read()
  await assertCanKeepOn(config)
  await prepare()
  // Only a node of the user's own may have a passphrase that the service lacks.
  if ((await backgroundOf(config)) !== 'user') await stopBackground(config.dataDirectory)
  await userService(config).install(passphraseFile)
  for (
    const deadline = performance.now() + SERVICE_START_MS;
    !(await runningNode(config, account));
    await wait(200, null, { signal })
  )
    if (performance.now() > deadline)
      throw new VivimError('unavailable', 'The service is installed, but VIVIM has not started. “vivim status” says why.')
  return [
    'VIVIM is on, and starts whenever you sign in. “vivim open” shows it. “vivim setup --at-login --undo” removes the service.',
    ...(config.platform === 'linux' ? ['To keep it on after you sign out, run: loginctl enable-linger'] : []),
  ]
}

export const servicePath = (config: Config): string => userService(config).path

export async function removeService(config: Config): Promise<void> {
  await userService(config).remove()
  if ((await backgroundOf(config)) === 'service') await stopBackground(config.dataDirectory)
}

/** Removes the service, the command and the copy. Returns their paths, and what could not be removed. */
export async function uninstall(
  config: Config,
  { preview, isStillNamed }: { preview: boolean; isStillNamed: boolean },
): Promise<{ removed: string[]; problems: string[] }> {
  const { installation } = config.agentFolders
  const service = userService(config)
  const command = await describeSetup(config, 'command')
  async function removeProgram(): Promise<void> {
    await stopBackground(config.dataDirectory)
    const left = await removeCopy(config)
    if (left.length > 0) throw new VivimError('conflict', `Close your agents, and then delete ${left.join(' and ')}.`)
  }
  if (isStillNamed) return { removed: [], problems: ['VIVIM stays installed until no program’s settings name it.'] }
  const parts = [
    { path: service.path, isThere: await service.isInstalled(), remove: () => removeService(config) },
    { path: command.files[0]?.path ?? '', isThere: command.installed, remove: () => applySetup(config, 'command', false) },
    { path: installation, isThere: (await installedPaths(config)).length > 0, remove: removeProgram },
  ]
  const [removed, problems]: [string[], string[]] = [[], []]
  for (const { path, remove } of parts.filter(({ isThere }) => isThere))
    try {
      if (!preview) await remove()
      removed.push(path)
    } catch (error) {
      problems.push(reasonOf(error))
    }
  return { removed, problems }
}
