/** What is on the page at the moment when the app asks the browser to print. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { launchChromium } from '../kit/browser/chromium.ts'
import { socialUser } from '../kit/browser/social-browser.ts'
import { painting, said } from '../kit/exports/made-chats.ts'
import { exportOf } from '../kit/exports/share-samples.ts'
import { setUpWith } from '../kit/requires.ts'

let ada: Awaited<ReturnType<typeof socialUser>>
const paths = { chat: '', post: '' }
const fence = (language: string, code: string) => `\`\`\`${language}\n${code}\n\`\`\``

setUpWith('chromium', async (cleanup) => {
  ada = await socialUser(cleanup, cleanup.use(await launchChromium()), 'ada')
  await ada.call('profile.set', { handle: 'ada' })
  const answer = [
    fence('python', `${'ring()\n'.repeat(60)}silence_the_tower()`),
    `$$${Array.from({ length: 40 }, (_, n) => n).join(' + ')} = 780$$`,
    fence('mermaid', 'flowchart LR\nChop --> Simmer'),
  ]
  const turns = [...Array(60).fill('Go on.'), 'Show it.', [said(answer.join('\n\n')), painting]]
  const file = join(ada.machine.folder, 'chat.zip')
  await writeFile(file, await exportOf('Bells', turns))
  await ada.machine.done(['import', file])
  const items = (await ada.call('conversations.list', {})).items.map(({ id }) => id)
  paths.chat = `/c/${items[0]}`
  paths.post = `/post/${(await ada.call('shares.create', { items, policy: { public: true } })).id}`
})

it.each(['chat', 'post'] as const)(
  'prints a %s with its picture, its diagram, whole code and a formula that fits',
  async (kind) => {
    const { page } = ada
    await page.goto(ada.node.origin + paths[kind])
    await page.locator('[data-unit]').first().waitFor()
    await page.evaluate(() => {
      window.print = () => {
        dispatchEvent(new Event('beforeprint'))
        const paper = document.querySelector('[data-print], [data-printing]')
        document.body.dataset['printed'] = JSON.stringify({
          pictures: [...paper.querySelectorAll('img')].filter(({ naturalWidth }) => naturalWidth > 0).length,
          hasLastLine: paper.textContent.includes('silence_the_tower'),
          fits: paper.querySelector('.v-display math')?.getBoundingClientRect().width <= 643,
        })
      }
    })
    await page.keyboard.press('Control+p')
    const printed = await page.locator('body[data-printed]').getAttribute('data-printed')
    expect(JSON.parse(printed ?? '')).toEqual({ pictures: 2, hasLastLine: true, fits: true })
  },
)

it('says that a post waits for its picture, and prints it once that has failed', async () => {
  const { page } = ada
  const failure = Promise.withResolvers<void>()
  await page.route(/\/files\/\d/, (route) => failure.promise.then(() => route.abort()))
  await page.goto(ada.node.origin + paths.post)
  await page.locator('[data-unit]').first().waitFor()
  await page.evaluate(() => {
    window.print = () => {
      document.body.dataset['printed'] = String(document.querySelectorAll('[data-pending]').length)
    }
  })
  await page.keyboard.press('Control+p')
  await page.getByText('Preparing to print').waitFor()
  failure.resolve()
  expect(await page.locator('body[data-printed]').getAttribute('data-printed')).toBe('0')
})
