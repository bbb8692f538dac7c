import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { requires } from '../../tests/kit/requires.ts'
import { afterLastWindow, askBeforeQuit } from './closing.ts'
import { desktopEntry, launcherEntry, programOf, startsAtLogin } from './desktop-entry.ts'
import { entryLogin, systemLogin } from './login.ts'
import { createComputerSettings } from './settings.ts'

const folder = fileFolder()

describe('closing the last window', () => {
  it('leaves the app running by default when there is a tray icon or on macOS, and otherwise asks whether to quit', () => {
    const linux = { platform: 'linux', ordinary: true, whenClosed: 'auto' } as const
    expect(afterLastWindow({ ...linux, tray: true })).toBe('stay')
    expect(afterLastWindow({ ...linux, tray: false })).toBe('ask')
    expect(afterLastWindow({ ...linux, platform: 'darwin', tray: false })).toBe('stay')
  })
  it('leaves the app running when the user’s setting is “stay”, and quits when the setting is “quit”, on every platform', () => {
    for (const whenClosed of ['stay', 'quit'] as const)
      for (const tray of [true, false])
        for (const platform of ['linux', 'win32', 'darwin'] as const)
          expect(afterLastWindow({ platform, tray, ordinary: true, whenClosed })).toBe(whenClosed)
  })
})

it('keeps the app running when the last window to close is the quick capture popup, even with “quit on close” set', () => {
  for (const whenClosed of ['auto', 'stay', 'quit'] as const)
    expect(afterLastWindow({ platform: 'linux', tray: false, ordinary: false, whenClosed })).toBe('stay')
})

it('asks for confirmation on every quit that would lose work, and quits only when the user agrees', async () => {
  const did: string[] = []
  let quitting = (_: { preventDefault(): void }): void => undefined
  const quit = () => {
    let prevented = false
    quitting({
      preventDefault() {
        prevented = true
      },
    })
    did.push(prevented ? 'waits' : 'quits')
  }
  let answer: boolean | undefined
  const mayStop = () => (answer === undefined ? undefined : Promise.resolve(answer))
  askBeforeQuit({ on: (_, listener) => (quitting = listener), quit }, { mayStop, stayed: () => void did.push('stays') })
  quit()
  expect(did.splice(0)).toEqual(['quits'])
  for (const yes of [false, true, true]) {
    answer = yes
    quit()
    await expect.poll(() => did.splice(0)).toEqual(['waits', yes ? 'quits' : 'stays'])
  }
})

describe('enabling start at login for a portable Windows build', () => {
  const items = () => {
    const asked: object[] = []
    const take = (given: object) => void asked.push(given)
    return {
      asked,
      getLoginItemSettings: (given: object) => {
        take(given)
        return { openAtLogin: true }
      },
      setLoginItemSettings: take,
    }
  }
  it('registers the path of the original .exe file as the login item, with the --hidden flag', () => {
    const own = items()
    const login = systemLogin(own, [], 'D:\\VIVIM.exe')
    login.set(true)
    expect(own.asked).toEqual([
      { openAtLogin: true, path: 'D:\\VIVIM.exe', args: ['--hidden'] },
      { path: 'D:\\VIVIM.exe', args: ['--hidden'] },
    ])
    const other = items()
    systemLogin(other, ['--data=/x']).set(true)
    expect(other.asked[0]).toEqual({ openAtLogin: true, args: ['--data=/x', '--hidden'] })
  })

  it('reports an error if the system ignores the change', () => {
    expect(() => systemLogin(items(), []).set(false)).toThrow(expect.objectContaining({ code: 'login-item-refused' }))
  })
})

describe('the user’s startup and close settings', () => {
  it('are loaded from disk after a restart, with only an invalid saved value replaced by its default', () => {
    const path = join(folder, 'computer.json')
    const choices = createComputerSettings(path)
    expect(choices.now).toEqual({
      whenClosed: 'auto',
      trayTitles: true,
      anyNetwork: false,
      meteredHere: false,
      stayAwake: false,
      toldOfTray: false,
    })
    let reported = 0
    choices.on(() => reported++)
    choices.change({ whenClosed: 'quit', trayTitles: false })
    expect(reported).toBe(1)
    expect(createComputerSettings(path).now).toEqual(choices.now)
    writeFileSync(path, JSON.stringify({ whenClosed: 'explode', trayTitles: false }))
    expect(createComputerSettings(path).now).toMatchObject({ whenClosed: 'auto', trayTitles: false })
    for (const damaged of ['', '{', 'null', '[]', '"x"']) {
      writeFileSync(path, damaged)
      expect(createComputerSettings(path).now, damaged).toMatchObject({ whenClosed: 'auto', trayTitles: true })
    }
  })
})

