/** The desktop app's entry: what has to happen before Electron is ready, and only one instance of the app. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { app, dialog, Menu, protocol } from 'electron'
import { createApp } from './app.ts'
import { createLaunchQueue } from './lifetime/launch-queue.ts'
import { launchAfterExit, withoutForeignAppImage } from './lifetime/linux.ts'
import { wordsFor } from './messages/index.ts'
import {
  initialLaunchRequest,
  optionsOf,
  parseLaunchRequest,
  parseSecondInstance,
  relaunchArguments,
  type SecondInstanceData,
} from './options.ts'
import { disableDictionaryDownloads } from './spelling/spelling.ts'
import { restartFile, takeRestartArguments } from './updates/restart.ts'
import { guardContents } from './windows/guards.ts'
import { scheme } from './windows/policy.ts'

protocol.registerSchemesAsPrivileged([
  { scheme, privileges: { standard: true, secure: true, supportFetchAPI: true, stream: true } },
])
app.enableSandbox()
guardContents()
disableDictionaryDownloads()
if (process.platform === 'win32') {
  // What Windows knows the app by: its windows in the task bar, and its notifications; and whom it calls when one is clicked.
  app.setAppUserModelId('app.vivim.node')
  app.setToastActivatorCLSID('{EAF56BAC-7767-491A-9C37-ECA8EBFCFF18}')
}
if (process.platform !== 'darwin') Menu.setApplicationMenu(null)

const handover = createLaunchQueue()
/** From the sources the first argument names the folder of the app. */
const program = app.isPackaged ? 1 : 2
const own = process.argv.slice(program)
/** The app that runs hears of this start by these: Chromium hands the arguments over in an order of its own. */
const started: SecondInstanceData = { args: own, folder: process.cwd() }

if (app.requestSingleInstanceLock(started)) {
  // A Mac hands files and links over by events, from before the app is ready on.
  app.on('open-file', (event, path) => {
    event.preventDefault()
    handover.give({ files: [path], links: [], show: 'library' })
  })
  app.on('open-url', (event, url) => {
    event.preventDefault()
    handover.give(parseLaunchRequest(['--', url], '/'))
  })
  app.on('second-instance', (_, _args, _folder, said) => handover.give(parseSecondInstance(said)))
  void run()
} else app.quit()

async function run(): Promise<void> {
  const { platform } = process
  // What was left comes last: it ends with files.
  const args = [
    ...own,
    ...takeRestartArguments(join(app.getPath('userData'), restartFile), { platform, args: own, now: Date.now() }),
  ]
  const options = startOptions(args)
  if (!options) return
  await app.whenReady()
  const atLogin = platform === 'darwin' && app.getLoginItemSettings().wasOpenedAtLogin
  const environment = withoutForeignAppImage(process.env, process.execPath)
  createApp(options, initialLaunchRequest(args, process.cwd(), atLogin), handover, {
    now: () => Date.now(),
    random: (length) => randomBytes(length),
    environment,
    restart(late) {
      const next = relaunchArguments(args, late)
      if (environment['APPIMAGE']) return launchAfterExit(environment['APPIMAGE'], next)
      // What runs of a portable app is a copy that goes with this run.
      const file = environment['PORTABLE_EXECUTABLE_FILE']
      app.relaunch({ args: [...process.argv.slice(1, program), ...next], ...(file && { execPath: file }) })
    },
  })
}

/** The node's options from the command line; where they are wrong the app says so and ends. */
function startOptions(args: readonly string[]): ReturnType<typeof optionsOf> | undefined {
  try {
    return optionsOf(args, process.cwd())
  } catch (error) {
    dialog.showErrorBox(
      wordsFor(app.getPreferredSystemLanguages())('start.failed'),
      error instanceof Error ? error.message : String(error),
    )
    app.exit(2)
    return undefined
  }
}
