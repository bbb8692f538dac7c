/**
 * macOS takes any process of the bundle for the running app. While an agent runs our command, Finder, the Dock and browsers
 * therefore start nothing, and send their events to that command.
 */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { app } from 'electron'

/** Answers those events by starting the app. If it runs already, the new instance hands over to it. */
export function openAppOnRequest(variables: NodeJS.ProcessEnv): void {
  let pending: string[] | undefined
  function launch(): void {
    const bundle = join(process.execPath, '../../..')
    const args = [...(app.isPackaged ? [] : [app.getAppPath()]), '--', ...(pending ?? [])]
    pending = undefined
    // The app opens as it would from Finder, without the settings that the agent gave to the command.
    const env = Object.fromEntries(Object.entries(variables).filter(([name]) => !name.startsWith('VIVIM_')))
    spawn('open', ['-n', '-a', bundle, '--args', ...args], { env, stdio: 'ignore', detached: true })
      .on('error', (error) => process.stderr.write(`The VIVIM app could not be opened: ${error.message}\n`))
      .unref()
  }
  /** Several files arrive as one event each. */
  function request(...handed: string[]): void {
    if (!pending) setImmediate(launch)
    pending = [...(pending ?? []), ...handed]
  }
  const hand = (event: Electron.Event, target: string): void => {
    event.preventDefault()
    request(target)
  }
  app.on('activate', () => request())
  app.on('open-file', hand)
  app.on('open-url', hand)
}
