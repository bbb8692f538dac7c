/**
 * Follows docs/guide/home-server.md in a real Docker engine, from the image of the last release to a restore. The tests are the steps
 * of one story. The first run builds two images, which later runs reuse.
 */
import { execFileSync } from 'node:child_process'
import { chownSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { recoverySheet } from '../../node-core/contract/recovery-sheet.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { goTo } from '../kit/browser/navigate.ts'
import type { NetworkPhone } from '../kit/browser/network-phone.ts'
import { readQr } from '../kit/browser/read-qr.ts'
import { press } from '../kit/browser/social-browser.ts'
import { soon, until } from '../kit/mail/nodes.ts'
import { mailAuthority } from '../kit/mail/relay.ts'
import { type DockerEngine, hasCgroupV1, startDocker } from '../kit/nodes/docker.ts'
import { currentImage, releasedImage } from '../kit/nodes/docker-images.ts'
import { newHome } from '../kit/nodes/household.ts'
import { RELEASE_COMMIT } from '../kit/nodes/released-node.ts'
import { leaveOut, requires, requiresPrograms } from '../kit/requires.ts'
import { replyTexts } from '../kit/social/feed.ts'

const CHATS = 300
const NUMBER = /^\d{4} \d{4} \d{4}$/
const SYNCED = 'Synced: the server has everything'
const slow = { timeout: 600_000 }
const patient = { timeout: 180_000 }
const cleanup = new AsyncDisposableStack()
let all: Awaited<ReturnType<typeof newHome>>
let nas: DockerEngine
let images: { released: string; current: string }
let address: string
let compose: string
let page: Page
let serverPage: Page
let post: string
const phones = {} as Record<'ada' | 'cy', { phone: NetworkPhone; screen: Page }>

const inFolder = (name: string): string => join(all.nasFolder, name)
const sheetOf = (who: string): string => join(all.laptop.machine.folder, `${who}.txt`)
const dialog = () => page.getByRole('dialog')
const listed = async () => (await all.laptop.call('servers.list', {})).items
const scan = async (): Promise<string> =>
  readQr(dialog().getByRole('img', { name: /^QR code/ }), await all.openTab('about:blank'))
async function chatsOnServer(): Promise<number> {
  const list = ['list', '--json', '--limit', '500', '--account', all.laptop.did]
  return JSON.parse(await nas.compose('exec', '-T', 'vivim', 'vivim', ...list)).items.length
}
async function approve(shownOn: Page): Promise<void> {
  await dialog()
    .getByText((await shownOn.getByText(NUMBER).textContent(patient)) ?? 'no number')
    .waitFor()
  await press(dialog(), 'Numbers match: approve')
}
async function pairAdasPhone(phone: NetworkPhone): Promise<Page> {
  await press(page, 'Pair a device')
  const link = await scan()
  await dialog()
    .getByText(await phone.trust(await phone.open(link)))
    .waitFor()
  const screen = await phone.open(link)
  await press(screen, 'Request access')
  await approve(screen)
  await screen.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  await press(dialog(), 'Done')
  return screen
}
async function reply(screen: Page, text: string): Promise<void> {
  await screen.goto(`https://${address}/post/${post}`)
  await screen.getByRole('textbox', { name: 'Your reply' }).fill(text)
  await press(screen, 'Send')
}
const thread = (): Promise<string[]> => replyTexts(all.laptop, post)

beforeEach(async (test) => {
  for (const requirement of ['network', 'nat', 'mail', 'chromium', 'release'] as const) await requires(test, requirement)
  if (!hasCgroupV1()) leaveOut(test, 'the test’s Docker engine needs cgroup v1')
  requiresPrograms(test, 'dockerd', 'docker-compose', 'debootstrap', 'iptables')
  test.onTestFailed(async () => {
    const pages = [page, serverPage, phones.ada?.screen, phones.cy?.screen]
    const texts = await Promise.all(pages.map((one) => one?.locator('body').textContent({ timeout: 2000 }).catch(String)))
    console.error([await nas?.log(), all?.laptop.output(), ...texts].join('\n-----\n'))
  })
})
afterAll(() => cleanup.disposeAsync())

it('builds the images of the last release and of this checkout', { timeout: 2_400_000 }, async () => {
  all = await newHome(cleanup)
  const host = all.home.host()
  const folder = join(all.laptop.machine.folder, 'nas')
  address = `${host.address}:8747`
  nas = cleanup.use(await startDocker(host, folder, (await mailAuthority()).pem, all.variables))
  images = {
    released: await releasedImage(nas.docker, join(folder, 'build'), RELEASE_COMMIT),
    current: await currentImage(nas.docker, join(folder, 'build')),
  }
  expect(await nas.docker('run', '--rm', '--network', 'none', images.released, '--version')).toBe('0.10.0')
})

it('says that the released server is synced only once it has every chat', slow, async () => {
  const { laptop, nasFolder } = all
  const chats = Array.from({ length: CHATS }, (_, at) => {
    const content = { content_type: 'text', parts: [`Why is loaf ${at} flat? ${'It has risen for hours. '.repeat(200)}`] }
    const mapping = { m: { id: 'm', parent: null, children: [], message: { id: 'm', author: { role: 'user' }, content } } }
    return { conversation_id: `c${at}`, title: `Loaf ${at}`, create_time: 1.7e9 + at, current_node: 'm', mapping }
  })
  const exported = join(laptop.machine.folder, 'conversations.json')
  writeFileSync(exported, JSON.stringify(chats))
  await laptop.machine.done(['import', exported])
  writeFileSync(sheetOf('ada'), recoverySheet((await laptop.call('account.phrase', {})).phrase, null))
  mkdirSync(nasFolder, { recursive: true, mode: 0o755 })
  chownSync(nasFolder, 10_001, 10_001)
  page = await all.signIn()
  await goTo(page, 'Settings')
  await goTo(page, 'Devices')
  await press(page, 'Add a home server')
  await dialog().getByLabel('Server’s address').fill(address)
  await dialog().getByLabel('Folder on the server').fill(nasFolder)
  await press(dialog(), 'Continue')
  compose = await dialog().getByRole('textbox', { name: 'Compose file' }).inputValue()
  await nas.up(compose, images.released)
  await soon(nas.log).toContain('This server’s page')
  serverPage = await all.openTab(`http://${address}`)
  await approve(serverPage)
  await page.getByRole('dialog', { name: 'Paired' }).getByRole('button', { name: 'Done' }).click(patient)
  await serverPage.close()

  await page
    .getByText(/Synced and connected|Synced: the server/)
    .first()
    .waitFor(patient)
  expect(await chatsOnServer()).toBe(CHATS)
  await until(async () => Boolean((await listed())[0]?.lastBackup), patient.timeout)
})

it('keeps its data through an upgrade, after which any user of the NAS can copy the backups', slow, async () => {
  await nas.up(compose, images.current)
  await until(async () => (await listed()).some(({ folder, missing }) => folder !== null && missing === 0), patient.timeout)
  expect(await chatsOnServer()).toBe(CHATS)
  const asUser = { uid: 1026, gid: 100, cwd: all.nasFolder, maxBuffer: 1 << 28 }
  expect(execFileSync('tar', ['-c', 'backups'], asUser).includes('VIVB')).toBe(true)
  expect(() => execFileSync('ls', ['key'], { ...asUser, stdio: 'ignore' })).toThrow()
})

it('backs up a person who joins, and again when the owner asks', slow, async () => {
  ;({ id: post } = await all.laptop.call('shares.create', { comment: 'Rye on Sunday', policy: { circles: [all.circle] } }))
  const before = readdirSync(inFolder('backups')).length
  await press(page, 'Add a person')
  await dialog().getByLabel('Circle to join').selectOption({ label: 'Bakers' })
  await press(dialog(), 'Show the QR code')
  const link = await scan()
  const phone = await all.newPhone({ remembers: true })
  await phone.trust(await phone.open(link))
  const screen = await phone.open(link)
  phones.cy = { phone, screen }
  await screen.getByRole('textbox').fill('Cy')
  await press(screen, 'Continue')
  const [download] = await Promise.all([screen.waitForEvent('download'), press(screen, 'Save recovery sheet')])
  await download.saveAs(sheetOf('cy'))
  await press(screen, 'I have kept them')
  await press(dialog(), 'Done')
  await soon(() => readdirSync(inFolder('backups')).length).toBeGreaterThan(before)
  await screen.getByText('This device is ready to work').waitFor()
  await soon(async () => {
    await screen.reload()
    return await screen
      .getByText('Rye on Sunday')
      .waitFor({ timeout: 5000 })
      .then(
        () => true,
        () => false,
      )
  }).toBe(true)
  await reply(screen, 'Cy before the backup')
  await soon(thread).toContain('Cy before the backup')

  const adas = await all.newPhone({ remembers: true })
  phones.ada = { phone: adas, screen: await pairAdasPhone(adas) }
  await phones.ada.screen.getByText('This device is ready to work').waitFor()
  await reply(phones.ada.screen, 'Ada before the backup')
  await soon(thread).toContain('Ada before the backup')
  await press(page, 'Back up now')
  await page.getByText(/The server (has made|is making) a backup/).waitFor()
  await soon(async () => (await listed())[0]?.people).toEqual([{ id: expect.any(String), name: 'Cy' }])
})

it('names the NAS’s folder and then its backups, once data and key are lost', slow, async () => {
  await nas.compose('down')
  for (const lost of ['data', 'key']) rmSync(inFolder(lost), { recursive: true })
  chownSync(all.nasFolder, 0, 0)
  await nas.up(compose, images.current)
  await soon(nas.log).toContain('This server’s page')
  serverPage = await all.openTab(`http://${address}`)
  await serverPage.getByText(`${all.nasFolder} (UID 10001)`).waitFor()
  chownSync(all.nasFolder, 10_001, 10_001)
  await serverPage.getByText('This server has backups, but not its data').waitFor()
  await serverPage.close()

  for (const [name, { screen }] of Object.entries(phones)) {
    await reply(screen, `Unsent by ${name}`)
    await screen.getByText('Waiting for the home server').waitFor()
  }
})

it('restores the server from the laptop, which refuses a wrong sheet', slow, async () => {
  const [lost] = await listed()
  await press(page, 'Restore the server')
  await press(dialog(), 'Continue')
  await nas.up(await dialog().getByRole('textbox', { name: 'Compose file' }).inputValue(), images.current)
  await soon(nas.log).toContain('This server’s page')
  serverPage = await all.openTab(`http://${address}`)
  await approve(serverPage)
  await dialog().getByLabel('Your recovery sheet').setInputFiles(sheetOf('cy'))
  await press(dialog(), 'Restore the server')
  await dialog().getByText('These words are not this account’s').waitFor()
  expect(await axeFindings(page)).toEqual([])
  await dialog().getByLabel('Your recovery sheet').setInputFiles(sheetOf('ada'))
  await press(dialog(), 'Restore the server')
  await dialog().getByText('The server is restored').waitFor(patient)
  await press(dialog(), 'Done')

  await page.getByText('since the restore: Cy').waitFor(patient)
  await page.getByText(SYNCED).waitFor(patient)
  await soon(async () => (await listed()).map(({ id }) => id === lost?.id)).toEqual([false])
  expect(await chatsOnServer()).toBe(CHATS)
})

it('leads the member’s phone to the new certificate and their account, with its unsent reply', slow, async () => {
  const { phone, screen: offline } = phones.cy
  await offline.getByText('Offline since').click()
  await offline.getByRole('link', { name: 'Install the new certificate' }).click()
  await page
    .getByText(await phone.trust(offline))
    .first()
    .waitFor()
  const screen = await phone.open(`http://${address}`)
  phones.cy.screen = screen
  await screen.getByText('The home server was restored').waitFor()
  expect(await axeFindings(screen)).toEqual([])
  await screen.getByLabel('Your recovery sheet').setInputFiles(sheetOf('cy'))
  await press(screen, 'Sign in')
  await screen.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  await until(async () => (await thread()).includes('Unsent by cy'), patient.timeout)
  await screen.goto(`https://${address}/post/${post}`)
  await screen.getByText('Cy before the backup').waitFor()
})

it('pairs the owner’s phone again, with its unsent reply', slow, async () => {
  const screen = await pairAdasPhone(phones.ada.phone)
  phones.ada.screen = screen
  await page.getByRole('button', { name: /^Authorize / }).click()
  await until(async () => (await thread()).includes('Unsent by ada'), patient.timeout)
  await goTo(screen, 'Library')
  await screen
    .getByRole('main')
    .getByRole('link', { name: /Loaf \d+/ })
    .first()
    .waitFor()
})

it('reaches a friend and the member from the restored server while the laptop is off', slow, async () => {
  const { laptop, friend, circle } = all
  await soon(async () => (await laptop.call('computers.home', {})).name).toBe('Home server')
  // The test wrote Ada's sheet itself, without confirming it.
  await soon(() => laptop.call('problems.list', {})).toMatchObject({ items: [{ kind: 'phrase-unconfirmed' }] })
  await laptop.stop()
  const { id } = await friend.call('shares.create', { comment: 'After the restore', policy: { circles: [circle] } })
  for (const { screen } of Object.values(phones))
    await until(async () => {
      await screen.goto(`https://${address}/post/${id}`)
      return await screen
        .getByText('After the restore')
        .first()
        .waitFor({ timeout: 5000 })
        .then(
          () => true,
          () => false,
        )
    }, patient.timeout)
  await soon(() => replyTexts(friend, post)).toContain('Unsent by ada')
})
