/** Reviewing a share in its text, and coming back to the reply. */
import { readFile } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press, type SocialUser, socialUser } from '../kit/browser/social-browser.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { emailThread } from '../kit/redaction/email-thread.ts'
import { setUpWith } from '../kit/requires.ts'

let ada: SocialUser
let bo: SocialNode
let page: Page
let dialog: Locator
setUpWith('chromium', async (cleanup) => {
  ada = await socialUser(cleanup, cleanup.use(await launchChromium()), 'ada')
  bo = cleanup.use(await socialNode({ handle: 'bo' }))
  page = ada.page
  dialog = page.getByRole('dialog').first()
})

async function openDialog(text: string): Promise<void> {
  const { id } = await ada.call('library.capture', { title: 'Notes', text })
  await page.goto(`${ada.node.origin}/c/${id}`)
  await press(page, 'Share')
  await dialog.locator('[data-at]').first().waitFor()
}

/** Selects from the start of `first` to the end of `last`. */
const select = (first: string, last: string) =>
  dialog.locator('[data-preview]').evaluate(
    (root, [from = '', to = '']) => {
      const texts = [...root.querySelectorAll('[data-at]')].flatMap(({ firstChild }) => firstChild ?? [])
      const start = texts.find((node) => node.textContent?.includes(from))
      const end = texts.findLast((node) => node.textContent?.includes(to))
      if (!start || !end) throw new Error('The preview lacks this text.')
      getSelection()?.setBaseAndExtent(
        start,
        start.textContent?.indexOf(from) ?? 0,
        end,
        (end.textContent?.lastIndexOf(to) ?? 0) + to.length,
      )
    },
    [first, last],
  )

async function sendPublicly(): Promise<string> {
  await dialog.getByRole('checkbox', { name: 'Public' }).check()
  await press(dialog, 'Share')
  await dialog.waitFor({ state: 'detached' })
  return JSON.stringify((await ada.call('shares.get', { share: (await ada.call('shares.list', {})).items[0]?.id ?? '' })).content)
}

it('takes a new user to a saved invite without names in seven presses', async () => {
  await page.getByLabel('Display name').fill('Ada')
  await press(page, 'Continue')
  await page.getByLabel('Paste a share link').fill(emailThread)
  await press(page, 'Add to library')
  await dialog.getByRole('checkbox', { name: 'Someone new' }).check()
  // This node has an address. Otherwise “Connect over the internet” is one press more.
  await press(dialog, 'Create an invite')
  await page
    .getByRole('dialog', { name: 'Hide personal details first?' })
    .getByText('A person and a health detail are visible.')
    .waitFor()
  await press(page.getByRole('dialog', { name: 'Hide personal details first?' }), 'Hide all')
  await dialog.getByText('1 underlined word may be personal.').waitFor()
  await press(dialog, 'Create an invite')
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Save file')])
  const html = await readFile(await download.path(), 'utf8')
  expect(html).toContain('book club')
  expect(html).not.toMatch(/Miriam|Okafor|Daniel|Parkinson/i)
})

it.each([
  [1280, 800],
  [390, 700],
])(
  'keeps the line and the Share button in view of a long text at %i × %i, with no scrolling box in another',
  async (width, height) => {
    await page.setViewportSize({ width, height })
    await openDialog(`${emailThread}\n\n\`\`\`\n${'long '.repeat(80)}\n\`\`\`\n\n${'More text.\n\n'.repeat(60)}`)
    // On a phone, the dialog rises from the bottom edge.
    await dialog.evaluate((sheet) => Promise.all(sheet.getAnimations().map(({ finished }) => finished)).then(() => {}))
    for (const name of ['Hide all', 'Show list', 'Next mark', 'Share']) {
      const box = await dialog.getByRole('button', { name, exact: true }).boundingBox()
      expect(box && box.y + box.height <= height && box.x + box.width <= width, name).toBe(true)
    }
    const nested = await dialog.evaluate((root) => {
      const scrolls = (one: Element) =>
        /auto|scroll/.test(getComputedStyle(one).overflow) &&
        (one.scrollHeight > one.clientHeight || one.scrollWidth > one.clientWidth)
      const boxes = [root, ...root.querySelectorAll('*')].filter(scrolls)
      return boxes.filter((box) => boxes.some((other) => other !== box && other.contains(box))).length
    })
    expect(nested).toBe(0)
    expect(await axeFindings(page, ['light'])).toEqual([])
  },
)

