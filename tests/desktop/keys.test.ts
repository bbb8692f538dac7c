/** Keys and locks of the desktop app: with a keychain, without one, locked, emptied, and both locks. */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { decodeBundle } from '../../node-core/account/identity/bundle.ts'
import { openOsKeychain } from '../../node-core/adapters/keychain-os/keychain.ts'
import type { ShownItem } from '../electron/controls.ts'
import { launchApp } from '../electron/launch-app.ts'
import type { LaunchedApp } from '../electron/launched.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { findLeaks } from '../kit/desktop/leaks.ts'
import { SessionBus } from '../kit/desktop/secret-service.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'

const heading = (page: Page, name: string) => page.getByRole('heading', { level: 1, name })
const library = (page: Page) => page.getByRole('navigation').first()
/** The screens stand before the node does: it has answered as well. */
const inLibrary = async (page: Page): Promise<void> => {
  await library(page).waitFor()
  expect(await page.evaluate(async () => (await fetch('/api/v1/status')).status)).toBe(200)
}
const type = async (page: Page, label: string, text: string, button: string) => {
  await page.getByLabel(label, { exact: true }).fill(text)
  await page.getByRole('button', { name: button }).click()
}
/** The page reloads during the call. */
const lock = (page: Page, name: string) =>
  page.evaluate((name) => void Reflect.get(globalThis, 'vivim').call(name), name).catch(() => undefined)

