/** `npm start` on Linux, with the real packaging and the stand-in for Electron. The tests run in order and build on each other. */
import { spawnSync } from 'node:child_process'
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { installedApp } from '../../resources/scripts/app-found.mjs'
import { pagesAt } from '../electron/pages.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { userWithCheckout } from '../kit/desktop/checkout.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { leaveOut, requires } from '../kit/requires.ts'

const folder = fileFolder()
const slow = { timeout: 300_000 }
let user: Awaited<ReturnType<typeof userWithCheckout>>
const inHome = (path: string): string => join(user.home, path)
const APP = '.local/lib/vivim-desktop/vivim-desktop'
const LAUNCHER = '.local/share/applications/app.vivim.node.desktop'
const LOGIN = '.config/autostart/vivim.desktop'
const OTHER_DEFAULTS = '[Default Applications]\ntext/html=firefox.desktop\n'
const library = ['--port', '0', '--data', 'my library', '--passphrase-file', 'passphrase']

beforeEach(async (context) => {
  if (process.env['VIVIM_DESKTOP'] || process.platform !== 'linux') leaveOut(context, 'the stand-in is installed on Linux')
  if (spawnSync('unshare', ['-Ur', 'true']).status !== 0) leaveOut(context, 'this system blocks user namespaces')
  for (const requirement of ['chromium', 'terminal', 'launchers'] as const) await requires(context, requirement)
  user ??= await userWithCheckout(folder)
}, slow.timeout)
afterAll(() => user?.quit())

const opens = (state: object) => expect.poll(user.apps, longPoll).toMatchObject([{ executable: inHome(APP), ...state }])
const withWindow = { windows: [{ visible: true }] }
const build = () => installedApp(user.environment)?.build
const changeCheckout = () => appendFileSync(join(user.checkout, 'resources/package/installer.nsh'), '\n')

/** Calls the API from the running app's window, which works only if the app has the library's key. */
async function fromWindow(path: string, body?: object): Promise<string> {
  const [app] = user.apps()
  const pages = pagesAt({ endpoint: async () => app?.endpoint ?? '', output: () => '' })
  const page = await pages.pageOf(app?.windows[0]?.target ?? '')
  await page.locator('h1').first().waitFor()
  const request = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  const answer = await page.evaluate(async (given) => (await fetch(given.path, given.request)).text(), { path, request })
  await pages.detach()
  return answer
}

it('opens the app from the checkout, with the reason, if installing fails', slow, async () => {
  writeFileSync(inHome('passphrase'), 'correct horse battery staple\n', { mode: 0o600 })
  writeFileSync(inHome('.local'), 'in the way')
  const started = user.start(user.npm('start', '--', '--install', ...library))
  await expect.poll(user.apps, longPoll).toMatchObject([{ executable: expect.stringContaining(user.checkout), ...withWindow }])
  expect(started.said()).toMatch(/could not be installed, so it runs from the checkout.*ENOTDIR/)
  expect(await fromWindow('/api/v1/snippets', { text: 'Walnuts ripen in October.' })).toContain('"id"')
  await user.quit()
  await started.ended
  rmSync(inHome('.local'))
})

it('installs the app when the offer is accepted, and leaves it running after the terminal has closed', slow, async () => {
  mkdirSync(inHome('.config/vivim-node'), { recursive: true })
  writeFileSync(inHome('.config/vivim-node/computer.json'), '{"stayAwake":true}')
  writeFileSync(inHome('.config/mimeapps.list'), OTHER_DEFAULTS)
  const line = user.asUser(user.npm('start', '--', ...library))
  const { code, screen } = await atTerminal(line, { ...user.environment }, [['Install VIVIM?', '']], user.home)
  expect([code, screen]).toEqual([0, expect.stringMatching(/is installed.*You can close this terminal/s)])
  expect(screen).not.toContain('could not')
  await opens(withWindow)
  expect(readFileSync(inHome('.config/VIVIM/computer.json'), 'utf8')).toContain('"stayAwake":true')
  expect(existsSync(/^Icon=(.*)$/m.exec(readFileSync(inHome(LAUNCHER), 'utf8'))?.[1] ?? '')).toBe(true)
})

it('neither packs nor restarts the app while the checkout is unchanged', slow, async () => {
  const [before] = user.apps()
  expect(await user.start(user.npm('start')).ended).toEqual({
    code: 0,
    said: 'Opening VIVIM …\nVIVIM is open. You can close this terminal.\n',
  })
  await opens({ pid: before?.pid })
})

it('keeps the earlier copy when a refresh is killed', slow, async () => {
  const before = build()
  changeCheckout()
  const refresh = user.start(user.npm('start'))
  await expect.poll(refresh.said, { ...longPoll, interval: 10 }).toContain('it now quits')
  refresh.kill()
  await refresh.ended
  await user.quit()
  expect(build()).toBe(before)
  user.start(['gio', 'launch', inHome(LAUNCHER)])
  await opens(withWindow)
})

