/** Windows, menus, links and files of the desktop app, from where a person reaches them. */
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { commandTable } from '../../node-core/contract/desktop/commands.ts'
import { captureWindowPath } from '../../node-core/contract/desktop/shell-capture.ts'
import type { ShownItem } from '../electron/controls.ts'
import { launchApp } from '../electron/launch-app.ts'
import type { LaunchedApp } from '../electron/launched.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { markOnboarded } from '../kit/desktop/onboarded.ts'
import { type Written, writeExport } from '../kit/exports/written-exports.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { leaveOut, setUpWith } from '../kit/requires.ts'

let app: LaunchedApp
let page: Page
let written: Written
const shown = (of: Page) => of.locator('h1').first().waitFor()
const all = (items: readonly ShownItem[]): ShownItem[] => items.flatMap((item) => [item, ...all(item.items ?? [])])
const items = async () => all((await app.drive.menu()) ?? [])
const enabled = async () => (await items()).flatMap((item) => (item.enabled && item.id ? [item.id] : []))
const address = () => page.evaluate(() => location.pathname + location.search)

setUpWith('desktop', async (cleanup) => {
  app = cleanup.use(await launchApp({ languages: ['en-GB'], prepare: markOnboarded }))
  page = await app.firstWindow()
  await shown(page)
  written = writeExport(app.home, 'chatgpt', { seed: 5, conversations: 3 })
})

it('has an application menu item for every app command, and runs a command when its item is clicked', async () => {
  await expect.poll(enabled).toContain('import')
  const found = await items()
  for (const { id } of commandTable)
    expect(
      found.map((item) => item.id),
      id,
    ).toContain(id)
  await app.drive.clickMenu(['menu-go', 'settings-sections', 'settings-backup'])
  await expect.poll(address).toBe('/settings/backup')
  await expect.poll(enabled).toContain('back')
  await app.drive.clickMenu(['menu-go', 'back'])
  await expect.poll(address).toBe('/')
  // Conversation commands are disabled when no conversation is open.
  expect((await items()).find(({ id }) => id === 'rename')?.enabled).toBe(false)
  await app.drive.clickMenu(['menu-edit', 'palette'])
  await page.getByRole('dialog').waitFor()
  await page.keyboard.press('Escape')
  await app.drive.clickMenu(['menu-view', 'zoom-in'])
  expect((await app.drive.windows()).map(({ zoom }) => zoom)).toEqual([0.5])
  await app.drive.clickMenu(['menu-view', 'zoom-reset'])
})

it('shows its menus in the same language as the page', async () => {
  const label = async () => (await app.drive.menu())?.find(({ id }) => id === 'menu-file')?.label
  expect(await label()).toBe('File')
  await page.goto(new URL('/settings/language', page.url()).href)
  await page.locator('bdi', { hasText: 'Deutsch' }).click()
  await expect.poll(label).toBe('Datei')
  await page.locator('bdi', { hasText: 'English' }).click()
  await expect.poll(label).toBe('File')
})

