/**
 * A link on a link host, from the dialog to its revocation. With VIVIM_TEST_PRIVATEBIN, the host is that PrivateBin, and its own page
 * is used too. With VIVIM_TEST_PICTURES, each step leaves a screenshot in that folder.
 */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname, join } from 'node:path'
import { Readable } from 'node:stream'
import { promisify } from 'node:util'
import type { Browser, Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { changeSettings } from '../../node-core/config/change-settings.ts'
import { hostedLinkOf } from '../../node-core/contract/social/links/address.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press } from '../kit/browser/social-browser.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { importTurns } from '../kit/exports/made-chats.ts'
import { exportOf, image, richAnswer } from '../kit/exports/share-samples.ts'
import { type Machine, warmMachine } from '../kit/nodes/machine.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { setUpWith } from '../kit/requires.ts'
import { addressOf, hostedAddress, hostPageOf, type LinkHost, linkHost } from '../kit/social/link-host.ts'

const realHost = process.env['VIVIM_TEST_PRIVATEBIN']
const pictures = process.env['VIVIM_TEST_PICTURES']
const folder = fileFolder()
const types: Record<string, string> = { '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' }
let browser: Browser
let machine: Machine
let host: string
let site: string
let imitation: LinkHost

setUpWith('chromium', async (cleanup) => {
  await promisify(execFile)(process.execPath, [
    join(import.meta.dirname, '../../resources/site/build.mjs'),
    '--out',
    join(folder, 'vivim'),
  ])
  const server = createServer(async ({ url = '' }, response) => {
    const body = await readFile(join(folder, url.replace(/\/$/, '/index.html'))).catch(() => undefined)
    response.writeHead(body ? 200 : 404, { 'content-type': types[extname(url)] ?? 'text/html' }).end(body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  cleanup.defer(() => void server.close().closeAllConnections())
  site = `http://127.0.0.1:${(server.address() as AddressInfo).port}/vivim`
  imitation = cleanup.use(await linkHost())
  host = realHost ?? imitation.url
  imitation.settings.directory = [host]
  browser = cleanup.use(await launchChromium())
  machine = cleanup.use(await warmMachine())
  machine.environment['VIVIM_LINK_DIRECTORY'] = `${imitation.url}directory`
  await changeSettings(machine.data, { siteUrl: site, allowLoopbackPeers: true })
  const answer =
    'Rest the **dough** overnight, in a List<Bowl>.\n\n| Flour | Water |\n|-|-|\n| 500 g | 350 g |\n\n```sh\nbake <loaf>\n```'
  await writeFile(
    join(folder, 'chat.zip'),
    await exportOf('Sourdough', [
      'How long?',
      [
        { type: 'text', text: answer },
        { ...image, origin: 'made' },
      ],
    ]),
  )
  await machine.done(['import', join(folder, 'chat.zip')])
  await machine.done(['profile', 'set', '--handle', 'ada', '--name', 'Ada'])
})

const shoot = async (page: Page, name: string) =>
  pictures && (await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true }))

async function signIn() {
  const node = await machine.serve()
  const page = await (await browser.newContext({ permissions: ['clipboard-read', 'clipboard-write'] })).newPage()
  await page.goto(node.link)
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  return { node, page, dialog: page.getByRole('dialog') }
}

async function onPhone(link: string): Promise<Page> {
  const page = await (
    await browser.newContext({ viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true })
  ).newPage()
  await page.goto(link)
  return page
}

/** A real host takes one write from an address every ten seconds, and here everyone has the same address. */
const untilTaken = (write: () => Promise<unknown>, isTaken: () => Promise<boolean>) =>
  expect.poll(async () => (await isTaken()) || (await write().then(() => false)), { interval: 2000, timeout: 60_000 }).toBe(true)

it('opens on a phone while its author is off, carries replies both ways, and ends when it is revoked', async () => {
  const first = await signIn()
  const [{ id: conversation }] = (await machine.done(['list', '--json'])).json().items
  await first.page.goto(`${first.node.origin}/c/${conversation}`)
  await press(first.page, 'Share')
  await first.dialog.getByRole('checkbox', { name: 'Anyone with the link' }).check()
  await shoot(first.page, '0-find')
  await press(first.dialog, 'Find a link host')
  await first.dialog.getByText('which a stranger runs').waitFor()
  await shoot(first.page, '1-choose')
  await press(first.dialog, `Use ${new URL(host).host} and copy link`)
  await press(first.dialog, 'Done')

  await press(first.page, 'Share')
  await first.dialog.getByRole('checkbox', { name: 'Anyone with the link' }).check()
  await shoot(first.page, '2-second')
  await press(first.dialog, 'Copy link')
  await first.dialog.getByText('The link is copied.').waitFor({ timeout: 60_000 })
  await shoot(first.page, '3-ready')
  const link = await first.page.evaluate(() => navigator.clipboard.readText())
  expect(link).toContain(`${site}/link/#`)
  await first.page.close()
  await first.node.stop()

  const phone = await onPhone(link)
  await phone.getByRole('cell', { name: '350 g' }).waitFor()
  await phone.getByLabel('Your name').fill('Kim')
  await phone.locator('.v-turn strong').selectText()
  await press(phone, 'Reply to this passage')
  await phone.getByLabel('Your reply').fill('Even in <b>summer</b>?')
  await press(phone, 'Send reply')
  await phone.getByText('Your reply is posted.').waitFor()
  await press(phone, 'Continue')
  await phone.getByRole('button', { name: 'ChatGPT' }).waitFor()
  await shoot(phone, '4-viewer')
  expect(await axeFindings(phone)).toEqual([])

  const address = hostedAddress(link)
  if (!realHost) await imitation.commentOnPage(link, 'Lee', 'From the host’s page')
  else {
    const theirs = await onPhone(hostedLinkOf(address, undefined))
    await theirs.getByRole('cell', { name: '350 g' }).waitFor()
    await theirs.getByText('List<Bowl>').first().waitFor()
    await theirs.getByRole('button', { name: 'Add comment' }).click()
    await theirs.locator('#nickname').first().fill('Lee')
    await theirs.locator('#replymessage').first().fill('From the host’s page')
    await untilTaken(
      () => theirs.locator('#replybutton').first().click(),
      () => theirs.locator('.commentdata', { hasText: 'From the host’s page' }).isVisible(),
    )
    await shoot(theirs, '5-host')
  }

  const { page, dialog, node } = await signIn()
  await page.goto(`${node.origin}/notifications`)
  // The node looks by itself, within a minute of the upload.
  await page.getByText('A guest replied through your link: Kim').click({ timeout: 90_000 })
  const thread = page.getByRole('region', { name: 'Replies through the link' })
  await thread.getByText('Even in <b>summer</b>?').waitFor()
  expect(await thread.locator('blockquote').textContent()).toBe('dough')
  await thread.getByText('From the host’s page').waitFor()
  await thread.getByRole('textbox').fill('In the fridge.')
  await press(thread, 'Answer guests')
  await thread.getByRole('listitem').getByText('In the fridge.').waitFor()
  await shoot(page, '6-author')
  await phone.reload()
  await phone.locator('[data-by=author]', { hasText: 'In the fridge.' }).waitFor()
  if (realHost) await (await onPhone(hostedLinkOf(address, undefined))).getByText('In the fridge.').waitFor()

  // On a phone, the post's bar has room for an answer, and its count of replies leads to them.
  await page.setViewportSize({ width: 390, height: 500 })
  await page.getByRole('link', { name: 'Open the post' }).click()
  await page.getByText('Your link is ready').waitFor()
  expect((await page.getByPlaceholder('Answer guests').boundingBox())?.width).toBeGreaterThanOrEqual(128)
  await page.getByTitle('Reply', { exact: true }).click()
  await expect.poll(async () => (await thread.getByText('In the fridge.').boundingBox())?.y).toBeLessThan(400)
  await page.goBack()
  await page.setViewportSize({ width: 1280, height: 720 })

  await page.evaluate((pasted) => {
    const clipboardData = new DataTransfer()
    clipboardData.setData('text', pasted)
    document.body.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }))
  }, link)
  await press(dialog, 'Open link')
  await dialog.getByRole('cell', { name: '350 g' }).waitFor()
  await shoot(page, '7-pasted')
  await page.keyboard.press('Escape')

  await press(page, 'Revoke')
  await press(page.getByRole('alertdialog'), 'Revoke')
  await page.getByText('Revoked', { exact: true }).waitFor()
  await phone.reload()
  await phone.getByRole('heading', { name: 'This link is not available now.' }).waitFor()
}, 240_000)

