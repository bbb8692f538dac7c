/** Getting everything back from another machine, by the app alone. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { open, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as after } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { systemClock } from '../../node-core/adapters/clock.ts'
import { openFileKeychain } from '../../node-core/adapters/keychain-file/keychain.ts'
import { stageRestore } from '../../node-core/app/restore/restore-in-place.ts'
import { passphraseBytes } from '../../node-core/crypto/passphrase.ts'
import { newPhrase } from '../../node-core/crypto/phrase.ts'
import { launchApp } from '../electron/launch-app.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { seededRandom } from '../kit/clock.ts'
import { findLeaks } from '../kit/desktop/leaks.ts'
import { SessionBus } from '../kit/desktop/secret-service.ts'
import { writeExport } from '../kit/exports/written-exports.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { leaveOut, requires, setUpWith } from '../kit/requires.ts'
import { testSeed as seed, soak } from '../kit/soak.ts'

const words = newPhrase(randomBytes)
const conversations = 6
/** The machine that was lost, and what is left of it. */
let lost: Machine
let backup: string
let account: { did: string; device: string }
setUpWith('desktop', async (cleanup) => {
  lost = cleanup.use(await newMachine())
  const paper = join(lost.folder, 'words')
  await writeFile(paper, words)
  await lost.done(['account', 'recover', '--phrase-file', paper])
  const { code } = await lost.vivim(['import', writeExport(lost.folder, 'openwebui', { seed: 31, conversations }).path])
  // 3: some of the export could not be read, as in every one that is made for tests.
  expect([0, 3]).toContain(code)
  backup = join(lost.folder, 'vivim.backup')
  await lost.done(['backup', backup])
  const [only] = (await lost.done(['account', 'list', '--json'])).json().items
  const [device] = (await lost.done(['device', 'list', '--json'])).json().items
  account = { did: only.did, device: device.did }
})

const heading = (page: Page, name: string) => page.getByRole('heading', { level: 1, name })
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const field = (page: Page) => page.getByRole('textbox', { name: 'Your recovery phrase' })
const chosen = (...filePaths: string[]) => ({ canceled: false, filePaths })
const ask = (page: Page, path: string, body?: object) =>
  page.evaluate(
    async ([path, body]) => {
      const headers = { 'content-type': 'application/json' }
      const answer = await fetch(`/api/v1/${path}`, body === null ? {} : { method: 'POST', headers, body })
      return answer.ok ? await answer.json() : { status: answer.status }
    },
    [path, body ? JSON.stringify(body) : null] as const,
  )
const toRestore = async (page: Page) => {
  await page.locator('h1').first().waitFor()
  await page.goto(new URL('/restore', page.url()).href)
  await heading(page, 'Restore your data').waitFor()
}
const noteIn = async (page: Page): Promise<string[]> => (await ask(page, 'notes')).items.map(({ text }: { text: string }) => text)

it('gives a fresh installation the backup’s account and conversations, but a new device identity, after a restore', async () => {
  await using app = await launchApp()
  const page = await app.firstWindow()
  await button(page, 'I already use VIVIM').click()
  await page.getByRole('link', { name: 'Restore an existing account' }).click()
  await heading(page, 'Restore your data').waitFor()
  expect(await axeFindings(page)).toEqual([])
  expect(await button(page, 'Choose the backup…').isDisabled()).toBe(true)

  // A slip is pointed out before anything is asked, and can be put right.
  const slip = words.split(' ').with(4, 'vivim').join(' ')
  await field(page).fill(slip)
  await button(page, 'Choose the backup…').click()
  await page.getByText('Word 5 is not in the list of words.').waitFor()
  expect(await app.drive.dialogs()).toEqual([])
  expect(await axeFindings(page)).toEqual([])
  expect(await field(page).inputValue()).toBe(slip)
  await field(page).fill(newPhrase(randomBytes))
  await app.drive.answerNextDialog(chosen(backup))
  await button(page, 'Choose the backup…').click()
  await page.getByRole('alert').getByText('another account').waitFor()

  await field(page).fill(words)
  await app.drive.answerNextDialog(chosen(lost.folder))
  await button(page, 'Choose a folder of backups…').click()
  await heading(page, 'Library restored').waitFor()
  expect(await axeFindings(page)).toEqual([])
  const aside = (await readdir(app.data)).find((name) => name.startsWith('before-restore-')) ?? ''
  await page.getByText(join(app.data, aside)).waitFor()
  await page.getByText('that automatic backups are on').waitFor()
  expect(existsSync(join(app.data, aside, 'store.db'))).toBe(true)
  await button(page, 'Open your library').click()
  await page.getByRole('navigation').first().waitFor()
  expect((await ask(page, 'status')).account).toMatchObject({ did: account.did, conversations })
  const now = await ask(page, 'account')
  expect(now.device).toMatchObject({ did: expect.not.stringMatching(account.device) })
  await ask(page, 'notes', { text: 'written afterwards' })
  expect(await noteIn(page)).toEqual(['written afterwards'])
  // The lost machine is the user's own, so it is not reported as a new device.
  await page.goto(new URL('/settings/devices', page.url()).href)
  await page.getByRole('button', { name: 'Revoke' }).first().waitFor()
  expect(await page.getByText('was added to your account').count()).toBe(0)
  expect(await findLeaks(app, [Buffer.from(words)])).toEqual([])
})

