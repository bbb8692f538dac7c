/** Lets the app's executable serve as the `vivim` command. Its fuses forbid running it as Node. */
import { app } from 'electron'
import { attempt } from '../node-core/contract/attempt.ts'
import { APP_PLACE, type AppPlace, START_AT_LOGIN } from '../node-core/contract/desktop/cli.ts'
import { appLogin } from './lifetime/app-login.ts'
import { openAppOnRequest } from './lifetime/open-app.ts'
import { registerCommand } from './updates/commands.ts'

const FLAG = '--cli'

/** Tells the node which words start the CLI, so that it can write them into agents' settings. */
export function announceCli(environment: NodeJS.ProcessEnv, place: AppPlace): void {
  environment[APP_PLACE] = place
  // An AppImage and a portable app run from a temporary copy.
  const executable = environment['APPIMAGE'] ?? environment['PORTABLE_EXECUTABLE_FILE'] ?? process.execPath
  const headless = process.platform === 'linux' ? ['--ozone-platform=headless'] : []
  environment['VIVIM_APP_CLI'] = [executable, ...(app.isPackaged ? [] : [app.getAppPath()]), ...headless, FLAG, '--'].join('\n')
}

/** The CLI's arguments, if the app was started as the CLI. */
export function cliArguments(args: readonly string[]): string[] | undefined {
  const end = args.indexOf('--')
  return end > 0 && args[end - 1] === FLAG ? args.slice(end + 1) : undefined
}

/** Runs one command without a window, then exits. */
export async function runCli(args: readonly string[], environment: NodeJS.ProcessEnv): Promise<void> {
  app.dock?.hide()
  if (process.platform === 'darwin') openAppOnRequest(environment)
  // On Linux, an update leaves running commands alone.
  if (process.platform !== 'linux')
    registerCommand(app.getPath('userData'), () => process.stderr.write('VIVIM is being updated.\n', () => app.exit(1)))
  // The portable app's launcher starts it in a temporary folder. `vivim.cmd` names the user's.
  const folder = environment['VIVIM_WORKING_FOLDER']
  if (environment['PORTABLE_EXECUTABLE_FILE'] && folder && !attempt(() => process.chdir(folder) === undefined))
    delete environment['VIVIM_WORKING_FOLDER']
  process.on(START_AT_LOGIN, (options: string[]) => appLogin(environment, options).set(true))
  const entry = new URL('../node/vivim.js', import.meta.url).href
  process.argv = [process.execPath, entry, ...args]
  await import(entry)
  for (const stream of [process.stdout, process.stderr]) await new Promise((resolve) => stream.write('', resolve))
  app.exit(Number(process.exitCode ?? 0))
}
