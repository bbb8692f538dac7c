/** The pictures of the README and the guide, and the scenes that only they need. */
import type { Page } from 'playwright-core'
import { acted, type Scene, screen, talk } from './scene.ts'

const trip = 'Three days in Lisbon, slowly'
const follow = (page: Page, words: string) => page.getByRole('link').filter({ hasText: words }).first().click()

export const guideScenes: readonly Scene[] = [
  acted('guide-feed', 'social', '/feed', async (page) => {
    await page.getByRole('link', { name: /^Messages.*\d/ }).waitFor()
    await page.getByText('Or give me the key.').waitFor()
  }),
  acted('guide-document', 'social', '/feed', async (page) => {
    await follow(page, 'Tomatoes on the balcony')
    await page.getByRole('button', { name: 'Three plants are enough for salads' }).click()
    await page.getByRole('cell', { name: 'Bush cherry' }).waitFor()
    await page.waitForTimeout(1000)
    if (page.viewportSize()?.width !== 390) return
    // A phone shows the replies below the document, where the diagram follows.
    await page.locator('[data-noted]').evaluate((replies) => {
      replies.scrollIntoView({ block: 'start' })
      replies.closest('[role="group"]')?.scrollBy(0, -16)
    })
    await page.getByRole('img', { name: 'Diagram' }).waitFor()
  }),
  talk('guide-passage', 'social', 'Why does my loop skip items?', async (page) => {
    const paragraph = page.locator('article[data-role="assistant"] [data-unit] p:visible').first()
    await paragraph.scrollIntoViewIfNeeded()
    const box = await paragraph.boundingBox()
    const devtools = await page.context().newCDPSession(page)
    await devtools.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x: 40, y: (box?.y ?? 0) + 10 }] })
    await devtools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
    await page.getByRole('menuitem', { name: 'Share as highlight' }).waitFor()
  }),
  talk('guide-link', 'social', 'Why does my loop skip items?', async (page) => {
    await page.getByRole('button', { name: 'Share', exact: true }).first().click()
    const host = { url: 'https://bin.example.org/', viewer: 'bin.example.org', replies: true, lifetime: null }
    await page.route('**/api/v1/link-host/suggestion', (route) => route.fulfill({ json: host }))
    await page.getByRole('checkbox', { name: 'Anyone with the link' }).check()
    await page.getByRole('button', { name: 'Find a link host' }).click()
    await page.getByText('which a stranger runs').waitFor()
    await page.getByText('Nothing is marked').waitFor()
  }),
  acted('guide-search', 'social', '/', async (page) => {
    await page.keyboard.press('Control+k')
    await page.getByRole('dialog').getByRole('combobox').fill('tram')
    await page.getByRole('dialog').locator('mark').first().waitFor()
  }),
  acted('guide-arrived', 'social', '/shares', async (page) => {
    await follow(page, trip)
    await page.getByText('Received').first().waitFor()
  }),
  screen('guide-protect', 'one', '/protect'),
  screen('guide-assistants', 'sample', '/settings/api'),
]

/** By the file's name in `resources/pictures`: its scene. A name that starts with `phone` is taken at a phone's size. */
export const guidePictures: Readonly<Record<string, string>> = {
  'welcome': 'welcome',
  'import': 'import-empty',
  'phone-paste': 'import-empty',
  'backups': 'guide-protect',
  'pairing': 'pairing-code',
  'revoke': 'device-revoke',
  // From here on, a scene may mark as read what a later one shows.
  'home': 'social-home',
  'feed': 'guide-feed',
  'notifications': 'social-notifications',
  'post': 'guide-document',
  'phone-post': 'guide-document',
  'phone-passage': 'guide-passage',
  'circle': 'social-circle',
  'friend': 'social-friend',
  'chat': 'social-chat',
  'network': 'social-network',
  'link': 'guide-link',
  'share': 'social-share',
  'arrived': 'guide-arrived',
  'search': 'guide-search',
  'personal-details': 'social-share-review',
  'assistants': 'guide-assistants',
}
