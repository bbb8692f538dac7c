/** One member shares a day's sessions in one review. Another sees them on their own project page, at phone width. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { HOUR } from '../../node-core/contract/durations.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press, type SocialUser, socialUser } from '../kit/browser/social-browser.ts'
import { testFolder } from '../kit/cleanup.ts'
import { makeRepository } from '../kit/nodes/projects.ts'
import { requires } from '../kit/requires.ts'
import { startMcp } from '../kit/services/agent-history.ts'
import { claudeSession } from '../kit/social/sessions.ts'

/** Imports a session for each prompt from a new clone, and returns the project's id. */
async function workInClone({ call }: SocialUser, remote: string, ...prompts: string[]): Promise<string> {
  const home = testFolder()
  const cwd = makeRepository(join(home, 'shop'), remote)
  const paths = prompts.map((prompt) => {
    const session = claudeSession(home, { cwd, start: Date.now() - HOUR })
    const input = { file_path: join(cwd, 'cart.ts'), old_string: 'a', new_string: 'b' }
    session.turn(prompt, 'It works now.', { name: 'Edit', input, result: 'Done.' })
    return session.path
  })
  await call('imports.open', { paths })
  const project = async () => (await call('projects.list', {})).items[0]
  await expect.poll(async () => (await project())?.conversations, { timeout: 60_000 }).toBe(prompts.length)
  return (await project())?.id ?? ''
}

it('shows the sessions that one member shared in one review on another member’s project page', {
  timeout: 240_000,
}, async (test) => {
  await requires(test, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const browser = cleanup.use(await launchChromium())
  const [ada, bo] = await Promise.all([socialUser(cleanup, browser, 'ada'), socialUser(cleanup, browser, 'bo')])
  await ada.call('profile.set', { handle: 'ada', name: 'Ada' })
  await bo.call('profile.set', { handle: 'bo', name: 'Bo' })
  const [ofAda, ofBo] = await Promise.all([
    workInClone(ada, 'git@git.example.org:acme/shop.git', 'Fix the cart', 'Round the tax'),
    workInClone(bo, 'https://git.example.org/acme/shop', 'Move the footer'),
  ])
  const { id: circle } = await ada.call('circles.create', { name: 'Shop team' })
  await ada.call('circles.invite', { circle, who: bo.address })
  const stateAtBo = async () => (await bo.call('circles.list', {})).items[0]?.state
  await expect.poll(stateAtBo, { timeout: 60_000 }).toBe('invited')
  await bo.call('circles.accept', { circle })
  await expect.poll(stateAtBo, { timeout: 60_000 }).toBe('active')
  await ada.call('projects.update', { project: ofAda, rule: 'offer', circle })

  await bo.page.setViewportSize({ width: 390, height: 800 })
  await bo.page.goto(`${bo.node.origin}/projects/${ofBo}?tab=team`)
  await bo.page.getByLabel('This project’s circle').selectOption({ label: 'Shop team' })
  await bo.page.getByText('No posts about this project').waitFor()

  await ada.page.goto(`${ada.node.origin}/projects/${ofAda}`)
  await ada.page.getByRole('main').getByRole('link', { name: 'Fix the cart' }).waitFor()
  await ada.page.getByText('2 sessions are waiting').waitFor()
  expect(await axeFindings(ada.page, ['light'])).toEqual([])
  await ada.page.getByRole('link', { name: 'Review' }).click()
  await ada.page.getByRole('button', { name: 'Share 2 sessions' }).waitFor()
  expect(await axeFindings(ada.page, ['light'])).toEqual([])
  await press(ada.page, 'Share 2 sessions')
  await expect.poll(() => ada.page.getByRole('main').textContent()).toContain('You shared 2 sessions')
  await expect.poll(async () => (await bo.call('feed.of-project', { project: ofBo })).items).toHaveLength(2)

  const post = bo.page.locator('article[data-post]').filter({ hasText: 'Round the tax' })
  await post.getByText('Ada', { exact: true }).waitFor()
  expect(await axeFindings(bo.page, ['light'])).toEqual([])
  const id = await post.getAttribute('data-post')
  await post.press('Enter')
  await bo.page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await press(bo.page, 'Post menu')
  await bo.page.getByRole('menuitem', { name: 'Copy link' }).click()
  await expect.poll(() => bo.page.evaluate(() => navigator.clipboard.readText())).toBe(`${bo.node.origin}/post/${id}`)

  await bo.page.goto(`${bo.node.origin}/projects/${ofBo}?tab=team`)
  await bo.page.getByRole('checkbox').click()
  await expect.poll(async () => (await bo.call('projects.get', { project: ofBo })).assistantsSearchCircle).toBe(true)
  await using agent = await startMcp(bo.machine)
  await expect.poll(() => agent.call('search_shared', { query: 'tax' })).toContain(id)

  const stranger = await (await browser.newContext()).newPage()
  await stranger.goto(`${bo.node.origin}/post/${id}`)
  expect(await stranger.getByRole('link', { name: /desktop app/ }).getAttribute('href')).toBe(`vivim://post/${id}`)
  expect(await stranger.content()).not.toMatch(/Round the tax|Shop team/)
})