it('merges the library of a computer that has saved its own recovery sheet', async () => {
  await using app = await launchApp()
  const page = await app.firstWindow()
  await toRestore(page)
  await ask(page, 'notes', { text: 'mine' })
  await page.goto(new URL('/protect', page.url()).href)
  const filePath = join(lost.folder, 'sheet.txt')
  await button(page, 'Show recovery phrase').click()
  await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
  await app.drive.answerNextDialog({ canceled: false, filePath })
  await app.drive.answerDialog({ response: 2 })
  await page.getByText('You have confirmed your recovery phrase.').waitFor()
  expect((await app.drive.records()).filter(({ what }) => what === 'shell.openPath')).toHaveLength(1)
  expect(await readFile(filePath, 'utf8')).toMatch(/24\. [a-z]+\n.*vivim restore/s)
  expect(await axeFindings(page)).toEqual([])

  await toRestore(page)
  await field(page).fill(words)
  await app.drive.answerNextDialog(chosen(backup))
  await button(page, 'Choose the backup…').click()
  await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
  await app.drive.answerDialog({ response: 2 })
  await button(page, 'Set up this computer').click()
  for (const name of ['Choose a backup folder', 'Revoke', 'Connect over the internet'])
    await page.getByRole('button', { name }).waitFor()
  expect(await axeFindings(page)).toEqual([])
  await expect.poll(() => noteIn(page)).toEqual(['mine'])
  expect((await ask(page, 'status')).account).toMatchObject({ did: account.did, conversations })
})

it('asks before a restore replaces the library, and leaves the library unchanged when the backup is damaged', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  const damaged = join(lost.folder, 'elsewhere.damaged')
  await lost.done(['backup', damaged])
  const file = await open(damaged, 'r+')
  const { size } = await file.stat()
  await file.write(Buffer.alloc(64, 7), 0, 64, Math.floor(size / 2))
  await file.close()
  await using app = await launchApp()
  const page = await app.firstWindow()
  await toRestore(page)
  await ask(page, 'notes', { text: 'mine' })
  await field(page).fill(words)
  await app.drive.answerNextDialog(chosen(damaged))
  await button(page, 'Choose the backup…').click()
  await expect.poll(() => app.drive.dialogs()).toHaveLength(1)
  expect((await app.drive.dialogs())[0]?.options).toMatchObject({ buttons: ['Cancel', 'Move it and continue', 'Merge them'] })
  await app.drive.answerDialog({ response: 1 })
  await heading(page, 'Restore failed').waitFor()
  await page.getByText('damaged or incomplete').waitFor()
  expect(await axeFindings(page)).toEqual([])
  await button(page, 'Back to your library').click()
  await heading(page, 'Restore your data').waitFor()
  expect(await noteIn(page)).toEqual(['mine'])
  expect((await readdir(app.data)).filter((name) => /arriv|before|settl/.test(name))).toEqual([])
})

