/** What `npm start` counts as installed, and how it gets Electron on Windows. `tests/desktop/installed-app.test.ts` installs the app. */

import { execFile } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { createPackage } from '@electron/asar'
import { expect, it, onTestFinished } from 'vitest'
import { ZipFile } from 'yazl'
import { installPlace } from '../../main/install/place.ts'
import { desktopEntry, launcherEntry } from '../../main/lifetime/desktop-entry.ts'
import { separateApp } from '../../resources/scripts/app-found.mjs'
import { installerArguments } from '../../resources/scripts/electron-binary.mjs'
import { appControlProblem, runtimeProblem } from '../../resources/scripts/windows-checks.mjs'
import { testFolder } from '../kit/cleanup.ts'
import { requires } from '../kit/requires.ts'

const root = join(import.meta.dirname, '../..')
const run = promisify(execFile)

function newUser() {
  const home = testFolder()
  function put(path: string, text = ''): string {
    mkdirSync(dirname(join(home, path)), { recursive: true })
    writeFileSync(join(home, path), text)
    return join(home, path)
  }
  const variables = { HOME: home, USERPROFILE: home, XDG_DATA_DIRS: join(home, 'system') }
  async function install(platform: NodeJS.Platform, manifest: object): Promise<string> {
    const { folder, resources } = installPlace(variables, platform)
    const source = dirname(put('source/package.json', JSON.stringify(manifest)))
    await createPackage(source, join(folder, resources, 'app.asar'))
    return folder
  }
  return { home, put, variables, install }
}

it.for(['linux', 'darwin', 'win32'] as const)(
  'takes an app in its folder on %s for its own only if it made it',
  async (platform) => {
    const { variables, install } = newUser()
    const folder = await install(platform, { version: '0.7.0' })
    expect(separateApp(variables, platform)).toBe(folder)
    await install(platform, { version: '0.7.0', local: { build: 'a', options: [] } })
    expect(separateApp(variables, platform)).not.toBe(folder)
  },
)

it('finds the app of the Windows installer', () => {
  const { variables, put } = newUser()
  const program = put('AppData/Local/Programs/vivim-desktop/VIVIM.exe')
  expect(separateApp(variables, 'win32')).toBe(program)
})

it.for([
  ['a package', 'system/applications/app.vivim.node.desktop', 'opt/vivim-desktop', true],
  ['an AppImage with a launcher', '.local/share/applications/appimagekit-1.desktop', 'My Apps/VIVIM.AppImage', true],
  ['an AppImage that starts at login', '.config/autostart/vivim.desktop', 'VIVIM.AppImage', true],
  ['a checkout that starts at login', '.config/autostart/vivim.desktop', 'checkout/dist/electron', false],
] as const)('on Linux, tells whether %s is a separate app', async ([, entry, path, isSeparate], test) => {
  await requires(test, 'posix')
  const { variables, put } = newUser()
  const program = put(path)
  put(entry, entry.includes('autostart') ? desktopEntry([program]) : launcherEntry(program, ''))
  expect(separateApp(variables, 'linux')).toBe(isSeparate ? program : undefined)
})

it('ignores the launcher of an AppImage that was deleted', () => {
  const { variables, put, home } = newUser()
  put('.local/share/applications/old.desktop', launcherEntry(join(home, 'gone.AppImage'), ''))
  expect(separateApp(variables, 'linux')).toBeUndefined()
})

it('puts the earlier copy back if the new one cannot take its place', async () => {
  const { home, put } = newUser()
  const file = put('app/program', 'earlier')
  const paths = ['missing', 'app', 'aside'].map((name) => join(home, name))
  await expect(run(process.execPath, [join(root, 'resources/scripts/app-swap.mjs'), ...paths])).rejects.toMatchObject({
    stdout: expect.stringContaining('ENOENT'),
  })
  expect(readFileSync(file, 'utf8')).toBe('earlier')
})

it('names the Visual C++ runtime on a Windows that lacks it', () => {
  const { home, put } = newUser()
  expect(runtimeProblem('win32', home)).toContain('Visual C++ Redistributable')
  put('System32/vcruntime140.dll')
  expect(runtimeProblem('win32', home)).toBeUndefined()
})

it.for([
  ['0x0', false],
  ['0x1', true],
  ['0x2', false],
] as const)('names Smart App Control in the state %s: %s', ([state, isNamed]) => {
  const output = `\r\nHKEY_LOCAL_MACHINE\\…\\Policy\r\n    VerifiedAndReputablePolicyState    REG_DWORD    ${state}\r\n`
  expect(appControlProblem(() => output) !== undefined).toBe(isNamed)
})

it('lets Electron’s own installer unpack the download for Windows without a native module', async () => {
  const { home, put } = newUser()
  const zip = new ZipFile()
  zip.addEmptyDirectory('locales')
  for (const name of ['electron.exe', 'locales/de.pak']) zip.addBuffer(Buffer.from(name), name)
  zip.end()
  const bytes = await buffer(zip.outputStream)
  const mirror = createServer((_, response) => response.end(bytes)).listen(0, '127.0.0.1')
  await once(mirror, 'listening')
  onTestFinished(() => void mirror.close().closeAllConnections())

  const electron = join(home, 'electron')
  for (const name of ['install.js', 'package.json']) cpSync(join(root, 'node_modules/electron', name), join(electron, name))
  symlinkSync(join(root, 'node_modules'), join(home, 'node_modules'), 'junction')
  const { version } = JSON.parse(readFileSync(join(electron, 'package.json'), 'utf8'))
  put('electron/checksums.json', JSON.stringify({ [`electron-v${version}-win32-x64.zip`]: hash('sha256', bytes) }))
  const env = {
    SystemRoot: process.env['SystemRoot'],
    ELECTRON_MIRROR: `http://127.0.0.1:${(mirror.address() as AddressInfo).port}/`,
    ELECTRON_INSTALL_PLATFORM: 'win32',
    ELECTRON_INSTALL_ARCH: 'x64',
    electron_config_cache: join(home, 'cache'),
  }
  const install = (platform: NodeJS.Platform) =>
    run(process.execPath, ['--no-addons', ...installerArguments(platform, electron)], { env })
  await expect(install('linux')).rejects.toThrow(/native|addon/i)
  await install('win32')
  expect(['path.txt', 'dist/locales/de.pak'].map((name) => readFileSync(join(electron, name), 'utf8'))).toEqual([
    'electron.exe',
    'locales/de.pak',
  ])
})