/** What matters of every PrivateBin's page: its margins, a `pre` that scrolls, and no classes. */
async function imitatedPage(link: string | null): Promise<Page> {
  const page = await onPhone('about:blank')
  const style = 'body{margin:0 28px;font:16px sans-serif}pre{overflow:auto}blockquote{margin:0;padding:0 18px}'
  const paste = (await hostPageOf(link)).replaceAll(/ (?:class|style|width)="[^"]*"/g, '')
  await page.setContent(
    `<meta name="viewport" content="width=device-width"><style>${style}</style><div id="plaintext">${paste}</div>`,
  )
  return page
}

it('fits a photo, formulas, diagrams and tables into a phone’s width on the host’s page', async () => {
  const canvas = await (await browser.newContext({ viewport: { width: 2400, height: 1600 } })).newPage()
  await canvas.setContent('<body style="background:linear-gradient(skyblue,wheat);height:100vh">')
  const photo = await canvas.screenshot({ type: 'jpeg' })
  const row = (cells: string[]): string => `|${cells.join('|')}|\n`
  const table = (columns: number, cell: string): string =>
    ['Column', '-', cell, cell].map((text) => row(Array(columns).fill(text))).join('')
  const sum = Array.from({ length: 24 }, (_, n) => `\\frac{a_{${n}}}{2}`).join(' + ')
  const chart = (steps: number): string =>
    `\`\`\`mermaid\nflowchart LR\n${Array.from({ length: steps }, (_, n) => `s${n}[Step number ${n}]`).join(' --> ')}\n\`\`\``
  const parts = [
    richAnswer(),
    `$$${sum}$$`,
    `Inline: $${sum}$.`,
    chart(2),
    chart(7),
    table(2, 'Rest it overnight'),
    table(9, '1,250'),
  ]
  parts.push(table(4, 'Rye needs a long and cool rest'), `> A quotation\n\n- https://example.org/${'dough'.repeat(30)}`)
  await using bo = await socialNode({ handle: 'bo' })
  const items = [await importTurns(bo, 'Wide', [`Why ${'so'.repeat(50)} wide?`, parts.join('\n\n')])]
  const { blob } = await bo.client().upload('shares.add-picture', {}, Readable.from([photo]))
  const { id: share } = await bo.call('shares.create', { items, pictures: [{ blob, alt: 'A field' }], policy: { link: true } })
  const { link } = await bo.call('web-links.upload', { share, host })

  const page = realHost ? await onPhone(hostedLinkOf(hostedAddress(link), undefined)) : await imitatedPage(link)
  const shown = page.locator('#plaintext img[alt="A field"]')
  await shown.evaluate((element: HTMLImageElement) => element.decode())
  await shoot(page, '8-wide')
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
  expect((await shown.boundingBox())?.width).toBeGreaterThan(300)
  expect(await page.locator('#plaintext img').count()).toBeGreaterThanOrEqual(6)
}, 120_000)

it('uploads, lists and revokes a link from the command line', async () => {
  const share = ['share', '--comment', 'Hello', '--link', '--link-host', host, '--yes']
  expect((await machine.vivim([...share, '--max-views', '1'])).stderr).toContain('cannot limit views')
  const { id, link } = (await machine.done([...share, '--expires', '7d', '--json'])).json()
  expect(addressOf(link)).toMatchObject({ host })
  expect((await machine.done(['share', 'list'])).stdout).toContain(`${host} keeps it until`)
  await machine.done(['share', 'guests', id, '--answer', 'Anyone?'])
  expect((await machine.done(['share', 'guests', id, '--check'])).stdout).toContain('Anyone?')
  expect((await machine.done(['share', 'revoke', id])).stdout).toContain('Revoked.')
})
