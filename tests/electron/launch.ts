/** Starts the built app in the stand-in for Electron and drives it; see `launched.ts` for what a test gets. */
import { join } from 'node:path'
import { chromiumProgram } from '../kit/browser/chromium.ts'
import { compileCache } from '../kit/compile-cache.ts'
import { soak } from '../kit/soak.ts'
import { pack, unpack } from './browser/clone.ts'
import { pagesAt } from './pages.ts'
import { forwardPort } from './port-forward.ts'
import { type Running, remoteControls, start, until } from './remote-controls.ts'
import type { Setup } from './state.ts'

const root = join(import.meta.dirname, '../..')
const register = join(import.meta.dirname, 'register.ts')

export interface Start {
  /** The app's entry: the built one where none is given. */
  readonly entry?: string
  readonly args: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  readonly folder: string
  readonly storage?: Setup['storage']
  readonly languages?: readonly string[]
  readonly script?: string
  readonly packaged?: Setup['packaged']
  readonly browserArgs?: readonly string[]
  readonly headless?: boolean
  readonly place?: (line: readonly string[]) => string[]
}

/** The arguments and variables that turn Node into the stand-in. */
export async function standIn({
  storage = 'unavailable',
  languages = ['en-US'],
  script = '',
  browserArgs = [],
  headless = !soak,
  packaged,
}: Partial<Start> = {}) {
  const browser = await chromiumProgram(headless)
  const program = { ...browser, args: [...browser.args, ...browserArgs] }
  const setup: Setup = { program, storage, languages: [...languages], script, packaged }
  return {
    args: ['--disable-warning=ExperimentalWarning', '--import', register],
    environment: { ...compileCache, VIVIM_STAND_IN: JSON.stringify(setup) },
  }
}

/** Starts the app with these arguments in this environment. */
export async function startStandIn(options: Start): Promise<Running> {
  const { entry = join(root, 'out/main/main.js'), folder, place } = options
  const { args, environment } = await standIn(options)
  const env = { ...options.environment, ...environment }
  const line = [process.execPath, ...args, entry, ...options.args]
  const [program = '', ...words] = place?.(line) ?? line
  const started = start(program, words, { cwd: folder, env, ipc: true })
  const { child, output } = started
  const { drive, answered } = remoteControls(started, ({ id, name, args: given }) => {
    // An app that hears no more has ended, or will have.
    child.send({ standIn: id, name, args: pack(given) }, () => undefined)
  })
  const endpoint = async () => {
    const url = await drive.endpoint()
    return place ? await forwardPort(url, place) : url
  }
  child.on('message', ({ standIn: id = -1, value, error }: { standIn?: number; value?: string; error?: string }) =>
    answered({ id, value: unpack(value ?? 'null'), ...(error !== undefined && { error }) }),
  )
  return {
    process: child,
    drive,
    output,
    can: () => true,
    // A page that is on its way elsewhere leaves the process that is told to end: it is told again.
    crash: async ({ target }) =>
      void (await until(async () => {
        const same = (await drive.windows()).find((one) => one.target === target && !one.crashed)
        if (same) await drive.crashRenderer(same.id, target)
        return same ? undefined : true
      })),
    quit: () => void child.kill('SIGTERM'),
    ...pagesAt({ endpoint, output }),
  }
}
