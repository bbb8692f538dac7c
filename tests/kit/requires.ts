/**
 * System requirements of tests. A test calls `requires(context, …)` first. If the requirement is missing, the test is
 * skipped with the reason, or fails if CI=true.
 */

import { spawnSync } from 'node:child_process'
import { mkdtempSync, readlinkSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, type TestContext } from 'vitest'
import { chromiumMissing } from './browser/chromium.ts'
import { screenMissing } from './browser/windowed.ts'
import { excuse } from './counts-reporter.ts'
import { desktopMissing } from './desktop/desktop.ts'
import { modelMissing } from './models.ts'
import { kuboProgram } from './network/internet.ts'
import { networkMissing } from './network/network.ts'
import { releaseMissing } from './nodes/released-node.ts'
import { terminalMissing } from './nodes/terminal.ts'
import { deltaChatCore, findProgram } from './programs.ts'

const has = (program: string): boolean => !spawnSync(program, ['--version'], { stdio: 'ignore' }).error

function mailMissing(): string | undefined {
  if (process.getuid?.() !== 0) return 'Postfix needs root'
  return findProgram('postfix') && findProgram('dovecot') ? undefined : 'no Postfix or Dovecot on this machine'
}

function symlinksMissing(): string | undefined {
  const folder = mkdtempSync(join(tmpdir(), 'vivim-link-'))
  try {
    symlinkSync('target', join(folder, 'link'))
    // Wine reports success without making a link.
    readlinkSync(join(folder, 'link'))
    return undefined
  } catch {
    return 'this account cannot make symbolic links; on Windows, turn on Developer Mode'
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Each check returns why its requirement is missing, or undefined. */
const requirements = {
  'chromium': chromiumMissing,
  'desktop': desktopMissing,
  'screen': async () => screenMissing(),
  'secret-service': async () =>
    process.platform !== 'linux'
      ? 'the Secret Service is tested on Linux'
      : has('dbus-run-session') && has('gnome-keyring-daemon')
        ? undefined
        : 'no Secret Service (dbus, gnome-keyring) on this machine',
  'no-keychain': async () => (process.platform === 'linux' ? undefined : 'this system always has a keychain'),
  'dbus': async () => (process.platform === 'linux' && has('dbus-daemon') ? undefined : 'no D-Bus daemon on this machine'),
  'network': async () => networkMissing(),
  'firefox': async () => (has('firefox') ? undefined : 'no Firefox on this machine'),
  'webkit': async () => (has('WebKitWebDriver') && has('xvfb-run') ? undefined : 'no WebKitGTK driver or Xvfb on this machine'),
  'boringssl': async () => (has('bssl-tool') ? undefined : 'no BoringSSL tool on this machine'),
  'dnsmasq': async () => (has('dnsmasq') ? undefined : 'no dnsmasq on this machine'),
  'snac': async () => (has('snac') ? undefined : 'no snac2 server on this machine'),
  'nat': async () => (has('nft') && has('turnserver') ? undefined : 'no nftables or coturn on this machine'),
  'mail': async () => mailMissing(),
  'delta-chat': async () => mailMissing() ?? (deltaChatCore() ? undefined : 'no Delta Chat core on this machine'),
  'pbincli': async () => (findProgram('pbincli') ? undefined : 'no pbincli on this machine'),
  'kubo': async () => (has(kuboProgram) ? undefined : 'no kubo on this machine'),
  'name-model': () => modelMissing('names'),
  'search-model': () => modelMissing('search'),
  'release': async () => releaseMissing(),
  'terminal': async () => terminalMissing(),
  'launchers': async () => (has('gio') && has('xdg-open') ? undefined : 'no gio or xdg-open on this machine'),
  'symlinks': async () => symlinksMissing(),
  'posix': async () => (process.platform === 'win32' ? 'tests POSIX permissions and signals' : undefined),
} as const satisfies Record<string, () => Promise<string | undefined>>

export type Requirement = keyof typeof requirements

const known = new Map<Requirement, Promise<string | undefined>>()

function whyMissing(requirement: Requirement): Promise<string | undefined> {
  const answer = known.get(requirement) ?? requirements[requirement]()
  known.set(requirement, answer)
  return answer
}

/** Skips the calling test with the reason if the machine lacks `requirement`. Fails it if CI=true. */
export async function requires(context: TestContext, requirement: Requirement): Promise<void> {
  const missing = await whyMissing(requirement)
  if (missing === undefined) return
  // Network namespaces and Postfix need root, which no installation can provide.
  if (['network', 'mail', 'delta-chat'].includes(requirement) && process.getuid?.() !== 0) return leaveOut(context, missing)
  // No package can add history to a shallow clone or a source archive.
  if (requirement === 'release') return leaveOut(context, missing)
  skipOrFail(context, missing)
}

/**
 * Makes every test of the file require `requirement`, and runs `setUp` once before them if it is met. What `setUp` adds to
 * `cleanup` is disposed of after the last test, even if `setUp` failed.
 */
export function setUpWith(needs: Requirement | Requirement[], setUp: (cleanup: AsyncDisposableStack) => Promise<void>): void {
  const all = [needs].flat()
  const cleanup = new AsyncDisposableStack()
  beforeAll(async () => {
    for (const requirement of all) if (await whyMissing(requirement)) return
    await setUp(cleanup)
  })
  afterAll(() => cleanup.disposeAsync())
  for (const requirement of all) beforeEach((test) => requires(test, requirement))
}

/** Like {@link requires}, for programs that {@link findProgram} can locate. */
export function requiresPrograms(context: TestContext, ...programs: string[]): void {
  const missing = programs.filter((program) => !findProgram(program))
  if (missing.length > 0) skipOrFail(context, `this machine lacks ${missing.join(', ')}`)
}

function skipOrFail(context: TestContext, missing: string): never {
  if (process.env['CI'] === 'true' && process.platform === 'linux') {
    throw new Error(`CI=true, and ${missing}. Install what the tests need: resources/scripts/ci-debian.sh`)
  }
  return context.skip(missing)
}

/** Skips the calling test for a reason that no installation can fix. This never fails a run. */
export function leaveOut(context: TestContext, reason: string): never {
  return context.skip(excuse + reason)
}