it('loads no spelling dictionary until the user chooses a language', async (test) => {
  if (app.kind !== 'stand-in') leaveOut(test, 'Electron would load the words from outside')
  if (process.platform === 'darwin') leaveOut(test, 'the system checks on its own')
  const set = async () =>
    (await app.drive.records()).flatMap(({ what, details }) => (what === 'session.setSpellCheckerLanguages' ? [details] : []))
  expect(await set()).toEqual(expect.arrayContaining([{ session: 'window', languages: [] }]))
  expect(JSON.stringify(await set())).not.toMatch(/"languages":\["/)
  await page.goto(new URL('/settings/language', page.url()).href)
  await page.getByRole('combobox', { name: 'Add a language' }).selectOption({ label: 'German' })
  await page.getByRole('button', { name: 'Download dictionary' }).click()
  await page.getByRole('button', { name: 'Remove German' }).waitFor()
  expect((await set()).at(-1)).toEqual({ session: 'window', languages: ['de'] })
  expect(await axeFindings(page)).toEqual([])
  await page.getByRole('button', { name: 'Remove German' }).press('Enter')
  // The focus moves here when the button disappears.
  await expect.poll(() => page.evaluate(() => document.activeElement?.tagName)).toBe('SELECT')
  await expect.poll(async () => (await set()).at(-1)).toEqual({ session: 'window', languages: [] })
})

it('imports a file that the app is launched with, and follows a vivim:// link only after the user agrees', async () => {
  expect(await app.secondInstance([written.path])).toBe(0)
  await expect.poll(address).toBe('/import')
  await page
    .getByText(/chatgpt-5/)
    .first()
    .waitFor()
  await page
    .getByRole('link', { name: /chatgpt-5/ })
    .first()
    .waitFor()

  await app.secondInstance(['vivim://delete/everything'])
  await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
  expect(JSON.stringify(await app.drive.dialogs())).toContain('does not support this link')
  await app.drive.answerDialog({ response: 0 })

  await app.secondInstance(['vivim://search?q=night%20train'])
  await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
  expect(JSON.stringify(await app.drive.dialogs())).toContain('night train')
  expect(await address()).toBe('/import')
  await app.drive.answerDialog({ response: 0 })
  await app.secondInstance(['vivim://settings/privacy'])
  await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
  expect(await address()).toBe('/import')
  await app.drive.answerDialog({ response: 1 })
  await expect.poll(address).toBe('/settings/privacy')
})

it('imports a chat export file that is dropped on a window', async (test) => {
  if (!app.can('dropFiles')) leaveOut(test, 'DevTools cannot be reached from inside the stand-in')
  const dropped = writeExport(app.home, 'claude', { seed: 9, conversations: 2 })
  const [window] = await app.drive.windows()
  await app.drive.dropFiles(window?.id ?? 0, { x: 400, y: 300 }, [dropped.path])
  await page
    .getByRole('link', { name: /claude-9/ })
    .first()
    .waitFor()
})

it('imports the file of a macOS open-file event, and follows the link of an open-url event after confirmation', async () => {
  const opened = writeExport(app.home, 'claude', { seed: 10, conversations: 2 })
  expect(await app.drive.tellApp('open-file', opened.path)).toBe(true)
  await page
    .getByRole('link', { name: /claude-10/ })
    .first()
    .waitFor()
  expect(await app.drive.tellApp('open-url', 'vivim://settings/storage')).toBe(true)
  await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
  expect(await address()).toBe('/import')
  await app.drive.answerDialog({ response: 1 })
  await expect.poll(address).toBe('/settings/storage')
})

it('imports the file picked in the native file dialog after the user clicks “Choose files”', async () => {
  await app.drive.clickMenu(['menu-file', 'import'])
  const other = writeExport(app.home, 'claude', { seed: 6, conversations: 2 })
  await app.drive.answerNextDialog({ canceled: false, filePaths: [other.path] })
  await page.getByRole('button', { name: 'Choose files' }).click()
  await page
    .getByRole('link', { name: /claude-6/ })
    .first()
    .waitFor()
})

it.each(['picked', 'opened by the system'])('asks to connect instead of importing when an invite file is %s', async (way) => {
  await using ada = await socialNode({ handle: 'ada' })
  await ada.call('profile.set', { name: 'Ada' })
  const { invite } = await ada.call('shares.invite', { comment: 'Hello' })
  const path = join(app.home, 'invite.html')
  await writeFile(path, (await ada.call('shares.invite-file', { link: invite.link })).html)
  if (way === 'picked') {
    await app.drive.clickMenu(['menu-file', 'import'])
    await app.drive.answerNextDialog({ canceled: false, filePaths: [path] })
    await page.getByRole('button', { name: 'Choose files' }).click()
  } else await app.secondInstance([path])
  await page.getByRole('dialog', { name: 'Connect with Ada?' }).getByRole('button', { name: 'Close dialog' }).click()
  expect(await page.getByRole('link', { name: /invite\.html/ }).count()).toBe(0)
})

it('refuses to open a file by a path that the web page supplies', async () => {
  const refused = await page.evaluate(async (path) => {
    const vivim = Reflect.get(globalThis, 'vivim') as {
      call(name: string, input: unknown): Promise<unknown>
      openFiles(files: File[]): Promise<unknown>
    }
    const named = await vivim.call('files.open', { paths: [path] }).catch(() => 'refused')
    return [named, await vivim.openFiles([new File(['made up'], path)])]
  }, written.path)
  expect(refused).toEqual(['refused', null])
})

it('shows a context menu with Paste and Select All when a text field is right-clicked', async () => {
  await page.goto(new URL('/search', page.url()).href)
  const field = page.locator('main input').first()
  await field.waitFor()
  await field.click({ button: 'right' })
  const names = async () => (await app.drive.contextMenu())?.map(({ role, id }) => role ?? id)
  await expect.poll(names).toEqual(expect.arrayContaining(['paste', 'selectall']))
  await app.drive.closeContextMenu()
})

it('saves a conversation as a PDF at the chosen location', async () => {
  await app.drive.clickMenu(['menu-go', 'library'])
  await page.locator('a[href^="/c/"]').first().click()
  await expect.poll(enabled).toEqual(expect.arrayContaining(['pdf', 'rename', 'find']))
  const file = join(app.home, 'conversation.pdf')
  await app.drive.answerNextDialog({ canceled: false, filePath: file })
  await app.drive.clickMenu(['menu-file', 'pdf'])
  await expect.poll(() => readFile(file, 'latin1').catch(() => '')).toMatch(/^%PDF-/)
  expect((await readdir(app.home)).filter((name) => name.endsWith('.part'))).toEqual([])
})

it('writes no PDF file when the page is reloaded while the save dialog is still open', async () => {
  const [stale, fresh] = [join(app.home, 'stale.pdf'), join(app.home, 'fresh.pdf')]
  await page.getByRole('button', { name: 'Cancel' }).waitFor({ state: 'detached' })
  await app.drive.clickMenu(['menu-file', 'pdf'])
  await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
  await page.reload()
  await page.locator('[data-unit]').first().waitFor()
  await app.drive.answerDialog({ canceled: false, filePath: stale })
  // One that is asked for later is written later.
  await expect.poll(enabled).toContain('pdf')
  await app.drive.answerNextDialog({ canceled: false, filePath: fresh })
  await app.drive.clickMenu(['menu-file', 'pdf'])
  await expect.poll(() => readdir(app.home)).toContain('fresh.pdf')
  expect(await readdir(app.home)).not.toContain('stale.pdf')
})

it('defers a menu command chosen while the page is loading, and runs the command once the page is ready', async () => {
  await expect.poll(enabled).toContain('find')
  // This page says of no command that it does it, as one that still loads.
  await page.goto(new URL(captureWindowPath, page.url()).href)
  await expect.poll(enabled).not.toContain('find')
  await app.drive.clickMenu(['menu-edit', 'palette'])
  await page.goto(new URL('/', page.url()).href)
  await page.getByRole('dialog').waitFor()
  await page.keyboard.press('Escape')
})

it('shows a system notification, without the file name, when an import finishes while the window is minimized', async () => {
  const other = writeExport(app.home, 'grok', { seed: 8, conversations: 2 })
  const bytes = [...(await readFile(other.path))]
  const [window] = await app.drive.windows()
  await app.drive.minimizeWindow(window?.id ?? 0)
  await page.evaluate(
    (body) =>
      fetch('/api/v1/imports?name=grok-8.zip', {
        method: 'POST',
        body: new Uint8Array(body),
        headers: { 'content-type': 'application/zip' },
      }).then(({ status }) => status),
    bytes,
  )
  await expect.poll(async () => (await app.drive.notifications()).length).toBe(1)
  const output = JSON.stringify(await app.drive.notifications())
  expect(output).toContain('Imports completed')
  expect(output).not.toContain('grok-8')
  await app.drive.clickNotification(0)
  await expect.poll(address).toMatch(/^\/import\//)
})

it('applies a language or theme change made in one window to a second window, without undoing earlier changes', async () => {
  const root = (of: Page, attribute: string) => of.locator('html').getAttribute(attribute)
  await using several = await launchApp({ languages: ['en-GB'], prepare: markOnboarded })
  const one = await several.firstWindow()
  await shown(one)
  await several.drive.clickMenu(['menu-file', 'new-window'])
  await expect.poll(async () => (await several.windows()).length).toBe(2)
  const two = (await several.windows())[1]
  if (!two) throw new Error('a window is missing')
  await shown(two)
  await pushRoute(one, '/settings/language')
  await one.locator('bdi', { hasText: 'Deutsch' }).click()
  await expect.poll(() => root(two, 'lang')).toBe('de')
  await pushRoute(two, '/settings/appearance', 'Hilfe')
  await two.getByRole('radio', { name: 'Dunkel' }).check()
  await expect.poll(() => root(one, 'data-theme')).toBe('dark')
  expect(await root(one, 'lang')).toBe('de')
  expect((await several.drive.menu())?.find(({ id }) => id === 'menu-file')?.label).toBe('Datei')
})

it('reopens each window with its previous screen, position and size after the app restarts', async () => {
  await page.goto(new URL('/notes', page.url()).href)
  await app.drive.clickMenu(['menu-file', 'new-window'])
  await expect.poll(async () => (await app.windows()).length).toBe(2)
  const second = (await app.windows())[1]
  if (!second) throw new Error('a window is missing')
  await shown(second)
  const [one, two] = await app.drive.windows()
  expect(two?.bounds.x).not.toBe(one?.bounds.x)
  await second.goto(new URL('/settings/backup', second.url()).href)
  await app.drive.placeWindow(two?.id ?? 0, { x: 60, y: 50, width: 700, height: 500 })
  expect(await app.quit()).toBe(0)
  const kept = JSON.parse(await readFile(join(app.userData, 'windows.json'), 'utf8'))
  expect(kept.windows).toMatchObject([{ path: '/notes' }, { path: '/settings/backup', x: 60, y: 50, width: 700, height: 500 }])

  await using again = await launchApp({ folder: app.folder })
  await expect.poll(async () => (await again.windows()).length).toBe(2)
  expect((await again.drive.windows()).map(({ url }) => new URL(url).pathname).sort()).toEqual(['/notes', '/settings/backup'])
  expect((await again.drive.windows()).find(({ url }) => url.endsWith('/backup'))?.bounds).toMatchObject({
    x: 60,
    y: 50,
    width: 700,
    height: 500,
  })
})

it('reopens all windows of the last session when the user hovers over and clicks the tray icon after a hidden start', async () => {
  const paths = ['/notes', '/settings/backup', '/']
  await using hidden = await launchApp({
    args: ['--hidden'],
    async prepare(place) {
      await markOnboarded(place)
      const windows = paths.map((path) => ({ width: 700, height: 500, mode: 'normal', path }))
      await writeFile(join(place.userData, 'windows.json'), JSON.stringify({ zoom: 0, windows }))
    },
  })
  await expect.poll(() => hidden.drive.trays()).toHaveLength(1)
  await hidden.drive.clickTray(0, 'mouse-enter')
  await hidden.drive.clickTray(0, 'click')
  await expect.poll(async () => (await hidden.drive.windows()).filter(({ visible }) => visible).length).toBe(paths.length)
  expect(await hidden.quit()).toBe(0)
  const { windows } = JSON.parse(await readFile(join(hidden.userData, 'windows.json'), 'utf8'))
  expect(windows.map(({ path }: { path: string }) => path).sort()).toEqual([...paths].sort())
})

it('saves every open window for the next start, even when quitting made the user discard a window’s unsaved draft', async () => {
  await using quitting = await launchApp({ languages: ['en-GB'], prepare: markOnboarded })
  const first = await quitting.firstWindow()
  await shown(first)
  await first.goto(new URL('/capture', first.url()).href)
  await first.getByRole('textbox', { name: 'Write or paste something' }).fill('half a thought')
  await quitting.drive.clickMenu(['menu-file', 'new-window'])
  await expect.poll(async () => (await quitting.windows()).length).toBe(2)
  for (const one of await quitting.windows()) await shown(one)
  // Chooses to leave.
  await quitting.drive.answerNextDialog(1)
  expect(await quitting.quit()).toBe(0)
  const { windows } = JSON.parse(await readFile(join(quitting.userData, 'windows.json'), 'utf8'))
  expect(windows).toMatchObject([{ path: '/capture' }, { path: '/' }])
})
