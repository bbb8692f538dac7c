/** The app's updates over Electron: who brings this installation up to date, and when a restart would not be noticed. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { app, net, powerMonitor } from 'electron'
import type { Start } from '../../node-core/contract/desktop.ts'
import type { UpdatesState } from '../../node-core/contract/updates.ts'
import type { ScheduleTimeout } from '../node/node-process.ts'
import { argumentsOf, relaunchArguments } from '../options.ts'
import { type IdleDeps, isIdle } from './idle.ts'
import { parseUpdateFeed, type UpdateFeed, updatedByOf } from './installation.ts'
import { releaseKey, releaseText, updateSystems } from './release.ts'
import { saveRestartArguments } from './restart.ts'
import { createUpdateSettings } from './settings.ts'
import type { SystemEngineDeps } from './systems.ts'
import { createUpdates, type Engine, type Updates } from './updates.ts'

export interface AppUpdateDeps extends Pick<IdleDeps, 'node' | 'windowOpen'> {
  /** Where the choices are kept. */
  readonly file: string
  /** Where the next start finds its arguments. */
  readonly restart: string
  readonly environment: Readonly<Record<string, string | undefined>>
  /** What the node was started with, for the next start of the app. */
  readonly options: Omit<Start, 'type'>
  /** Whether the node would open its store again without a person. */
  unattended(): boolean
  readonly later: ScheduleTimeout
  now(): number
  tell(state: UpdatesState): void
}

/** What has not come by then does not come, in milliseconds. */
const fetchTimeoutMs = 30_000

export function createAppUpdates(needs: AppUpdateDeps): Updates {
  const { file, restart, environment, options, node, unattended, windowOpen, later, now, tell } = needs
  const place = app.isPackaged ? parseUpdateFeed(readFileSync(join(app.getAppPath(), 'package.json'), 'utf8')) : undefined
  const system = updateSystems.find((one) => one === process.platform)
  const by = updatedByOf({
    packaged: app.isPackaged,
    platform: process.platform,
    environment,
    store: process.mas === true || process.windowsStore === true,
    keyed: place !== undefined,
  })
  const updates = createUpdates({
    by,
    version: app.getVersion(),
    engine:
      by === 'app' && place && system
        ? lazyEngine(place, {
            installation: { version: app.getVersion(), system, arch: process.arch },
            appImage: environment['APPIMAGE'],
          })
        : undefined,
    choices: createUpdateSettings(file),
    later,
    now,
    unattended,
    idle: () => isIdle({ node, windowOpen, untouched: () => powerMonitor.getSystemIdleTime() }),
    quit: () => app.quit(),
    restarting: (handed) => saveRestartArguments(restart, relaunchArguments(argumentsOf(options), handed), now()),
    tell,
  })
  // By then windows are closed and the node has closed its store.
  app.on('quit', updates.ending)
  return updates
}

/** The system's engine from the first look on: most starts of the app need nothing of it. */
function lazyEngine({ url, key }: UpdateFeed, needs: Pick<SystemEngineDeps, 'installation' | 'appImage'>): Engine {
  let loaded: Engine | undefined
  const engine = async () => {
    const { createSystemEngine } = await import('./systems.ts')
    loaded ??= createSystemEngine({ ...needs, url: new URL(url.endsWith('/') ? url : `${url}/`), key: releaseKey(key), read })
    return loaded
  }
  return {
    final: needs.installation.system === 'darwin',
    find: async (channel) => await (await engine()).find(channel),
    load: async (offer, told, signal) => await (await engine()).load(offer, told, signal),
    install: (how) => loaded?.install(how),
    ...(needs.installation.system === 'darwin' ? { restart: () => loaded?.restart?.() } : {}),
  }
}

/** A release's text, by the system's proxies; nothing that says who asks goes along. */
async function read(url: URL): Promise<string> {
  const answer = await net.fetch(url.href, {
    credentials: 'omit',
    cache: 'no-store',
    signal: AbortSignal.timeout(fetchTimeoutMs),
  })
  if (!answer.ok) throw new Error(`answered ${answer.status}`)
  return await releaseText(answer)
}