it('restores a backup over a damaged library, and keeps the damaged copy', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await using first = await launchApp()
  await (await first.firstWindow()).getByRole('navigation').first().waitFor()
  await first.quit()
  await writeFile(join(first.data, 'store.db'), 'no store any more')
  await using app = await launchApp({ folder: first.folder })
  const page = await app.firstWindow()
  await heading(page, 'Something went wrong').waitFor()
  await button(page, 'Restore your data').click()
  expect(await axeFindings(page)).toEqual([])
  const slip = words.replace(/^\w+/, 'vivim')
  await field(page).fill(slip)
  await app.drive.answerNextDialog(chosen(backup))
  await button(page, 'Choose the backup…').click()
  await page.getByText('Word 1 is not in the list of words.').waitFor()
  expect(await field(page).inputValue()).toBe(slip)
  await field(page).fill(words)
  await app.drive.answerNextDialog(chosen(backup))
  await button(page, 'Choose the backup…').click()
  await heading(page, 'Library restored').waitFor()
  const aside = (await readdir(app.data)).find((name) => name.startsWith('before-restore-')) ?? ''
  expect(await readFile(join(app.data, aside, 'store.db'), 'utf8')).toBe('no store any more')
  await button(page, 'Open your library').click()
  await page.getByRole('navigation').first().waitFor()
  expect((await ask(page, 'status')).account).toMatchObject({ did: account.did, conversations })
})

it('imports a file opened during a restore into the restored library', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await using app = await launchApp()
  const page = await app.firstWindow()
  await toRestore(page)
  const late = writeExport(app.folder, 'openwebui', { seed: 32, conversations: 2 }).path
  await field(page).fill(words)
  await app.drive.answerNextDialog(chosen(backup))
  await button(page, 'Choose the backup…').click()
  await heading(page, 'Restoring your library').waitFor()
  await app.drive.tellApp('open-file', late)
  await button(page, 'Open your library').click()
  await page.getByRole('navigation').first().waitFor()
  await expect.poll(async () => (await ask(page, 'status')).account.conversations).toBe(conversations + 2)
})

/** Types the words and brings the account back, by the keyboard alone; says where the rest comes from. */
async function bringAccountBack(page: Page): Promise<void> {
  await toRestore(page)
  await field(page).fill(words)
  await field(page).press('Tab')
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('Enter')
  await heading(page, 'Account restored').waitFor()
  expect(await axeFindings(page)).toEqual([])
  await button(page, 'Go to your devices').press('Enter')
  await button(page, 'Paste a pairing link').waitFor()
  expect((await ask(page, 'account')).did).toBe(account.did)
  // Once more they would put an empty account in its place.
  await toRestore(page)
  await field(page).fill(words)
  await page.getByRole('radio', { name: 'Recovery phrase only' }).check()
  await button(page, 'Restore my account').click()
  await page.getByText('This account is already on this computer.').waitFor()
}

it('recovers an account from the recovery phrase alone, and reopens the account after a restart with the system keyring', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await requires(test, 'secret-service')
  const bus = await SessionBus.start()
  await using _ = { [Symbol.asyncDispose]: () => bus.stop() }
  await bus.startKeyring()
  const environment = { DBUS_SESSION_BUS_ADDRESS: bus.address }
  const options = { passphrase: null, storage: 'gnome_libsecret', environment } as const
  await using app = await launchApp(options)
  await bringAccountBack(await app.firstWindow())
  await app.quit()
  await using again = await launchApp({ ...options, folder: app.folder })
  const page = await again.firstWindow()
  await page.getByRole('navigation').first().waitFor()
  expect((await ask(page, 'account')).did).toBe(account.did)
})

it('recovers an account from the recovery phrase alone, and reopens the account after a restart with a passphrase', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await requires(test, 'no-keychain')
  const passphrase = 'long enough for it'
  await using app = await launchApp({ passphrase: null, storage: 'basic_text' })
  const page = await app.firstWindow()
  await page.getByLabel('New passphrase').fill(passphrase)
  await page.getByLabel('Confirm passphrase').fill(passphrase)
  await button(page, 'Use this passphrase').click()
  await page.getByRole('navigation').first().waitFor()
  // It is not requested again when the node restarts.
  await bringAccountBack(page)
  await app.quit()
  await using again = await launchApp({ passphrase: null, storage: 'basic_text', folder: app.folder })
  const next = await again.firstWindow()
  await next.getByLabel('Passphrase', { exact: true }).fill(passphrase)
  await button(next, 'Open your library').click()
  await next.getByRole('navigation').first().waitFor()
  expect((await ask(next, 'account')).did).toBe(account.did)
})

