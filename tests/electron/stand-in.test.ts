/** The stand-in for Electron does what Electron's documents say of the members that the app uses. */
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { requires } from '../kit/requires.ts'
import { unpack } from './browser/clone.ts'
import { startStandIn } from './launch.ts'
import { desktopMissing } from './launch-app.ts'
import type { Running } from './remote-controls.ts'

let folder: string
let app: Running
let page: Page
const start = (more: string[] = []) =>
  startStandIn({
    entry: join(import.meta.dirname, 'trial.child.ts'),
    args: [`--user-data-dir=${folder}`, ...more],
    environment: { PATH: process.env['PATH'] ?? '', HOME: folder },
    headless: false,
    folder,
  })
beforeAll(async () => {
  if (await desktopMissing()) return
  folder = await mkdtemp(join(tmpdir(), 'vivim-trial-'))
  app = await start()
  await vi.waitUntil(async () => (await app.drive.windows()).length === 1, { timeout: 60_000 })
  page = await app.pageOf((await app.drive.windows())[0]?.target ?? '')
  await page.getByRole('heading', { name: 'Trial' }).waitFor()
})
afterAll(async () => {
  if (!app) return
  app.process.kill('SIGKILL')
  await app.detach()
  await rm(folder, { recursive: true, force: true, maxRetries: 5 })
})
beforeEach((test) => requires(test, 'desktop'))

// biome-ignore lint/suspicious/noExplicitAny: the trial's own interface.
type Trial = any
/** The app's records of this kind, without the kind's name. */
const received = async (what: string): Promise<unknown[]> => {
  const answer = await app.drive.forge(1, null, 'heard', [])
  if ('error' in answer) throw new Error(answer.error)
  return (unpack(answer.text) as unknown[][]).filter(([name]) => name === what).map(([, value]) => value)
}

describe('a window in the Electron stand-in for tests', () => {
  it('loads a page at the app’s URL, and is shown after its first paint', async () => {
    const [window] = await app.drive.windows()
    expect(window).toMatchObject({ url: 'try://host/start?a=1', title: 'Trial', visible: true, focused: true })
    expect(await received('request')).toContain('try://host/start?a=1')
  })

  it('has the position and size that the app sets', async (test) => {
    await requires(test, 'screen')
    await app.drive.placeWindow(1, { x: 60, y: 70, width: 900, height: 700 })
    const place = () => page.evaluate(() => [screenX, screenY, outerWidth, outerHeight])
    await expect.poll(place).toEqual([60, 70, 900, 700])
    expect(await page.evaluate(() => document.hasFocus())).toBe(true)
  })

  it('passes callbacks, dates and errors between its page and the API that the preload script exposes', async () => {
    const seen = await page.evaluate(async () => {
      const { trial } = globalThis as Trial
      const later = await trial.later([1, { two: 2n }])
      let failed: unknown
      try {
        trial.fail()
      } catch (error) {
        failed = `${error instanceof Error} ${error}`
      }
      return {
        marks: trial.marks,
        sandboxed: trial.sandboxed,
        frozen: Object.isFrozen(trial),
        twice: trial.twice((value: number) => value * 3, 2),
        later: [String(later.value[1].two), later.when instanceof Date],
        failed,
        electron: 'require' in globalThis || 'standIn' in globalThis,
      }
    })
    expect(seen).toEqual({
      marks: ['--trial-mark'],
      sandboxed: true,
      frozen: true,
      twice: 18,
      later: ['2', true],
      failed: 'true RangeError: no',
      electron: false,
    })
  })

  it('passes IPC messages between its page and the main process, which is told the sending frame’s URL', async () => {
    const answer = await page.evaluate(async () => {
      const { args, ...rest } = await (globalThis as Trial).trial.ask(1, [undefined, new Map([['a', new Uint8Array(3)]])])
      return { ...rest, first: args[0], inner: args[1][1].get('a').length, nothing: args[1][0] === undefined }
    })
    expect(answer).toMatchObject({ url: 'try://host/start?a=1', outermost: true, first: 1, inner: 3, nothing: true })
    await expect(page.evaluate(() => (globalThis as Trial).trial.ask('fail'))).rejects.toThrow(
      "Error invoking remote method 'ask': Error: on purpose",
    )
    const reported = await page.evaluate(
      () =>
        new Promise<unknown[]>((resolve) => {
          const { trial } = globalThis as Trial
          const stop = trial.hear((...args: unknown[]) => {
            stop()
            resolve([args[0], (args[1] as Uint8Array).length, args.length])
          })
          trial.say('hello')
        }),
    )
    expect(reported).toEqual(['hello', 2, 3])
  })

  it('lets its page stream from, post to and abort requests to the app’s custom protocol handler', async () => {
    const seen = await page.evaluate(async () => {
      const stop = new AbortController()
      const { body } = await fetch('/stream', { signal: stop.signal })
      const first = await body?.getReader().read()
      stop.abort()
      const echo = await fetch('/echo', { method: 'POST', body: 'x'.repeat(300_000) })
      return [new TextDecoder().decode(first?.value), (await echo.text()).length, echo.headers.get('x-origin')]
    })
    expect(seen).toEqual(['first', 300_000, 'try://host'])
    await expect.poll(() => received('aborted')).toHaveLength(1)
  })

  it('grants or denies a permission as the app’s permission handlers decide', async () => {
    expect(await app.drive.askPermission(1, 'notifications')).toEqual({ request: true, check: false })
    expect(await app.drive.askPermission(1, 'geolocation')).toEqual({ request: false, check: false })
  })

  it('shows the app’s context menu on right click, and runs the clicked item', async () => {
    await page.locator('#name').selectText()
    await page.locator('#name').click({ button: 'right' })
    await expect.poll(() => received('context-menu')).toHaveLength(1)
    expect((await app.drive.contextMenu())?.map(({ label }) => label)).toEqual(['Look', 'Select All'])
    await app.drive.clickContextMenu(['Look'])
    expect(await app.drive.contextMenu()).toBeNull()
    expect(await received('looked')).toHaveLength(1)
  })

  it('gives its page the disk path of a file that the user chooses or drops', async () => {
    const path = join(folder, 'chosen.txt')
    await writeFile(path, 'x')
    expect((await stat(path)).size).toBe(1)
    await app.drive.chooseFiles(1, '#file', [path])
    const place = () =>
      page.evaluate(() => {
        const field = document.querySelector<HTMLInputElement>('#file')
        return (globalThis as Trial).trial.place(field?.files?.[0])
      })
    expect(await place()).toBe(path)
    const dropped = page.evaluate(
      () =>
        new Promise((resolve) => {
          addEventListener('dragover', (event) => event.preventDefault())
          addEventListener('drop', (event) => {
            event.preventDefault()
            resolve((globalThis as Trial).trial.place(event.dataTransfer?.files[0]))
          })
        }),
    )
    await page.evaluate(() => undefined) // it listens now
    await app.drive.dropFiles(1, { x: 50, y: 50 }, [path])
    expect(await dropped).toBe(path)
  })

  // The last on this page: soon after an address of a scheme that it does not know, Chromium lets no input reach it.
  it('stays on its page when the app blocks a navigation, and sends new-window links to the system browser', async () => {
    await page.evaluate(() => location.assign('https://example.org/away'))
    await expect.poll(() => received('will-navigate')).toContain('https://example.org/away')
    await page.click('#out')
    // In a separate process: DevTools hold a new page's process, and the stand-in may close it before they release it.
    await page.evaluate(() => void window.open('https://example.org/open', '_blank', 'noopener'))
    const opened = async () => (await app.drive.records()).filter(({ what }) => what === 'shell.openExternal')
    await expect
      .poll(async () => (await opened()).map(({ details }) => details))
      .toEqual(['https://example.org/x', 'https://example.org/open'])
    await page.evaluate(() => location.assign('try://host/elsewhere'))
    await expect.poll(() => received('will-navigate')).toContain('try://host/elsewhere')
    expect(await page.evaluate(() => location.pathname)).toBe('/start')
    expect(
      page
        .context()
        .pages()
        .filter((one) => one.url().includes('example')),
    ).toEqual([])
  })

  it('loads its page again after its renderer process crashes', async () => {
    const [before] = await app.drive.windows()
    await app.drive.crashRenderer(1)
    await expect.poll(async () => (await app.drive.windows())[0]?.target).not.toBe(before?.target)
    page = await app.pageOf((await app.drive.windows())[0]?.target ?? '')
    await page.getByRole('heading', { name: 'Trial' }).waitFor()
  })
})

