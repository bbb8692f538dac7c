/** An update of the extension's folder while Chromium is closed. */
import { once } from 'node:events'
import { readFile, rename, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { chromium } from 'playwright-core'
import { expect, it } from 'vitest'
import { createExtensionFolder } from '../../node-core/library/capture/extension-folder.ts'
import { testFolder } from '../kit/cleanup.ts'
import { findProgram } from '../kit/programs.ts'
import { requiresPrograms } from '../kit/requires.ts'

const readJson = async (path: string) => JSON.parse(await readFile(path, 'utf8'))
const root = join(import.meta.dirname, '../..')

it('runs the new background script after a restart, although the old one never reloads', {
  timeout: 120_000,
}, async (context) => {
  requiresPrograms(context, 'chromium')
  const home = testFolder()
  const { version } = await readJson(join(root, 'package.json'))
  const extension = createExtensionFolder({ home, page: join(root, 'out/renderer'), version })
  const folder = await extension.write()
  // Release 0.9.0 had this name for its script.
  const manifest = await readJson(join(folder, 'manifest.json'))
  await rename(join(folder, manifest.background.service_worker), join(folder, 'background.js'))
  await writeFile(join(folder, 'background.js'), `chrome.runtime.onMessage.addListener((_, __, reply) => reply('old'))`)
  const background = { service_worker: 'background.js' }
  await writeFile(join(folder, 'manifest.json'), JSON.stringify({ ...manifest, version: '0.9.0', background }))

  await using proxy = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  const launch = (...args: string[]) =>
    chromium.launchPersistentContext(join(home, 'profile'), {
      executablePath: findProgram('chromium') ?? 'chromium',
      env: { PATH: process.env['PATH'] ?? '', HOME: home },
      ignoreDefaultArgs: ['--disable-extensions'],
      args: [`--proxy-server=127.0.0.1:${proxy.address().port}`, '--disable-gpu', ...args],
    })
  const first = await launch(`--load-extension=${folder}`)
  const id = new URL((first.serviceWorkers()[0] ?? (await first.waitForEvent('serviceworker'))).url()).host
  await first.close()
  // “Load unpacked” needs a file chooser, so this changes the profile as it would. 4 is Chromium's number for that location.
  const preferences = await readJson(join(home, 'profile/Default/Preferences'))
  preferences.extensions.settings[id].location = 4
  preferences.extensions.ui = { developer_mode: true }
  await writeFile(join(home, 'profile/Default/Preferences'), JSON.stringify(preferences))

  async function answersAfterStart(expected: string): Promise<void> {
    await using browser = await launch()
    const page = await browser.newPage()
    await page.goto(`chrome-extension://${id}/options.html`)
    const ask = () => page.evaluate(`chrome.runtime.sendMessage({ watcher: 'save' }).catch(String)`)
    await expect.poll(ask, { timeout: 15_000 }).toBe(expected)
  }
  await answersAfterStart('old')
  await extension.update()
  await answersAfterStart('off')
})
