/**
 * The steps of installing and removing that the app carries out itself, without a window. They need Electron's access to the
 * system, and they show that the packed app runs. `resources/scripts/app-install.mjs` starts them.
 */
import { rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { app } from 'electron'
import { z } from 'zod'
import { appLogin } from '../lifetime/app-login.ts'
import { adoptProfile } from '../profile.ts'
import { endCommands } from '../updates/commands.ts'
import { addLinuxEntries, removeLinuxEntries } from './linux-entries.ts'
import type { LocalInstall } from './manifest.ts'
import { installPlace, STEP_REFUSED, type Variables } from './place.ts'
import { addWindowsEntries, removeAfterExit, removeWindowsEntries } from './windows-entries.ts'

const QUIT_POLL_MS = 500
/** A minute, since the app may ask about unsaved text first. */
const QUIT_POLLS = 120

const request = z.object({ installer: z.enum(['quit', 'wait']) })
/** The step that a second instance asks for, if any. */
export const installerRequestOf = (data: unknown): z.output<typeof request>['installer'] | undefined =>
  request.safeParse(data).data?.installer

/** Resolves once this is the only instance. */
async function quitRunningApp(): Promise<void> {
  for (let polls = 0; ; polls++) {
    // Releases up to 0.7.0 read only `args`, and must not open a window for each poll.
    if (app.requestSingleInstanceLock({ args: ['--hidden'], folder: '/', installer: polls === 0 ? 'quit' : 'wait' })) break
    if (polls === QUIT_POLLS) throw new Error('VIVIM is still running. Quit it, and try again.')
    await wait(QUIT_POLL_MS)
  }
  endCommands(app.getPath('userData'))
}

function addEntries(variables: Variables): void {
  // macOS reads the name, the icon and the links from the bundle.
  if (process.platform === 'linux') addLinuxEntries(variables, process.execPath)
  if (process.platform === 'win32') addWindowsEntries(process.execPath)
}

const steps: Record<string, (variables: Variables, local: LocalInstall) => Promise<string | undefined> | undefined> = {
  /** Runs in the new copy, before that takes the place of the earlier one. */
  async prepare() {
    const require = createRequire(import.meta.url)
    ;new (require('better-sqlite3'))(':memory:').close()
    if (app.commandLine.hasSwitch('needs-keychain')) require('@napi-rs/keyring')
    await quitRunningApp()
    adoptProfile(join(app.getPath('appData'), 'vivim-node'), app.getPath('userData'))
    return undefined
  },
  register(variables, { options }) {
    addEntries(variables)
    if (app.commandLine.hasSwitch('at-login')) appLogin(variables, options).set(true)
    return undefined
  },
  async uninstall(variables) {
    const { platform, execPath } = process
    const place = installPlace(variables, platform)
    const folder = execPath.slice(0, -place.executable.length - 1)
    if (basename(folder) !== basename(place.folder)) throw new Error(`The app was moved. Delete ${folder} yourself.`)
    await quitRunningApp()
    if (platform === 'linux') removeLinuxEntries(variables, execPath)
    else if (platform === 'win32') removeWindowsEntries(execPath)
    else appLogin(variables, []).set(false)
    // Electron would otherwise take the archive for a folder.
    process.noAsar = true
    if (platform === 'win32') removeAfterExit(folder, variables)
    else rmSync(folder, { recursive: true })
    return 'VIVIM is removed. Your library, its key and your settings stay.'
  },
}

/** The step that the command line asks for, if any. */
export const askedStep = (): string | undefined =>
  app.commandLine.hasSwitch('uninstall') ? 'uninstall' : app.commandLine.getSwitchValue('install-step') || undefined

/** Runs one step, prints its result or the reason for its failure, and exits. */
export async function runStep(name: string, variables: Variables, local: LocalInstall | undefined): Promise<void> {
  app.dock?.hide()
  const end = (code: number, text = ''): void => void process.stdout.write(text && `${text}\n`, () => app.exit(code))
  try {
    const step = Object.hasOwn(steps, name) ? steps[name] : undefined
    if (!local) throw new Error('“npm start” did not install this VIVIM. Remove it as you remove other programs.')
    if (!step) throw new Error(`There is no step “${name}”.`)
    await app.whenReady()
    end(0, await step(variables, local))
  } catch (error) {
    end(STEP_REFUSED, error instanceof Error ? error.message : String(error))
  }
}