describe('the Electron stand-in for tests', () => {
  it('lets a test inspect and trigger the app’s menus, tray, dialogs, notifications and shortcuts', async () => {
    const { drive } = app
    expect((await drive.menu())?.[0]?.items?.[0]).toMatchObject({ label: 'New', accelerator: 'CmdOrCtrl+N', enabled: true })
    await drive.clickMenu(['View', 'Wide'])
    expect(await received('wide')).toEqual([false])
    await drive.clickMenu(['File', 'new'])
    await expect.poll(() => drive.windows()).toHaveLength(2)
    await drive.clickTray(0, 'click')
    expect(await received('tray')).toHaveLength(1)
    await drive.clickTrayMenu(0, ['Ask'])
    expect(await drive.dialogs()).toMatchObject([{ kind: 'showMessageBox', options: { buttons: ['Yes', 'No'] } }])
    await drive.answerDialog({ response: 1, checkboxChecked: false })
    await expect.poll(() => drive.notifications()).toMatchObject([{ title: 'Answered', body: '1' }])
    await drive.clickNotification(0)
    expect(await received('notification')).toHaveLength(1)
    await drive.pressShortcut('CommandOrControl+Shift+K')
    expect(await received('shortcut')).toHaveLength(1)
    await expect(drive.clickMenu(['File', 'Old'])).rejects.toThrow('The menu has no “File → Old”: New, Quit')
  })

  it('delivers a message sent before a utility process started, and gives the app the exit code of a killed process', async () => {
    await expect.poll(() => received('child')).toEqual([{ got: { early: true }, args: ['one'], at: new Date(7) }])
    const pid = (await app.drive.utilities())[0]?.pid ?? 0
    process.kill(pid, 'SIGKILL')
    await expect.poll(() => received('child ended')).toEqual([9])
  })

  it('passes the arguments of a second launch to the running app, and exits with code 0 on File → Quit', async () => {
    const second = await start(['--hand-over'])
    await new Promise((resolve) => second.process.once('exit', resolve))
    // Chromium puts what begins with “-” before the rest.
    const handed = [`--user-data-dir=${folder}`, '--hand-over', join(import.meta.dirname, 'trial.child.ts')]
    await expect.poll(() => received('second')).toEqual([handed])
    await app.drive.closeWindow(2)
    await expect.poll(() => app.drive.windows()).toHaveLength(1)
    const ended = new Promise((resolve) => app.process.once('exit', resolve))
    await app.drive.clickMenu(['File', 'quit']).catch(() => undefined)
    expect(await ended).toBe(0)
  })
})
