/**
 * Opens the sign-in link in the browser. Process arguments are visible to all local users, so the browser is given an
 * owner-only file that redirects to the link.
 */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { rm, writeFile } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { Terminal } from './terminal.ts'

/** Milliseconds that a browser may take to start and read the file. */
const redirectFileLifetimeMs = 30_000

/** Opens `link` without waiting for the browser. Does nothing without a display, since the link was already printed. */
export async function openInBrowser(link: string, { say }: Pick<Terminal, 'say'>, signal: AbortSignal): Promise<void> {
  const program = opener(process.platform, process.env)
  if (!program) return
  // Sandboxed browsers (Snap, Flatpak) cannot read hidden folders or /tmp.
  const folder = process.platform === 'linux' ? homedir() : tmpdir()
  const path = join(folder, `vivim-sign-in-${randomBytes(6).toString('hex')}.html`)
  try {
    await writeFile(path, page(link), { mode: 0o600, flag: 'wx' })
  } catch {
    return say('The browser could not be opened; use the link.')
  }
  const child = spawn(program.command, [...program.args, path], { stdio: 'ignore', detached: true })
  child.once('error', () => say('The browser could not be opened; use the link.'))
  child.unref()
  const gone = wait(redirectFileLifetimeMs, undefined, { signal, ref: false })
    .catch(() => undefined)
    .then(() => rm(path, { force: true }))
  gone.catch(() => undefined)
}

/** The system opens it in the program for `.html` files, which may be an editor. */
const page = (link: string): string =>
  `<!doctype html><meta charset="utf-8"><meta name="referrer" content="no-referrer"><meta http-equiv="refresh" content="0;url=${link}"><title>VIVIM</title>\n\n<!-- If this is not your browser, copy this link into it:\n\n${link}\n\n-->\n`

/** Returns the platform's command for opening files, or undefined without a display. */
export function opener(
  platform: NodeJS.Platform,
  environment: Readonly<Record<string, string | undefined>>,
): { command: string; args: string[] } | undefined {
  if (environment['CI'] === 'true' || environment['SSH_CONNECTION']) return undefined
  if (platform === 'darwin') return { command: 'open', args: [] }
  if (platform === 'win32') return { command: 'rundll32', args: ['url.dll,FileProtocolHandler'] }
  return environment['DISPLAY'] || environment['WAYLAND_DISPLAY'] ? { command: 'xdg-open', args: [] } : undefined
}
