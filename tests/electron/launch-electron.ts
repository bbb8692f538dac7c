/**
 * Starts the built app in the real Electron and drives it: by `inside.cjs`, which is the first module there, and its pages
 * over DevTools. Not by Playwright's `_electron`: to that a window whose process was killed is permanently lost, and on
 * Windows it knows only the shell that it started.
 */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import { electronBinary } from '../../resources/scripts/electron-binary.mjs'
import { type Start, standIn } from './launch.ts'
import { pagesAt } from './pages.ts'
import { type Answer, type Running, remoteControls, start, until } from './remote-controls.ts'

const inside = join(import.meta.dirname, 'inside.cjs')

const root = join(import.meta.dirname, '../..')
/** The line that Electron prints once DevTools can be reached. */
const listening = /^DevTools listening on (ws:\S+)/m

/**
 * The launcher: a program, its arguments before the app's own, and its variables. Where `VIVIM_DESKTOP` is `trial` it is
 * the stand-in, with the same first module: so this launcher is tested where Electron is not.
 */
async function programFor(options: Start) {
  if (process.env['VIVIM_DESKTOP'] === 'trial') {
    const { args, environment } = await standIn(options)
    const entry = join(root, 'out/main/main.js')
    const before = [...args, '--import', pathToFileURL(inside).href, entry]
    // It has no DevTools inside, and runs the script in its pages directly.
    return { path: process.execPath, args: before, environment, script: undefined, lacks: 'dropFiles' }
  }
  const path = electronBinary()
  if (!path) throw new Error('Electron’s binary is not here: npx install-electron')
  return { path, args: ['-r', inside, root], environment: {}, script: options.script, lacks: undefined }
}

/** Starts the app with these arguments in this environment. */
export async function startElectron(options: Start): Promise<Running> {
  const program = await programFor(options)
  const { storage = 'unavailable', languages = ['en-US'] } = options
  // A socket: on Windows Electron takes no channel of Node's.
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const started = start(program.path, [...program.args, ...options.args], {
    cwd: options.folder,
    env: {
      ...screens(),
      ...options.environment,
      ...program.environment,
      VIVIM_DRIVEN: JSON.stringify({ port, storage, languages, script: program.script }),
    },
  })
  const { child, output } = started
  let channel: Socket | undefined
  const { drive, answered } = remoteControls(started, (call) => void channel?.write(`${JSON.stringify(call)}\n`))
  const names = await new Promise<readonly string[]>((resolve, reject) => {
    child.once('error', reject)
    // A second instance may end before it says anything.
    child.once('exit', () => resolve([]))
    server.once('connection', (socket) => {
      channel = socket
      const lines = createInterface(socket)
      // It breaks where the app is killed.
      for (const one of [socket, lines]) one.on('error', () => undefined)
      lines.on('line', (line) => {
        const message: Answer | { controls: readonly string[] } = JSON.parse(line)
        if ('controls' in message) resolve(message.controls)
        else answered(message)
      })
    })
  })
  server.close()
  const pages = pagesAt({ endpoint: () => until(async () => listening.exec(output())?.[1]), output, bare: true })
  return {
    process: child,
    drive,
    output,
    ...pages,
    async crash({ id }) {
      await drive.crashRenderer(id)
      // A connection to a crashed page never sees the next page of the same window.
      await pages.detach()
    },
    can: (what) => names.includes(what) && what !== program.lacks,
    quit: () => void channel?.write('{"name":"quit"}\n'),
  }
}

/** Where windows can be seen, if anywhere: the test's own screen. */
const screens = (): Record<string, string> =>
  Object.fromEntries(
    ['DISPLAY', 'WAYLAND_DISPLAY', 'XAUTHORITY'].flatMap((name) => {
      const value = process.env[name]
      return value === undefined ? [] : [[name, value]]
    }),
  )
