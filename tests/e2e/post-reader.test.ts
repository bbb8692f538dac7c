/** Where a long post opens. `dom/post-reader` has the rules that need no layout. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { press, socialUser } from '../kit/browser/social-browser.ts'
import { testFolder } from '../kit/cleanup.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { claudeSession } from '../kit/social/sessions.ts'

it('opens a post on a phone at its highlight, then at the kept position, then at a search hit', async (context) => {
  await requires(context, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const { page, call, machine, node } = await socialUser(cleanup, cleanup.use(await launchChromium()), 'ada')
  await call('profile.set', { handle: 'ada' })
  // Each answer is one unit that is taller than the window.
  const answer = (day: number) => Array.from({ length: 40 }, (_, hour) => `- Reading d${day}h${hour}`).join('\n')
  const path = join(machine.folder, 'tides.md')
  await writeFile(
    path,
    Array.from({ length: 30 }, (_, day) => `## User\n\nDay ${day}?\n\n## Assistant\n\n${answer(day)}\n\n`).join(''),
  )
  await machine.done(['import', path])
  const items = (await call('conversations.list', {})).items.map(({ id }) => id)
  const { id } = await call('shares.create', { items, highlight: 'Reading d10h35', policy: { public: true } })
  const isInView = (text: string) =>
    page
      .getByRole('feed')
      .getByText(text, { exact: true })
      .first()
      .evaluate((element) => {
        const { x, y, height } = element.getBoundingClientRect()
        return element.contains(document.elementFromPoint(x + 5, y + height / 2))
      })
  const sees = (text: string) => expect.poll(() => isInView(text)).toBe(true)

  await page.setViewportSize({ width: 390, height: 800 })
  await pushRoute(page, `/post/${id}`)
  await sees('Reading d10h35')
  await page.getByRole('textbox', { name: 'Your reply' }).fill('Noted')
  await press(page, 'Send')
  await page.getByRole('complementary').getByText('Noted').waitFor()
  expect(await axeFindings(page, ['light'])).toEqual([])
  await press(page, 'Close')
  await sees('Reading d10h35')

  await press(page, 'Outline')
  await press(page, 'Day 5?')
  await expect.poll(async () => (await call('feed.thread', { id })).position?.index).toBeOneOf([10, 11])
  await page.goto(`${node.origin}/post/${id}`)
  await sees('Day 5?')

  await pushRoute(page, '/help')
  await page.keyboard.press('Control+k')
  await page.getByRole('dialog').getByRole('combobox').fill('d25h38')
  await page.getByRole('option', { name: /Post/ }).click()
  await sees('Reading d25h38')
})

it('opens a post at its new messages only if it was read before', async (context) => {
  await requires(context, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const { page, call, node } = await socialUser(cleanup, cleanup.use(await launchChromium()), 'ada')
  await call('profile.set', { handle: 'ada' })
  const bo = cleanup.use(await socialNode({ handle: 'bo' }))
  await call('people.follow', { who: await bo.invite() })
  await expect.poll(async () => (await bo.call('people.list', { relation: 'followers' })).items).toHaveLength(1)
  const session = claudeSession(testFolder())
  for (let n = 1; n <= 40; n++) session.turn(`Question ${n}?`, `Answer ${n}.`)
  const { id } = await bo.call('shares.create', {
    items: [await session.importInto(bo)],
    highlight: 'Answer 1.',
    policy: { public: true },
  })
  const received = async () => (await call('feed.list', {})).items[0]
  await expect.poll(received).toBeDefined()
  session.turn('And last?', 'The end.')
  await session.importInto(bo)
  await bo.call('shares.update', { share: id, digest: (await bo.call('shares.preview-update', { share: id })).digest })
  await expect.poll(received).toHaveProperty('unread')
  const row = (text: string) => page.getByRole('feed').getByText(text, { exact: true })

  await pushRoute(page, `/post/${id}`)
  await page.getByRole('button', { name: /new messages/ }).waitFor()
  await row('Question 1?').waitFor()
  expect(await row('And last?').count()).toBe(0)

  await pushRoute(page, '/help')
  await call('feed.set-position', { id, index: 3, above: 0 })
  await page.goto(`${node.origin}/post/${id}`)
  await row('And last?').waitFor()
})
