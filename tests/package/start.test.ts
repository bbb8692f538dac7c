import { spawn } from 'node:child_process'
import { copyFileSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { configuration } from '../../resources/package/electron-builder.mjs'
import { setOwnUuid } from '../../resources/package/mac-uuid.mjs'
import { untilLoaded } from '../../resources/scripts/app-watch.mjs'
import { installerVariables, withRetries } from '../../resources/scripts/electron-binary.mjs'
import { appArmorProfile, installProblem, lacksSandbox } from '../../resources/scripts/linux-sandbox.mjs'
import { testFolder } from '../kit/cleanup.ts'
import { requires } from '../kit/requires.ts'

const STAY = 'setInterval(() => {}, 1000)'
const reporting = (report: object): string =>
  `require('fs').writeFileSync(process.argv[1] + '/vivim-start-report.json', '${JSON.stringify(report)}')`

function watch(script: string, options?: Parameters<typeof untilLoaded>[1]) {
  let app: ReturnType<typeof spawn> | undefined
  const loaded = untilLoaded((folder, log) => {
    app = spawn(process.execPath, ['-e', script, folder], { stdio: ['ignore', 'ignore', openSync(log, 'w')] })
    return app
  }, options)
  return { loaded, isRunning: () => app?.exitCode === null && app.signalCode === null }
}

it.for<[string, string, RegExp, number?]>([
  ['ends with an error', 'console.error("ERROR: no bus\\nFATAL: no sandbox"); process.exit(5)', /code 5\.\nFATAL: no sandbox$/],
  ['reports a crashed window', `${reporting({ failure: 'It crashed.' })}; ${STAY}`, /^It crashed\.$/],
  ['never reports', STAY, /did not load within/, 200],
  ['exits without an error or a report', '', /did not load within/, 200],
])('names the cause, and leaves no process, if the app %s', async ([, script, cause, timeoutMs]) => {
  const { loaded, isRunning } = watch(script, timeoutMs ? { timeoutMs } : {})
  await expect(loaded).rejects.toThrow(cause)
  expect(isRunning()).toBe(false)
})

it('names the cause if the app’s program cannot be started', async () => {
  await expect(untilLoaded((folder) => spawn(join(folder, 'missing')))).rejects.toThrow(/ENOENT/)
})

it('does not count quitting the checkout’s app as a failure', async () => {
  await expect(watch('', { isInForeground: true }).loaded).resolves.toBeUndefined()
})

it('offers an AppArmor profile until it is installed, even if this terminal may use namespaces', async (context) => {
  await requires(context, 'posix')
  const [system, folder] = [testFolder(), testFolder()]
  for (const path of ['proc/sys/kernel', 'etc/apparmor.d']) mkdirSync(join(system, path), { recursive: true })
  const problem = () => installProblem({ system, folder, isBlocked: () => false })
  const restrict = (value: string) => writeFileSync(join(system, 'proc/sys/kernel/apparmor_restrict_unprivileged_userns'), value)
  restrict('0\n')
  expect(problem()).toBeUndefined()
  restrict('1\n')
  expect(problem()).toContain(`sudo apparmor_parser -r '${folder}/`)
  const [name = ''] = readdirSync(folder)
  copyFileSync(join(folder, name), join(system, 'etc/apparmor.d', name))
  expect(problem()).toBeUndefined()
})

it('keeps a home folder’s name from widening the AppArmor profile', async (context) => {
  await requires(context, 'posix')
  expect(appArmorProfile({ HOME: '/no/a*"b' })).toContain(
    '"/no/a\\*\\"b/.local/lib/{,.vivim-installing-*/}vivim-desktop/vivim-desktop"',
  )
})

it('neither installs nor starts Electron where namespaces are blocked without AppArmor', () => {
  expect(installProblem({ system: testFolder(), isBlocked: () => true })).toContain('blocks the user namespaces')
  expect([true, false].map((isBlocked) => lacksSandbox('missing/electron', () => isBlocked))).toEqual([true, false])
})

it('changes only the UUID of each part of a universal Mac program, in a way that depends on the app’s id', () => {
  const parts = ['x64', 'arm64'].map((name) =>
    readFileSync(join(import.meta.dirname, `../../node_modules/better-sqlite3/prebuilds/darwin-${name}.node`)),
  )
  const header = Buffer.alloc(48)
  for (const [offset, value] of [
    [0, 0xcafebabe],
    [4, 2],
    [16, 48],
    [36, 48 + (parts[0]?.length ?? 0)],
  ] as const)
    header.writeUInt32BE(value, offset)
  const original = Buffer.concat([header, ...parts])
  const [first, again, other] = ['one', 'one', 'other'].map((id) => {
    const file = join(testFolder(), 'program')
    writeFileSync(file, original)
    setOwnUuid(file, id)
    return readFileSync(file)
  }) as [Buffer, Buffer, Buffer]
  expect([first.equals(again), first.equals(other)]).toEqual([true, false])
  const restored = Buffer.from(first)
  const uuidCommand = Buffer.from('1b00000018000000', 'hex')
  const uuids = [header.length, header.readUInt32BE(36)].map((part) => {
    const at = original.indexOf(uuidCommand, part) + uuidCommand.length
    original.copy(restored, at, at, at + 16)
    return [original, first].map((file) => file.toString('hex', at, at + 16))
  })
  expect([new Set(uuids.flat()).size, restored.equals(original)]).toEqual([4, true])
})

it.each([[[1, 0]], [[1, 1, 1]], [[130]]])(
  'stops retrying the Electron download after a success, three failures or Ctrl-C (exit codes %j)',
  async (codes) => {
    const left = [...codes]
    const download = vi.fn(async () => left.shift() ?? 1)
    await withRetries(download)
    expect(download).toHaveBeenCalledTimes(codes.length)
  },
)

it('gives Electron’s installer npm’s proxy and the architecture of this Node', () => {
  const proxy = 'http://127.0.0.1:3128'
  expect(installerVariables({})).toEqual({ npm_config_arch: process.arch })
  expect(installerVariables({ npm_config_https_proxy: proxy })).toMatchObject({ ELECTRON_GET_USE_PROXY: '1', HTTPS_PROXY: proxy })
})

it.each(['LocalNetwork', 'Camera', 'Microphone'])(
  'declares a usage description in the macOS Info.plist for the permission %s',
  (resource) => {
    expect(configuration({ app: '', output: '', electronVersion: '' }).mac?.extendInfo).toHaveProperty(
      `NS${resource}UsageDescription`,
    )
  },
)
