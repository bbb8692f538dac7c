/** An owner, a moderator and a member keep order in their windows. With SCREENSHOTS set to a folder, each step leaves a picture there. */
import type { Locator } from 'playwright-core'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { done } from '../kit/browser/done.ts'
import { press, type SocialUser, socialUser } from '../kit/browser/social-browser.ts'
import { requires } from '../kit/requires.ts'

const soon = <T>(read: () => T) => expect.poll(read, { timeout: 30_000 })
const open = ({ page, node }: SocialUser, path: string) => page.goto(node.origin + path)
const shows = ({ page }: SocialUser, text: string | RegExp) => page.getByText(text).first().waitFor()
const dialogOf = ({ page }: SocialUser): Locator => page.locator('[role=dialog], [role=alertdialog], dialog').last()
const card = ({ page }: SocialUser, text: string): Locator => page.getByRole('article').filter({ hasText: text }).last()

async function choose(user: SocialUser, within: Locator, menu: string, item: string): Promise<void> {
  await within.getByRole('button', { name: menu }).click()
  await user.page.getByRole('menuitem', { name: item }).click()
}

it.for([1280, 390])('reports, removes and changes roles at a width of %i px', { timeout: 300_000 }, async (width, context) => {
  await requires(context, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const browser = cleanup.use(await launchChromium())
  async function userNamed(name: string) {
    const user = await socialUser(cleanup, browser, name.toLowerCase())
    await user.page.setViewportSize({ width, height: 800 })
    return { ...user, did: (await user.call('profile.set', { handle: name.toLowerCase(), name })).id }
  }
  async function check({ page }: SocialUser, name: string): Promise<void> {
    const folder = process.env['SCREENSHOTS']
    if (folder) await page.screenshot({ path: `${folder}/${width}-${name}.png` })
    expect.soft(await axeFindings(page, ['light']), name).toEqual([])
    expect.soft(await page.evaluate(() => document.documentElement.scrollWidth), name).toBeLessThanOrEqual(width)
  }
  const [ada, bo, cy] = [await userNamed('Ada'), await userNamed('Bo'), await userNamed('Cy')]
  const { id: circle } = await ada.call('circles.create', { name: 'Garden' })
  const home = `/circles/${circle}`
  for (const member of [bo, cy]) {
    await ada.call('circles.invite', { circle, who: member.address })
    await soon(async () => (await member.call('circles.list', {})).items.length).toBe(1)
    await member.call('circles.accept', { circle })
  }
  for (const { call } of [ada, bo, cy]) await soon(async () => (await call('circles.get', { circle })).memberCount).toBe(3)
  const share = async ({ call }: SocialUser, comment: string) =>
    (await call('shares.create', { comment, policy: { circles: [circle] } })).id
  const question = await share(ada, 'When do you sow leeks?')
  await share(cy, 'Buy my miracle pills')
  await soon(async () => (await cy.call('feed.list', {})).items.length).toBe(2)
  await cy.call('feed.reply', { id: question, text: 'What a silly question' })

  await open(bo, home)
  await choose(bo, card(bo, 'sow leeks'), 'Post menu', 'Report')
  await shows(bo, 'Nobody in Garden can take a report about Ada.')
  await check(bo, 'nobody')
  await press(dialogOf(bo), 'Leave circle')
  await shows(bo, 'Leave Garden?')
  await press(dialogOf(bo), 'Cancel')
  await choose(bo, card(bo, 'miracle pills'), 'Post menu', 'Report')
  await shows(bo, 'This report goes to Ada.')
  await bo.page.getByLabel('Reason').fill('Advertising again')
  await check(bo, 'report')
  await dialogOf(bo).getByRole('button', { name: 'Report', exact: true }).dblclick()
  await shows(bo, 'Your report is on its way to Ada.')

  await open(ada, '/notifications')
  await ada.page.getByText('Bo sent a report in Garden').click()
  await shows(ada, 'Bo reported a post by Cy')
  await check(ada, 'list')
  await press(ada.page, 'Remove post')
  await ada.page.getByLabel('Reason (optional)').fill('No advertising')
  await check(ada, 'remove-post')
  await press(dialogOf(ada), 'Remove post')
  await shows(ada, 'Ada removed a post by Cy')
  await bo.page.getByText('miracle pills').waitFor({ state: 'detached' })
  await open(cy, '/feed')
  await shows(cy, 'Ada removed this from the circle. Reason: No advertising')
  await check(cy, 'own-post')

  await open(ada, `${home}?tab=members`)
  await press(ada.page.getByRole('main'), 'More')
  await ada.page.getByRole('combobox', { name: 'Role' }).first().selectOption('moderator')
  await shows(ada, 'Bo is told that you did this.')
  await check(ada, 'role')
  await press(dialogOf(ada), 'Change role')
  await open(bo, '/notifications')
  await shows(bo, 'Ada changed your role in Garden')
  await check(bo, 'told')

  await open(bo, `/post/${question}`)
  await choose(bo, card(bo, 'silly question'), 'Reply menu', 'Remove from circle')
  await press(dialogOf(bo), 'Remove reply')
  await bo.page.getByText('silly question').waitFor({ state: 'detached' })
  await open(cy, `${home}?tab=reports`)
  await shows(cy, 'What a silly question')
  await check(cy, 'own-list')
  await press(cy.page, 'Delete')
  await press(dialogOf(cy), 'Delete')
  await cy.page.getByText('What a silly question').waitFor({ state: 'detached' })

  await open(ada, home)
  await press(ada.page.getByRole('main'), 'Settings')
  await ada.page.getByLabel('Members can post anonymously').check()
  await check(ada, 'anonymous')
  await press(ada.page, 'Save')
  await open(cy, home)
  await cy.page.getByRole('link', { name: 'Add a relay' }).click()
  await soon(() => cy.page.getByLabel('Relay addresses').evaluate((field) => field === document.activeElement)).toBe(true)
  await check(cy, 'relay')

  await share(cy, 'Nice weather')
  await soon(async () => (await bo.call('feed.list', {})).items.length).toBe(2)
  await open(bo, `${home}?tab=members`)
  await press(bo.page.getByRole('main'), 'Remove')
  await shows(bo, /The circle loses 1 post by Cy.*Any posts by Cy that you cannot see/)
  await check(bo, 'remove-member')
  await press(dialogOf(bo), 'Remove')
  await done(bo.page)
  await open(cy, '/notifications')
  await shows(cy, 'Bo removed you from a circle')
  await open(ada, '/notifications')
  await shows(ada, 'Bo removed a member from Garden')
  await open(ada, `${home}?tab=reports`)
  await shows(ada, 'Bo removed a reply by Cy')
  await check(ada, 'closed')
  await press(ada.page, 'Invite')
  await shows(ada, 'A former member returns without their earlier posts')
})