describe('the desktop app without a system keychain', () => {
  const passphrase = 'planted-passphrase-of-the-person'
  let phrase = ''
  let app: LaunchedApp
  let page: Page
  beforeAll(async () => {
    if (process.platform !== 'linux') return
    app = await launchApp({ passphrase: null, storage: 'basic_text' })
    page = await app.firstWindow()
  })
  afterAll(() => app?.[Symbol.asyncDispose]())
  /** The commands that the menu offers. */
  const offered = async (): Promise<string[]> => {
    const all = (items: readonly ShownItem[]): ShownItem[] => items.flatMap((item) => [item, ...all(item.items ?? [])])
    return all((await app.drive.menu()) ?? []).flatMap(({ id, enabled, items }) => (enabled && !items ? [id] : []))
  }

  it('asks how to protect the keys before creating any, and opens the library once a valid passphrase is confirmed', async (test) => {
    await requires(test, 'no-keychain')
    await requires(test, 'desktop')
    await heading(page, 'Choose how to protect your keys').waitFor()
    await page.getByText('no secure keychain').waitFor()
    expect(await axeFindings(page)).toEqual([])
    expect(await readdir(app.data).catch(() => [])).not.toEqual(expect.arrayContaining(['store.db', 'keychain.json']))
    await page.getByLabel('New passphrase').fill('short')
    await page.getByText('at least 8 characters').waitFor()
    await page.getByLabel('New passphrase').fill(passphrase)
    await page.getByLabel('Confirm passphrase').fill(`${passphrase}x`)
    expect(await page.getByRole('button', { name: 'Use this passphrase' }).isDisabled()).toBe(true)
    await type(page, 'Confirm passphrase', passphrase, 'Use this passphrase')
    await inLibrary(page)
    expect(await readdir(app.data)).toEqual(expect.arrayContaining(['store.db', 'keychain.json']))
  })

  it('shows the recovery phrase in a native dialog, not in the web page, and only after the correct passphrase is entered', async (test) => {
    await requires(test, 'no-keychain')
    await requires(test, 'desktop')
    const ask = (input: object) =>
      page.evaluate((input) => Reflect.get(globalThis, 'vivim').call('phrase.show', input), input) as Promise<object>
    const library = page.url()
    await page.goto(new URL('/settings/keys', library).href)
    await page.getByRole('button', { name: 'Show recovery phrase' }).click()
    await type(page, 'Passphrase', 'not the one', 'Show recovery phrase')
    await page.getByRole('alert').waitFor()
    expect(await app.drive.dialogs()).toEqual([])
    expect(await axeFindings(page)).toEqual([])
    await type(page, 'Passphrase', passphrase, 'Show recovery phrase')
    await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
    const options = (await app.drive.dialogs())[0]?.options
    expect(options).toMatchObject({
      message: 'Your recovery phrase',
      buttons: ['Close', 'Save recovery sheet…', 'Save and open for printing…'],
    })
    const numbered = [...String(Object(options).detail).matchAll(/(\d+)\. ([a-z]+)/g)]
    expect(numbered.map(([, number]) => Number(number))).toEqual(Array.from({ length: 24 }, (_, index) => index + 1))
    phrase = numbered.map(([, , word]) => word).join(' ')
    expect(await page.evaluate(() => document.body.textContent)).not.toContain(phrase.split(' ').slice(0, 2).join('   '))

    // Nobody may be there any more: the words go with the library.
    await app.drive.clickMenu(['menu-file', 'lock'])
    await heading(page, 'VIVIM is locked').waitFor()
    await expect.poll(() => app.drive.dialogs()).toEqual([])
    expect(await ask({ passphrase })).toMatchObject({ error: { code: 'conflict' } })
    expect(await app.drive.dialogs()).toEqual([])
    await type(page, 'Passphrase', passphrase, 'Unlock')

    await page.getByRole('button', { name: 'I have written it down' }).click()
    const words = page.getByRole('textbox', { name: 'Your recovery phrase' })
    const confirm = page.getByRole('button', { name: 'Confirm recovery phrase' })
    await words.fill(phrase.split(' ').slice(1).join(' '))
    expect(await confirm.isDisabled()).toBe(true)
    await words.fill(phrase.replace(/^\w+/, 'vivim'))
    await confirm.click()
    await page.getByText('Word 1 is not in the list of words.').waitFor()
    expect(await axeFindings(page)).toEqual([])
    await words.fill(phrase)
    await confirm.click()
    await page.getByRole('region', { name: 'Keys', exact: true }).getByText('You have confirmed your recovery phrase.').waitFor()
    expect(await ask({ passphrase })).toMatchObject({ error: { code: 'phrase-confirmed' } })
    expect(await app.drive.dialogs()).toEqual([])
    await page.goto(library)
    await inLibrary(page)
  })

  it('answers the page’s API requests with 423 Locked after the user locks the app, while the node keeps running', async (test) => {
    await requires(test, 'no-keychain')
    await requires(test, 'desktop')
    const node = await app.nodePid()
    await page.evaluate(() => Reflect.set(globalThis, 'planted', 'kept by the page'))
    await app.drive.clickMenu(['menu-file', 'lock'])
    // The old page says so as well, until the new one has come in its place.
    await page.waitForFunction(() => !Reflect.has(globalThis, 'planted'))
    await heading(page, 'VIVIM is locked').waitFor()
    expect(await library(page).count()).toBe(0)
    const asked = await page.evaluate(async () => (await fetch('/api/v1/status')).json())
    expect(asked).toMatchObject({ code: 'locked', status: 423 })
    expect(await app.nodePid()).toBe(node)
    // Nothing is offered that would happen only once they are open.
    expect(await offered()).not.toEqual(expect.arrayContaining([expect.stringMatching(/^(palette|import|updates|settings-.+)$/)]))
    expect(await offered()).toContain('lock-everything')

    await type(page, 'Passphrase', 'not the one', 'Unlock')
    await page.getByRole('alert').waitFor()
    expect(await page.evaluate(async () => (await fetch('/api/v1/status')).status)).toBe(423)
    await type(page, 'Passphrase', passphrase, 'Unlock')
    await inLibrary(page)
    expect(await app.nodePid()).toBe(node)
    expect(await page.evaluate(async () => (await fetch('/api/v1/status')).status)).toBe(200)
    await expect.poll(offered).toEqual(expect.arrayContaining(['palette', 'import', 'updates']))
  })

  it('stops the node when the user chooses “Lock everything”, and requires the passphrase to restart the node', async (test) => {
    await requires(test, 'no-keychain')
    await requires(test, 'desktop')
    await page.goto(new URL('/capture', page.url()).href)
    const field = page.getByRole('textbox', { name: 'Write or paste something' })
    await field.fill('half a thought')
    await lock(page, 'locks.everything')
    await heading(page, 'Everything is locked').waitFor()
    await expect.poll(() => app.nodePid()).toBeUndefined()
    expect(await readdir(app.data)).not.toContain('running')
    expect(await readdir(app.data)).toContain('locked')
    await page.getByRole('button', { name: 'Restart VIVIM' }).click()
    await heading(page, 'Your passphrase').waitFor()
    await type(page, 'Passphrase', 'not the one', 'Open your library')
    await page.getByRole('alert').waitFor()
    // The draft is shown only after the passphrase is entered.
    const drafts = await page.evaluate(() => Reflect.get(globalThis, 'vivim').call('drafts.load'))
    expect(drafts).toMatchObject({ error: { code: 'locked' } })
    await type(page, 'Passphrase', passphrase, 'Open your library')
    await inLibrary(page)
    await expect.poll(() => field.inputValue()).toBe('half a thought')
    await field.fill('')
  })

  it('restarts a killed node without asking for the passphrase again, and never writes the passphrase to disk', async (test) => {
    await requires(test, 'no-keychain')
    await requires(test, 'desktop')
    const before = await app.nodePid()
    await app.kill('node')
    await expect.poll(async () => [undefined, before].includes(await app.nodePid())).toBe(false)
    await expect.poll(() => page.evaluate(async () => (await fetch('/api/v1/status')).status)).toBe(200)
    expect(
      await findLeaks(
        app,
        [passphrase, ...(phrase ? [phrase] : [])].map((one) => Buffer.from(one)),
      ),
    ).toEqual([])
  })

  it('opens the library with the recovery phrase when the key file is damaged, and keeps the damaged file renamed', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    await requires(test, 'no-keychain')
    await requires(test, 'desktop')
    await app.quit()
    await writeFile(join(app.data, 'keychain.json'), '{')
    await using again = await launchApp({ passphrase: null, storage: 'basic_text', folder: app.folder })
    const fresh = await again.firstWindow()
    await type(fresh, 'Passphrase', passphrase, 'Open your library')
    await fresh.getByText('The node’s key file is damaged').waitFor({ timeout: 15_000 })
    await fresh.getByRole('button', { name: 'with your recovery phrase' }).click()
    expect(await axeFindings(fresh)).toEqual([])
    await fresh.getByLabel('Your recovery phrase').fill(phrase)
    await fresh.getByLabel('New passphrase').fill('another that is long enough')
    await type(fresh, 'Confirm passphrase', 'another that is long enough', 'Restore keys')
    await inLibrary(fresh)
    expect(await readdir(app.data)).toContain('keychain.json.before-recovery')
  })
})

