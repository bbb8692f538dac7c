// @ts-check
// Starts the desktop app, and waits until it says that its window and node run. Whatever else happens is a failed start.
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { readStartReport } from '../../main/install/start-report.ts'
import { attempt } from '../../node-core/contract/attempt.ts'

/** Long enough for a virus scanner, and for an answer to the keychain's question. */
const LOAD_TIMEOUT_MS = 120_000
const QUIT_TIMEOUT_MS = 10_000
const POLL_MS = 100
/** @type {unknown[]} Exit codes and signals. The last code is Windows' for Ctrl-C. */
const ENDED_BY_USER = ['SIGINT', 'SIGTERM', 'SIGHUP', 0, 0xc000013a]

/** The app was started, and its window or its node does not work. */
export class NoWindow extends Error {}

/** The first line of a log that names an error. Chromium logs harmless errors too, so a fatal one comes first. */
export function causeIn(/** @type {string} */ log) {
  const text = attempt(() => readFileSync(log, 'utf8')) ?? ''
  const [cause = ''] = /^.*(?:fatal|⨯).*$/im.exec(text) ?? /^.*error.*$/im.exec(text) ?? []
  return cause.trim().slice(0, 400)
}

/** @param {import('node:child_process').ChildProcess} app */
async function stop(app) {
  const exited = once(app, 'exit')
  const timer = setTimeout(() => app.kill('SIGKILL'), QUIT_TIMEOUT_MS)
  if (app.kill()) await exited
  clearTimeout(timer)
}

/**
 * Resolves once the app runs, or the user has interrupted it. Otherwise ends the process, and throws `NoWindow`. The result is
 * the reason why the library is not open, if it is not.
 * @param {(folder: string, log: string) => import('node:child_process').ChildProcess} launch starts the app with `--report-to=FOLDER`
 * @param {{ isInForeground?: boolean, timeoutMs?: number }} [options]
 */
export async function untilLoaded(launch, { isInForeground = false, timeoutMs = LOAD_TIMEOUT_MS } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'vivim-start-'))
  const log = join(folder, 'errors.log')
  const app = launch(folder, log)
  /** @type {import('../../main/install/start-report.ts').StartReport | undefined} */
  let ended
  app.on('error', ({ message }) => (ended = { failure: message }))
  app.on('exit', (code, signal) => {
    if (isInForeground && ENDED_BY_USER.includes(signal ?? code)) ended = {}
    // A process also exits with 0 after it has passed the launch to macOS or to a running app.
    else if (code !== 0) ended = { failure: `It ended with ${signal ?? `code ${code}`}.` }
  })
  let report
  for (let waited = 0; !report; waited += POLL_MS) {
    await wait(POLL_MS)
    report = readStartReport(folder) ?? ended
    if (waited >= timeoutMs) report ??= { failure: `Its window did not load within ${timeoutMs / 1000} seconds.` }
  }
  if (report.failure && app.pid) await stop(app)
  const cause = causeIn(log)
  attempt(() => rmSync(folder, { recursive: true, force: true }))
  if (report.failure) throw new NoWindow([report.failure, cause].filter(Boolean).join('\n'))
  return report.notOpen
}
