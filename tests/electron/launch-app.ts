/**
 * The desktop app for a test, launched as people launch it. One suite, two launchers: the real Electron where
 * `npm run test:desktop` finds its binary, and the stand-in for it (`index.ts`) everywhere else.
 *
 *     await using app = await launchApp()
 *     const page = await app.firstWindow()             // Playwright's page of the first window
 *     await page.getByRole('navigation').waitFor()
 *     await app.drive.clickMenu(['File', 'New window']) // what has no page is driven: `controls.ts` lists all of it
 *     await expect.poll(async () => (await app.windows()).length).toBe(2)
 *
 * For actions that only the stand-in supports: `if (!app.can('askPermission')) leaveOut(test, 'Electron asks its handlers itself')`.
 * A test calls `requires(context, 'desktop')` first, a `beforeAll` asks `desktopMissing()`. It runs on `out/`: `npm run build`.
 */
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { desktopMissing } from '../kit/desktop/desktop.ts'
import { NO_MAIL_RELAY } from '../kit/mail/no-relay.ts'
import { NO_LINK_DIRECTORY } from '../kit/social/no-link-directory.ts'
import { startStandIn } from './launch.ts'
import { startElectron } from './launch-electron.ts'
import type { LaunchedApp, Launcher, LaunchOptions, Place } from './launched.ts'
import { type Running, until } from './remote-controls.ts'

export { desktopMissing }

/** Launches the app; disposing of it ends it and removes its folders. */
export async function launchApp(options: LaunchOptions = {}): Promise<LaunchedApp> {
  const { args = [], passphrase = 'correct horse battery staple', prepare } = options
  const folder = options.folder ?? (await mkdtemp(join(tmpdir(), 'vivim-app-')))
  const place = {
    folder,
    data: join(folder, 'data'),
    userData: join(folder, 'app'),
    home: join(folder, 'home'),
    passphraseFile: join(folder, 'passphrase'),
  }
  for (const path of [place.home, join(folder, 'run'), join(folder, 'tmp')]) await mkdir(path, { mode: 0o700, recursive: true })
  if (passphrase !== null) await writeFile(place.passphraseFile, `${passphrase}\n`, { mode: 0o600 })
  await prepare?.(place)
  const own = [
    `--user-data-dir=${place.userData}`,
    '--port',
    '0',
    '--data',
    place.data,
    ...(passphrase === null ? [] : ['--passphrase-file', place.passphraseFile]),
  ]
  const environment = { ...environmentOf(place), ...options.environment }
  const start = { ...options, args: [...own, ...args], environment, folder }
  const kind = process.env['VIVIM_DESKTOP'] ? 'electron' : 'stand-in'
  const run = kind === 'electron' ? startElectron : startStandIn
  const chosen = launcherOf(await run(start), (more) => run({ ...start, args: [...start.args, ...more] }))
  return {
    ...chosen,
    ...place,
    kind,
    async [Symbol.asyncDispose]() {
      await chosen.end()
      if (options.folder === undefined) await rm(folder, { recursive: true, force: true, maxRetries: 5 })
    },
  }
}

/** The test's handle on a running app, however it was started. `again` restarts it. */
function launcherOf(running: Running, again: (args: readonly string[]) => Promise<Running>): Omit<Launcher, 'kind'> {
  const { process: main, drive } = running
  const ended = exitOf(main)
  void ended.then(running.detach)
  const windows = async () => Promise.all((await drive.windows()).map(({ target }) => running.pageOf(target)))
  const nodePid = async () => (await drive.utilities())[0]?.pid
  return {
    can: running.can,
    drive,
    ended,
    nodePid,
    output: running.output,
    windows,
    async firstWindow() {
      const first = await until(async () => (await drive.windows())[0])
      return await running.pageOf(first.target)
    },
    rescan: running.detach,
    async urlOf(page) {
      const { hostname, pathname, search, hash } = new URL(page.url())
      return hostname.endsWith('.localhost')
        ? `app://${hostname.slice(0, -'.localhost'.length)}${pathname}${search}${hash}`
        : page.url()
    },
    async secondInstance(args = []) {
      return await exitOf((await again(args)).process)
    },
    async kill(what) {
      if (what === 'main') {
        main.kill('SIGKILL')
        await ended
      } else if (what === 'node') {
        const pid = await until(nodePid)
        process.kill(pid, 'SIGKILL')
        await until(async () => (await nodePid()) !== pid || undefined)
      } else {
        await running.crash(await until(async () => (await drive.windows())[0]))
      }
    },
    async quit() {
      running.quit()
      return await ended
    },
    async end() {
      if (main.exitCode === null && main.signalCode === null) running.quit()
      const timer = setTimeout(() => main.kill('SIGKILL'), 60_000)
      await ended
      clearTimeout(timer)
      await running.detach()
    },
  }
}

/** A process's exit code once it has ended, which it may have already. */
const exitOf = async (child: ChildProcess): Promise<number | null> => {
  if (child.exitCode === null && child.signalCode === null) await once(child, 'exit')
  return child.exitCode
}

/** A machine of its own as far as a folder can be one. */
function environmentOf({ folder, home }: Pick<Place, 'folder' | 'home'>): Record<string, string> {
  const { PATH = '', SystemRoot } = process.env
  const temporary = join(folder, 'tmp')
  return {
    PATH,
    HOME: home,
    USERPROFILE: home,
    APPDATA: join(home, 'roaming'),
    LOCALAPPDATA: join(home, 'local'),
    TMPDIR: temporary,
    TEMP: temporary,
    TMP: temporary,
    XDG_RUNTIME_DIR: join(folder, 'run'),
    VIVIM_DEFAULT_MAIL_RELAYS: NO_MAIL_RELAY,
    VIVIM_LINK_DIRECTORY: NO_LINK_DIRECTORY,
    ...(SystemRoot !== undefined && { SystemRoot }),
  }
}
