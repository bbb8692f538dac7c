/** A browser with windows and a screen for them that nobody sees (Xvfb), for the desktop app's stand-in: on Linux, where both are installed. */
import { spawnSync } from 'node:child_process'
import { accessSync, constants, realpathSync } from 'node:fs'
import { delimiter, join } from 'node:path'

const names = ['google-chrome', 'chromium']

let found: string | null | undefined
/** Where the browser is; undefined where windows cannot be shown here. */
export function windowedBrowser(): string | undefined {
  if (found === undefined) found = find() ?? null
  return found ?? undefined
}

/** Why there are no windows on a screen here, or undefined where there are. */
export const screenMissing = (): string | undefined =>
  process.platform !== 'linux'
    ? 'windows on a screen that nobody sees are tested on Linux'
    : windowedBrowser() === undefined
      ? 'no Chromium with windows, or no Xvfb for them, on this machine'
      : undefined

function find(): string | undefined {
  // `setpriv` ends the screen with whom it was started by.
  if (process.platform !== 'linux' || !pathOf('Xvfb') || !pathOf('setpriv')) return undefined
  return names.map(pathOf).find(
    (path) =>
      path !== undefined &&
      // A snap sees other folders than the tests.
      !/\/snap(\/|$)/.test(realpathSync(path)) &&
      spawnSync(path, ['--version'], { stdio: 'ignore' }).status === 0,
  )
}

/** Where a program is, by the variable `PATH`. */
const pathOf = (program: string): string | undefined =>
  (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((folder) => join(folder, program))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK)
        return true
      } catch {
        return false
      }
    })