/** `Exec` read as the specification says: the string's escapes, then quotation marks, then field codes. */
function argumentsOf(entry: string): string[] {
  const value = /^Exec=(.*)$/m.exec(entry)?.[1] ?? ''
  const text = value.replaceAll(
    /\\([\\nrts])/g,
    (_, one: string) => ({ '\\': '\\', 'n': '\n', 'r': '\r', 't': '\t', 's': ' ' })[one] ?? '',
  )
  const read: string[] = []
  for (let at = 0; at < text.length; at++) {
    if (text[at] === ' ') continue
    if (text[at] !== '"') throw new Error('no quotation mark')
    let argument = ''
    for (at++; text[at] !== '"'; at++) {
      if (text[at] === '\\') at++
      if (at >= text.length) throw new Error('no end')
      argument += text[at]
    }
    read.push(argument.replaceAll('%%', '%'))
  }
  return read
}

describe('the Linux autostart .desktop file', () => {
  it('quotes a command that contains special characters so that the program and its arguments parse back unchanged', async () => {
    const sign = fc.constantFrom('\\', '"', '`', '$', '%', ' ', '\n', '\r', '\t', 'n', 's', 'é', '=', ';', '#', '💾')
    await fc.assert(
      fc.property(fc.array(fc.string({ unit: sign, maxLength: 12 }), { minLength: 1, maxLength: 4 }), (command) => {
        expect(argumentsOf(desktopEntry(command))).toEqual(command)
      }),
    )
    const odd = ['/home/a da/My "Apps"/VIVIM 100% $HOME `x`\\.AppImage', '--hidden']
    expect(argumentsOf(desktopEntry(odd))).toEqual(odd)
  })

  it('is written when the user enables autostart, and deleted when the user disables autostart', () => {
    const path = join(folder, 'autostart', 'vivim.desktop')
    const login = entryLogin(path, ['/opt/VIVIM/vivim'])
    expect(login.on).toBe(false)
    login.set(true)
    expect(login.on).toBe(true)
    expect(argumentsOf(readFileSync(path, 'utf8'))).toEqual(['/opt/VIVIM/vivim', '--hidden'])
    writeFileSync(path, readFileSync(path, 'utf8').replace('enabled=true', 'enabled=false'))
    expect(login.on).toBe(false)
    expect(startsAtLogin('[Desktop Entry]\nHidden=true\n')).toBe(false)
    login.set(false)
    expect(existsSync(path)).toBe(false)
    login.set(false)
  })
})

it('launches an AppImage with the given arguments only after the process that requested the relaunch has exited', async (test) => {
  await requires(test, 'posix')
  const output = join(folder, 'said')
  const image = join(folder, 'VIVIM 1.AppImage')
  writeFileSync(image, `#!/bin/sh\nprintf '<%s>' "$@" >>'${output}'\n`, { mode: 0o755 })
  const app = `
    import { execFileSync } from 'node:child_process'
    import { launchAfterExit } from ${JSON.stringify(new URL('linux.ts', import.meta.url).href)}
    launchAfterExit(${JSON.stringify(image)}, ['--data=/a b', '$HOME "x"'])
    execFileSync(${JSON.stringify(image)}, ['runs still'])
  `
  execFileSync(process.execPath, ['--input-type=module', '--eval', app])
  await expect.poll(() => readFileSync(output, 'utf8')).toBe('<runs still><--data=/a b><$HOME "x">')
})

it.for(['/home/zoë/vivim', '/home/a b/"100%"/$x\\y/vivim'])('reads the program %s back from its entries', (program) => {
  expect([programOf(launcherEntry(program, '')), programOf(desktopEntry([program, '--hidden']))]).toEqual([program, program])
})