it('can still open the old library that a restore moved aside, when that library used an auto-generated passphrase', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await requires(test, 'no-keychain')
  const options = { passphrase: null, storage: 'basic_text' } as const
  await using app = await launchApp(options)
  const page = await app.firstWindow()
  await button(page, 'Use automatic unlock').click()
  await page.getByRole('navigation').first().waitFor()
  await ask(page, 'notes', { text: 'mine' })
  await app.drive.answerNextDialog({ response: 1 })
  await bringAccountBack(page)
  // The made passphrase of the library that came back is removed with this.
  await page.goto(new URL('/settings/keys', page.url()).href)
  await button(page, 'Change passphrase').click()
  await page.getByLabel('New passphrase').fill('long enough for it')
  await page.getByLabel('Confirm passphrase').fill('long enough for it')
  await button(page, 'Change passphrase').click()
  await expect.poll(async () => (await readdir(join(app.home, '.config/vivim'))).length).toBe(1)
  await app.quit()
  const aside = (await readdir(app.data)).find((name) => name.startsWith('before-restore-')) ?? ''
  await using again = await launchApp({ ...options, folder: app.folder, args: ['--data', join(app.data, aside)] })
  const next = await again.firstWindow()
  await next.getByRole('navigation').first().waitFor()
  expect(await noteIn(next)).toEqual(['mine'])
})

it('shows where the old library was moved at each start after an interrupted restore, until the user dismisses the notice', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await requires(test, 'no-keychain')
  const options = { passphrase: null, storage: 'basic_text' } as const
  const secret = 'long enough for it'
  await using app = await launchApp(options)
  const page = await app.firstWindow()
  await page.getByLabel('New passphrase').fill(secret)
  await page.getByLabel('Confirm passphrase').fill(secret)
  await button(page, 'Use this passphrase').click()
  await page.getByRole('navigation').first().waitFor()
  await app.quit()
  const keychain = await openFileKeychain({ directory: app.data, passphrase: passphraseBytes(secret), random: randomBytes })
  const device = { name: 'this one', kind: 'desktop' } as const
  await stageRestore(
    { dataDirectory: app.data, phrase: words, keychain, clock: systemClock, random: randomBytes, device },
    backup,
  )
  for (const seen of [false, true]) {
    await using next = await launchApp({ ...options, folder: app.folder })
    const window = await next.firstWindow()
    await window.getByLabel('Passphrase', { exact: true }).fill(secret)
    await button(window, 'Open your library').click()
    await heading(window, 'Library restored').waitFor()
    const aside = (await readdir(app.data)).find((name) => name.startsWith('before-restore-')) ?? ''
    await window.getByText(join(app.data, aside)).waitFor()
    // Who closes the app over it is told again.
    if (seen) {
      await button(window, 'Open your library').click()
      await expect.poll(() => existsSync(join(app.data, 'restored.txt'))).toBe(false)
    }
    await next.quit()
  }
})

it(`leaves either the old or the new library intact when the app is killed during a restore (VIVIM_TEST_SEED=${seed})`, async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await using first = await launchApp()
  const { folder } = first
  const page = await first.firstWindow()
  await toRestore(page)
  await ask(page, 'notes', { text: 'mine' })
  await field(page).fill(words)
  await first.drive.answerNextDialog(chosen(backup))
  await first.drive.answerNextDialog({ response: 1 })
  await button(page, 'Choose the backup…').click()
  await after((seededRandom(seed)(1)[0] ?? 0) * 4)
  // Like a power cut, this ends every process.
  const node = await first.nodePid()
  if (node !== undefined) process.kill(node, 'SIGKILL')
  await first.kill('main')
  await using again = await launchApp({ folder })
  const next = await again.firstWindow()
  await next.locator('h1').first().waitFor()
  await expect.poll(async () => (await ask(next, 'status')).account).toBeDefined()
  const { did, conversations: held } = (await ask(next, 'status')).account
  const notes = await noteIn(next)
  expect([did === account.did, held, notes]).toEqual(did === account.did ? [true, conversations, []] : [false, 0, ['mine']])
  expect((await readdir(again.data)).filter((name) => /arriv|settl/.test(name))).toEqual([])
})
