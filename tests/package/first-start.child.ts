/**
 * A new user's first minutes: `npm start` installs the app, a pasted chat is shared by link, and the app is removed again. It changes
 * the home folder, so it is for CI runners. Usage: node first-start.child.ts CHECKOUT FOLDER_FOR_SCREENSHOTS
 */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { chromium, type Page } from 'playwright-core'
import { installPlace } from '../../main/install/place.ts'
import { changeSettings } from '../../node-core/config/change-settings.ts'
import { dataDirectoryOf } from '../../node-core/config/folders.ts'
import { linkHost } from '../kit/social/link-host.ts'

const [checkout = '.', pictures = 'screenshots'] = process.argv.slice(2)
const { folder } = installPlace(process.env, process.platform)
const data = dataDirectoryOf(undefined, process.env)
assert(!existsSync(data) && !existsSync(folder), 'This trial needs a user who has never run VIVIM.')

/** An app that falls back to the checkout keeps `npm start` running, which the time limit turns into a failure. */
async function npm(...args: string[]): Promise<void> {
  // With CI set, `npm start` opens no window.
  const options = { cwd: checkout, env: { ...process.env, CI: '' }, timeout: 20 * 60_000 }
  const [code] = await once(spawn(['npm', ...args].join(' '), { ...options, shell: true, stdio: 'inherit' }), 'exit')
  assert.equal(code, 0)
}

async function until<T>(what: string, look: () => Promise<T | undefined> | T | undefined): Promise<T> {
  for (let tries = 0; tries < 240; tries++, await wait(500)) {
    const found = await look()
    if (found) return found
  }
  throw new Error(`Waited in vain for ${what}.`)
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

async function share(page: Page, host: string): Promise<void> {
  const shoot = (name: string) => page.screenshot({ path: join(pictures, `${name}.png`) })
  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
  const dialog = page.getByRole('dialog')
  try {
    await page.getByRole('textbox').first().fill('Ada')
    await shoot('1-welcome')
    await press('Continue')
    await page.locator('textarea').first().fill('You said:\nHow long does dough rest?\nChatGPT said:\nRest it overnight.')
    await shoot('2-paste')
    await press('Add to library')
    await dialog.getByRole('checkbox', { name: 'Anyone with the link' }).check()
    await press('Find a link host')
    await dialog.getByText('which a stranger runs').waitFor()
    await shoot('3-share')
    await press(`Use ${new URL(host).host} and copy link`)
    await dialog.getByRole('button', { name: 'Done' }).waitFor()
    await shoot('4-link')
  } catch (error) {
    await shoot('failure')
    throw error
  }
}

mkdirSync(pictures, { recursive: true })
mkdirSync(data, { recursive: true, mode: 0o700 })
await using host = await linkHost()
host.settings.directory = [host.url]
const linkDirectory = `${host.url}directory`
await changeSettings(data, { allowLoopbackPeers: true, linkDirectory })
// A variable of the calling test would override that setting.
process.env['VIVIM_LINK_DIRECTORY'] = linkDirectory
// Linux runners have no keychain.
const passphrase = join(mkdtempSync(join(tmpdir(), 'vivim-')), 'passphrase')
writeFileSync(passphrase, 'correct horse battery staple\n', { mode: 0o600 })
const key = process.platform === 'linux' ? [`--passphrase-file=${passphrase}`] : []
const port = await freePort()

await npm('start', '--', '--install', '--port=0', `--remote-debugging-port=${port}`, ...key)
assert(existsSync(folder), 'The app was not installed.')
try {
  const browser = await until('the app', () =>
    chromium.connectOverCDP(`http://127.0.0.1:${port}`, { noDefaults: true }).catch(() => undefined),
  )
  const page = await until('its window', () =>
    browser
      .contexts()
      .flatMap((one) => one.pages())
      .find((one) => one.url().includes('vivim')),
  )
  page.setDefaultTimeout(60_000)
  await share(page, host.url)
  assert(
    host.requests.some(({ operation }) => operation === 'create'),
    'The share did not reach the link host.',
  )
  await browser.close()
} finally {
  await npm('run', 'uninstall-app')
}
await until('the app’s removal', () => !existsSync(folder))
assert(existsSync(join(data, 'store.db')), 'The library was removed too.')