describe('the desktop app with a system keychain', () => {
  let bus: SessionBus
  let app: LaunchedApp
  const launch = async (on: SessionBus, folder?: string): Promise<Page> => {
    app = await launchApp({
      passphrase: null,
      storage: 'gnome_libsecret',
      environment: { DBUS_SESSION_BUS_ADDRESS: on.address },
      ...(folder && { folder }),
    })
    return await app.firstWindow()
  }
  afterAll(async () => {
    await app?.[Symbol.asyncDispose]()
    await bus?.stop()
  })

  it('stores the account’s keys in the system keychain, and leaves no copy of the keys in the app’s files', async (test) => {
    await requires(test, 'desktop')
    await requires(test, 'secret-service')
    bus = await SessionBus.start()
    await bus.startKeyring()
    let page = await launch(bus)
    await inLibrary(page)
    const first = app
    const folder = app.folder
    await using _ = { [Symbol.asyncDispose]: async () => await first[Symbol.asyncDispose]() }
    const names: string[] =
      Object.values<string[]>(JSON.parse(readFileSync(join(app.userData, 'keychain-names.json'), 'utf8')))[0] ?? []
    const device = names.find((name) => name.startsWith('device:')) ?? ''
    process.env['DBUS_SESSION_BUS_ADDRESS'] = bus.address
    const keyring = await openOsKeychain({ random: randomBytes })
    const stored = await keyring.get(device)
    if (!stored) throw new Error('the keyring has no keys')
    const { phrase = '', kek, root = kek, device: seed, encryption } = decodeBundle(stored)
    expect(await findLeaks(app, [kek, root, seed, encryption, Buffer.from(phrase)])).toEqual([])
    expect(readFileSync(join(app.data, 'keychain.txt'), 'utf8')).toBe('os\n')

    // The system locks its screen: the windows' session ends, and returns automatically.
    await app.drive.power('lock-screen')
    await heading(page, 'VIVIM is locked').waitFor()
    await app.drive.power('unlock-screen')
    await inLibrary(page)

    // CI tests the rest without a window, in `tests/e2e/desktop-node.test.ts` and `node-core/bin/secrets/move.test.ts`.
    if (!soak) return

    // Both ways between the keyring and a passphrase.
    const settings = async () => {
      await page.goto(new URL('/settings/keys', page.url()).href)
      await heading(page, 'Backup and keys').waitFor()
    }
    const button = (name: string) => page.getByRole('button', { name, exact: true })
    await settings()
    await button('Protect keys with a passphrase').click()
    await page.getByLabel('New passphrase').fill('long enough for it')
    await type(page, 'Confirm passphrase', 'long enough for it', 'Protect keys with a passphrase')
    await page.getByText('encrypted with the passphrase you enter').waitFor()
    expect(await axeFindings(page)).toEqual([])
    expect(await keyring.get(device)).toBeUndefined()
    await app.quit()
    page = await launch(bus, folder)
    await heading(page, 'Your passphrase').waitFor()
    await type(page, 'Passphrase', 'long enough for it', 'Open your library')
    await inLibrary(page)
    await settings()
    await button('Move keys to the keychain').click()
    await type(page, 'Current passphrase', 'not the one', 'Move keys to the keychain')
    await page.getByRole('alert').waitFor()
    await type(page, 'Current passphrase', 'long enough for it', 'Move keys to the keychain')
    await page.getByText('Secret Service, which unlocks').waitFor()
    expect(Buffer.from((await keyring.get(device)) ?? []).equals(Buffer.from(stored))).toBe(true)
    expect(await readdir(app.data)).not.toContain('keychain.json')

    // Locked: explained, and opened once it is unlocked.
    await app.quit()
    bus.lockKeyring()
    page = await launch(bus, folder)
    await heading(page, 'Cannot access your keys').waitFor()
    await page.getByText('The keychain is locked').waitFor()
    await page.getByRole('button', { name: 'Keychain lost?' }).click()
    expect(await axeFindings(page)).toEqual([])
    await bus.stopKeyring()
    await bus.startKeyring()
    await page.getByRole('button', { name: 'Try again' }).click()
    await inLibrary(page)
    await app.quit()

    // Another keyring that has none of them: no new key is made, and the words bring everything back.
    const other = await SessionBus.start()
    try {
      await other.startKeyring()
      page = await launch(other, folder)
      await heading(page, 'Your keys are not in this keychain').waitFor()
      await page.getByRole('button', { name: 'with your recovery phrase' }).click()
      await type(page, 'Your recovery phrase', Array.from({ length: 24 }, () => 'abandon').join(' '), 'Restore keys')
      await heading(page, 'That recovery phrase did not work').waitFor()
      await type(page, 'Your recovery phrase', phrase, 'Restore keys')
      await inLibrary(page)
      await app.quit()
    } finally {
      await other.stop()
    }
  })
})
