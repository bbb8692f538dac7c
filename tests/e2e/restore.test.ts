/** Someone who has lost the data folder gets the account back with only a browser. */
import { copyFile, mkdir, readdir, stat, truncate } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { changeSettings } from '../../node-core/config/change-settings.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { signedInBrowser } from '../kit/browser/signed-in.ts'
import { press } from '../kit/browser/social-browser.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { follow, publish } from '../kit/social/feed.ts'

const pictures = process.env['VIVIM_TEST_PICTURES']

it('restores the library, friends and shares, after a wrong phrase and a damaged backup', {
  timeout: 240_000,
}, async (context) => {
  await requires(context, 'chromium')
  await using lost = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  await using machine = await warmMachine()
  await lost.call('profile.set', { name: 'Ada', bio: 'Gardener' })
  await lost.call('library.capture', { text: 'Leeks in April' })
  await Promise.all([follow(bo, lost), follow(lost, bo)])
  const post = await publish(lost, 'Sowing day')
  const wrong = await bo.call('account.phrase', {})
  await bo.stop()
  const queued = await lost.call('shares.create', { comment: 'Spare seeds', policy: { people: [bo.did] } })
  const disk = join(machine.environment['HOME'] ?? '', 'Disk')
  await mkdir(join(disk, 'Broken'), { recursive: true })
  const { path } = await lost.call('backups.create', { path: disk })
  const damaged = join(disk, 'Broken', 'cut.backup')
  await copyFile(path, damaged)
  await truncate(damaged, (await stat(damaged)).size - 10)
  const { phrase } = await lost.call('account.phrase', {})
  await lost.stop()

  // This gives the node a public URL, and so its pages.
  await changeSettings(machine.data, { allowLoopbackPeers: true })
  await using browser = await signedInBrowser(machine)
  const { page, node } = browser
  async function shoot(name: string): Promise<void> {
    expect(await axeFindings(page)).toEqual([])
    for (const width of pictures ? [390, 1280] : []) {
      await page.setViewportSize({ width, height: 800 })
      await page.screenshot({ path: join(pictures ?? '', `${name}-${width}.png`) })
    }
  }
  async function choose(words: string, ...names: string[]): Promise<void> {
    await page.getByRole('textbox').fill(words)
    await press(page, 'Choose the backup…')
    for (const name of names) await page.getByRole('dialog').getByRole('button', { name, exact: true }).click()
  }
  await pushRoute(page, '/restore')
  const newest = 'Restore the newest backup here'
  const before = await readdir(machine.data)
  await choose(phrase, newest)
  await page.getByRole('alert').getByText('That folder holds no backup').waitFor()
  await choose(wrong.phrase, 'Disk', newest)
  await page.getByRole('alert').getByText('belongs to another account').waitFor()
  await shoot('restore-wrong')
  await choose(phrase, 'Disk', 'Broken', 'cut.backup')
  await page
    .getByRole('alert')
    .getByText(/damaged/i)
    .first()
    .waitFor()
  expect(await readdir(machine.data)).toEqual(before)

  await choose(phrase, 'Disk')
  await page.getByRole('button', { name: /\.backup$/ }).waitFor()
  await shoot('restore-choose')
  await page.getByRole('button', { name: newest }).dblclick()
  await page.getByRole('heading', { name: 'What a restore does not bring back' }).waitFor()
  await page.getByRole('link', { name: 'Sowing day' }).waitFor()
  await page.getByText('Ada · Gardener').waitFor()
  await shoot('restore-finish')
  await pushRoute(page, `/shares/${queued.id}`)
  await page.getByRole('link', { name: 'Check what the backup brought back' }).waitFor()
  await pushRoute(page, '/restore/finish')
  const status = async () => (await fetch(`${node.origin}/@ada/${post}`)).status
  await expect.poll(status).toBe(503)
  await press(page, 'Confirm the rest')
  expect(await status()).toBe(200)
  // The proof outlasts the restart, so backups can be set up again without a terminal.
  await press(page, 'Choose a backup folder')
  await page.getByRole('dialog').getByRole('button', { name: 'Disk', exact: true }).waitFor()
  await page.keyboard.press('Escape')
  for (const [route, text] of [
    ['/people', 'bo'],
    ['/', 'Leeks in April'],
  ]) {
    await pushRoute(page, route)
    await page.locator('main').getByText(text).first().waitFor()
  }
})

it('signs in to the restored account when the page is reloaded during the restart', { timeout: 240_000 }, async (context) => {
  await requires(context, 'chromium')
  await using lost = await socialNode()
  await using machine = await warmMachine()
  await using browser = await signedInBrowser(machine)
  const { page, node } = browser
  await pushRoute(page, '/restore')
  await page.getByRole('textbox').fill((await lost.call('account.phrase', {})).phrase)
  await page.getByRole('radio', { name: /^Recovery phrase only/ }).check()
  // The page asks for a challenge to learn that the node is back. Without an answer, it keeps waiting.
  await page.route('**/challenge*', (route) => route.abort())
  await page.getByRole('button', { name: 'Restore my account' }).click()
  await expect.poll(() => node.output().match(/#link=/g)?.length).toBe(2)
  await page.getByRole('progressbar', { name: 'Restoring your library' }).waitFor()
  await page.reload()
  await page.getByRole('heading', { name: 'What a restore does not bring back' }).waitFor()
})
