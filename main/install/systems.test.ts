/** The app's calls to Windows and macOS. Electron is replaced by a record of the calls, so this shows only that they follow its manual. */

import { EventEmitter } from 'node:events'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { appLogin } from '../lifetime/app-login.ts'
import { createNotification, onNotificationResult } from '../notifications/native.ts'
import { changeInstalledOptions, withInstalledOptions } from '../options.ts'
import { userFolders } from './place.ts'
import { addWindowsEntries, removeWindowsEntries } from './windows-entries.ts'

const system = vi.hoisted(() => ({
  home: '',
  isPackaged: false,
  login: {} as { openAtLogin?: boolean },
  links: new Set<string>(),
}))
vi.mock('electron', () => ({
  app: {
    get isPackaged() {
      return system.isPackaged
    },
    getPath: (name: string) => (name === 'exe' ? '/R&D/program' : system.home),
    getAppPath: () => system.home,
    setLoginItemSettings: (settings: object) => (system.login = settings),
    getLoginItemSettings: () => ({ ...system.login, launchItems: [] }),
    setAsDefaultProtocolClient: (...words: unknown[]) => system.links.add(words.join(' ')),
    removeAsDefaultProtocolClient: (...words: unknown[]) => system.links.delete(words.join(' ')),
  },
  shell: {
    writeShortcutLink: (path: string, _: string, details: object) => writeFileSync(path, JSON.stringify(details)) ?? true,
    readShortcutLink: (path: string) => JSON.parse(readFileSync(path, 'utf8')),
  },
  Notification: class extends EventEmitter {},
}))
beforeEach(() => void Object.assign(system, { home: testFolder(), isPackaged: false, login: {} }))
afterEach(() => void vi.restoreAllMocks())

const on = (platform: NodeJS.Platform) => vi.spyOn(process, 'platform', 'get').mockReturnValue(platform)
const agent = () => join(system.home, 'Library/LaunchAgents/app.vivim.node.login.plist')
const shortcut = (name: string) => join(system.home, 'Microsoft/Windows/Start Menu/Programs', `${name}.lnk`)

it('names the checkout in the login item on Windows', () => {
  on('win32')
  appLogin({}, ['--port=1']).set(true)
  expect(system.login).toEqual({ openAtLogin: true, args: [system.home, '--port=1', '--hidden'] })
})

it.for([
  ['a checkout', false],
  ['the app that npm start installed', true],
] as const)('starts %s with a launch agent on macOS', ([, isPackaged]) => {
  on('darwin')
  system.isPackaged = isPackaged
  writeFileSync(join(system.home, 'package.json'), '{"version":"1.0.0","local":{"build":"a","options":[]}}')
  appLogin({ HOME: system.home }, []).set(true)
  const words = ['/R&amp;D/program', ...(isPackaged ? [] : [system.home]), '--hidden']
  expect(readFileSync(agent(), 'utf8')).toContain(`<array>${words.map((word) => `<string>${word}</string>`).join('')}</array>`)
})

it('starts a downloaded app with a login item on macOS', () => {
  on('darwin')
  system.isPackaged = true
  appLogin({ HOME: system.home }, []).set(true)
  expect([system.login.openAtLogin, existsSync(agent())]).toEqual([true, false])
})

it('replaces the Start menu entry that opens Electron’s page', () => {
  mkdirSync(dirname(shortcut('')), { recursive: true })
  writeFileSync(shortcut('vivim-node'), '{"target":"C:/checkout/electron.exe"}')
  addWindowsEntries('C:/app/VIVIM.exe')
  expect(existsSync(shortcut('vivim-node'))).toBe(false)
  expect(JSON.parse(readFileSync(shortcut('VIVIM'), 'utf8'))).toMatchObject({
    target: 'C:/app/VIVIM.exe',
    appUserModelId: 'app.vivim.node',
  })
  expect([...system.links]).toEqual(['vivim C:/app/VIVIM.exe --'])
})

it('removes only its own entries on Windows', () => {
  addWindowsEntries('C:/app/VIVIM.exe')
  removeWindowsEntries('C:/other/VIVIM.exe')
  expect([existsSync(shortcut('VIVIM')), system.links.size]).toEqual([true, 1])
  removeWindowsEntries('C:/app/VIVIM.exe')
  expect([existsSync(shortcut('VIVIM')), system.links.size]).toEqual([false, 0])
})

it('reports whether the system has shown a notification', () => {
  const results: unknown[] = []
  onNotificationResult((failure) => results.push(failure))
  createNotification({}).emit('failed', {}, 'Not signed')
  createNotification({}).emit('show')
  expect(results).toEqual(['Not signed', null])
})

it('does not use the installed passphrase for another library', () => {
  const installed = ['--data=/a', '--passphrase-file=/key']
  expect(withInstalledOptions(['--hidden'], installed, '/')).toEqual([...installed, '--hidden'])
  expect(withInstalledOptions(['--data=/b'], installed, '/')).toEqual(['--data=/b'])
})

it.each([
  [[], ['--data=/a', '--port=1', '--passphrase-file=/key']],
  [['--port=2'], ['--data=/a', '--port=2', '--passphrase-file=/key']],
  [['--passphrase-file=/moved'], ['--data=/a', '--port=1', '--passphrase-file=/moved']],
  [['--data=/b'], ['--data=/b']],
])('keeps the options %j and those of their library when the app is installed again', (given, kept) => {
  const resolved = (options: string[]) => options.map((one) => one.replace(/\/.*/, (path) => resolve(path)))
  const installed = ['--data=/a', '--port=1', '--passphrase-file=/key']
  expect(changeInstalledOptions(given, installed, resolve('/'))).toEqual(resolved(kept))
})

it('puts the launcher and the login entry into the user’s folders, also from a snap’s terminal', () => {
  const snap = '/home/ada/snap/code/182'
  const variables = { HOME: '/home/ada', XDG_DATA_HOME: `${snap}/.local/share`, XDG_CONFIG_HOME: `${snap}/.config` }
  expect(userFolders(variables, 'linux')).toEqual(userFolders({ HOME: '/home/ada' }, 'linux'))
})
