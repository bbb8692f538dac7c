/** A windowed browser on a virtual screen (Xvfb), for the desktop stand-in. Needs Linux with both installed. */
import { spawnSync } from 'node:child_process'
import { accessSync, constants, realpathSync } from 'node:fs'
import { delimiter, join } from 'node:path'

const names = ['google-chrome', 'chromium']

let found: string | null | undefined
/** The browser's path, or undefined if windows cannot be shown here. */
export function windowedBrowser(): string | undefined {
  if (found === undefined) found = find() ?? null
  return found ?? undefined
}

/** Why windows cannot be shown here, or undefined if they can. */
export const screenMissing = (): string | undefined =>
  process.platform !== 'linux'
    ? 'windows on a screen that nobody sees are tested on Linux'
    : windowedBrowser() === undefined
      ? 'no Chromium with windows, or no Xvfb for them, on this machine'
      : undefined

function find(): string | undefined {
  // `setpriv` stops the screen when its parent exits.
  if (process.platform !== 'linux' || !pathOf('Xvfb') || !pathOf('setpriv')) return undefined
  return names.map(pathOf).find(
    (path) =>
      path !== undefined &&
      // A snap sees other folders than the tests.
      !/\/snap(\/|$)/.test(realpathSync(path)) &&
      spawnSync(path, ['--version'], { stdio: 'ignore' }).status === 0,
  )
}

/** Finds a program on the `PATH`. */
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