it('opens the earlier copy, with the reason, if the new one does not run', slow, async () => {
  const [before, electron] = [build(), join(user.checkout, 'node_modules/electron/dist/electron')]
  const script = readFileSync(electron, 'utf8')
  writeFileSync(electron, script.replace(/^exec .*/m, 'echo "error while loading shared libraries" >&2; exit 127'))
  const { said } = await user.start(user.npm('start')).ended
  writeFileSync(electron, script)
  expect(said).toMatch(/could not be refreshed, so the earlier one opens.*loading shared libraries/s)
  expect(build()).toBe(before)
  await opens(withWindow)
})

it('replaces the running app after the checkout has changed', slow, async () => {
  const [before, [running]] = [build(), user.apps()]
  expect(await user.start(user.npm('start')).ended).toMatchObject({ code: 0, said: expect.stringContaining('is installed') })
  await opens({ ...withWindow, pid: expect.toSatisfy((pid) => pid !== running?.pid) })
  expect(build()).not.toBe(before)
  expect(readdirSync(inHome('.local/lib'))).toEqual(['vivim-desktop'])
})

it('names the cause and serves the same library to the browser if the installed app shows no window', slow, async () => {
  await user.quit()
  const script = readFileSync(inHome(APP), 'utf8')
  const failure = 'case "$*" in *--report-to=*) echo "FATAL: no usable GPU" >&2; exit 133;; esac'
  writeFileSync(inHome(APP), script.replace(/^exec /m, `${failure}\nexec `))
  // An opener that does nothing stands in for the browser.
  mkdirSync(inHome('bin'))
  writeFileSync(inHome('bin/xdg-open'), '#!/bin/sh\n', { mode: 0o755 })
  const started = user.start(['env', `PATH=${inHome('bin')}:${user.environment.PATH}`, ...user.npm('start')])
  await expect
    .poll(started.said, longPoll)
    .toMatch(/opens in your browser\. It ended with code 133\.\nFATAL: no usable GPU.*http:/s)
  expect(started.said()).not.toContain('VIVIM is open.')
  expect(existsSync(inHome('my library/running'))).toBe(true)
  started.kill('SIGTERM')
  await started.ended
  writeFileSync(inHome(APP), script)
})

it('never replaces a newer app', slow, async () => {
  await user.quit()
  const before = build()
  changeCheckout()
  // `npm start` would first build again, because the version has changed.
  const offer = join(user.checkout, 'resources/scripts/app-offer.mjs')
  const manifest = join(user.checkout, 'package.json')
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace(/"version": "[^"]+"/, '"version": "0.1.0"'))
  const { said } = await user.start(['node', '-e', `import(${JSON.stringify(offer)}).then((one) => one.openInstalled([], true))`])
    .ended
  expect(said).toContain('newer than this checkout’s 0.1.0')
  expect(build()).toBe(before)
  await opens(withWindow)
})

it('opens the same library from the launcher after the checkout is deleted', slow, async () => {
  await user.quit()
  rmSync(user.checkout, { recursive: true })
  user.start(['gio', 'launch', inHome(LAUNCHER)])
  await opens(withWindow)
  expect(await fromWindow('/api/v1/conversations')).toContain('Walnuts')
  await user.quit()
})

it('starts the node without a window from the login entry', slow, async () => {
  const running = inHome('my library/running')
  expect(existsSync(running)).toBe(false)
  user.start(['gio', 'launch', inHome(LOGIN)])
  await expect.poll(() => existsSync(running), longPoll).toBe(true)
  await opens({ windows: expect.not.arrayContaining([expect.objectContaining({ visible: true })]) })
  await user.quit()
})

it.for([['xdg-open'], ['gio', 'open']])('opens the app for an invite link that is given to %s', slow, async (opener) => {
  await user.quit()
  user.start([...opener, 'vivim://invite/abcd'])
  await opens({ ...withWindow, dialogs: [{ options: { detail: expect.stringMatching(/invit/i) } }] })
})

it('removes everything but the data with one command, also while the app runs', slow, async () => {
  const removed = await user.start([inHome(APP), '--uninstall']).ended
  expect(removed).toMatchObject({ code: 0, said: expect.stringContaining('VIVIM is removed') })
  expect(user.apps()).toEqual([])
  expect([dirname(APP), LAUNCHER, LOGIN].filter((path) => existsSync(inHome(path)))).toEqual([])
  expect(readFileSync(inHome('.config/mimeapps.list'), 'utf8')).toBe(OTHER_DEFAULTS)
  expect(existsSync(inHome('my library/store.db'))).toBe(true)
})

it('passes the workflow’s trial, from `npm start` to a first share', slow, async () => {
  user = await userWithCheckout(join(folder, 'second'))
  const trial = join(import.meta.dirname, '../package/first-start.child.ts')
  const pictures = process.env['VIVIM_TEST_PICTURES'] ?? inHome('pictures')
  expect(await user.start(['node', trial, user.checkout, pictures]).ended).toMatchObject({ code: 0, said: expect.any(String) })
  expect(readdirSync(pictures)).toContain('4-link.png')
})