it('hides a name everywhere when its mark is chosen by keyboard', async () => {
  await openDialog('Tell my landlord, Gareth Pembleton, that my son Theo is away. Gareth has the key.')
  await press(dialog, 'Next mark')
  await dialog.locator('[data-find]:focus', { hasText: 'Gareth Pembleton' }).press('ArrowDown')
  await dialog.locator('[data-find]:focus', { hasText: 'Theo' }).press('k')
  await dialog.locator('[data-find]:focus', { hasText: 'Gareth Pembleton' }).press('Enter')
  await dialog.getByText('A person is visible.').waitFor()
  // Theo was looked at, so there is no question.
  const sent = await sendPublicly()
  expect(sent).toContain('Theo')
  expect(sent).not.toContain('Gareth')
})

it('hides a selection of 10,000 characters that runs through bold text into code', async () => {
  const long = Array.from({ length: 1500 }, (_, n) => `plum${'abcdefghij'[n % 10]}s`).join(' ')
  await openDialog(`keep this, then **the quince** ${long}\n\n\`\`\`js\nconst damson = 1\nreturn kept\n\`\`\``)
  await select('the quince', 'damson')
  await press(dialog, 'Hide selected text')
  await dialog.getByText('[redacted]').first().waitFor()
  const sent = await sendPublicly()
  expect(sent).toMatch(/keep this.*return kept/)
  expect(sent).not.toMatch(/quince|plum|damson/)
})

it('refuses a selection of one letter, with the reason', async () => {
  await openDialog('a quiet text')
  await select('q', 'q')
  await press(dialog, 'Hide selected text')
  await dialog.getByRole('alert').getByText('Select at least two letters').waitFor()
})

it('opens on the reply to a conversation that was attached to a new post, and shows it in the library too', async () => {
  await page.setViewportSize({ width: 1280, height: 800 })
  await bo.call('invites.accept', { text: (await ada.call('invites.create', {})).link })
  const { id } = await ada.call('library.capture', {
    title: 'Ferry',
    text: 'write to ada@mail.example.org about the boat\n\nbring a coat',
  })
  await page.goto(`${ada.node.origin}/feed`)
  await press(page, 'New post')
  await press(dialog, 'Attach a conversation')
  await press(page, 'Ferry')
  await dialog.getByRole('region').getByText('[redacted email]').waitFor()
  await dialog.getByRole('checkbox', { name: /^bo/i }).check()
  await press(dialog, 'Share')
  await dialog.page().getByText('Shared · Delivered').waitFor()
  await page.goto('about:blank')

  const post = (await bo.call('feed.list', {})).items.find(({ content }) => content.title === 'Ferry')?.id ?? ''
  await ada.call('shares.create', { comment: 'A later post', policy: { public: true } })
  await bo.call('feed.reply', { id: post, text: 'Which pier?', quote: 'about the boat' })
  await settled(bo)
  await page.goto(ada.node.origin)
  await page.getByRole('article').first().getByText('Which pier?').waitFor()
  expect(await axeFindings(page, ['light'])).toEqual([])
  await page.keyboard.press('j')
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'Mute thread' }).waitFor()
  await page.getByRole('article').last().getByRole('button', { name: 'Like' }).click()
  await expect.poll(async () => (await bo.call('feed.thread', { id: post })).replies[0]?.likes).toBe(1)
  await press(page, 'Mute thread')
  await page.getByRole('button', { name: 'Unmute thread' }).waitFor()

  await page.goto(`${ada.node.origin}/c/${id}`)
  await page.getByRole('article').filter({ hasText: 'ada@mail.example.org' }).getByText('Which pier?').waitFor()
  expect(await page.getByText('Which pier?').count()).toBe(1)
})
