/** The social screens with the demo's week of content, and the first run in a right-to-left language. */
import type { Page } from 'playwright-core'
import { emailThread } from '../kit/redaction/email-thread.ts'
import { acted, type Scene, screen, talk, whole } from './scene.ts'

const arabic = { language: 'ar' }
const main = (page: Page) => page.getByRole('main')
const dialog = (page: Page) => page.getByRole('dialog')

/** The screen behind the link that has `words`, once it shows `shown`. */
const behind = (name: string, path: string, words: string, shown: string, preferences?: Scene['preferences']): Scene =>
  acted(
    `social-${name}`,
    'social',
    path,
    async (page) => {
      await page.getByRole('link').filter({ hasText: words }).first().click()
      await main(page).getByText(shown).last().waitFor()
    },
    preferences,
  )
const showing = (name: string, path: string, shown: string, preferences?: Scene['preferences']): Scene =>
  acted(`social-${name}`, 'social', path, (page) => page.getByText(shown).first().waitFor(), preferences)

async function share(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Share', exact: true }).first().click()
  await dialog(page).getByRole('checkbox', { name: 'Lisbon trip' }).check()
  await dialog(page).getByRole('region').getByText('Alfama').first().waitFor()
}
const trip = 'Three days in Lisbon, slowly'

export const socialScenes: readonly Scene[] = [
  whole(showing('feed', '/feed', 'rule of 72')),
  showing('feed-arabic', '/feed', 'rule of 72', arabic),
  whole(behind('post', '/feed', trip, 'catch the ferry')),
  acted('social-composer', 'social', '/feed', async (page) => {
    await page.getByRole('button', { name: 'New post' }).click()
    await dialog(page).getByRole('checkbox', { name: 'Lisbon trip' }).waitFor()
  }),
  talk('social-library', 'social', trip),
  talk('social-share', 'social', trip, share),
  talk('social-share-options', 'social', trip, async (page) => {
    await share(page)
    await dialog(page).getByText('Options', { exact: true }).click()
    await dialog(page).getByRole('button', { name: 'More' }).scrollIntoViewIfNeeded()
  }),
  talk('social-share-parts', 'social', trip, async (page) => {
    await share(page)
    await dialog(page).getByRole('button', { name: 'Trim' }).first().click()
    await dialog(page).getByRole('button', { name: 'Leave out paragraph' }).last().click()
    await dialog(page).getByText('Part of the conversation').first().waitFor()
  }),
  acted('social-share-review', 'social', '/import/paste', async (page) => {
    await main(page).getByRole('textbox').fill(emailThread)
    await page.getByRole('button', { name: 'Add to library' }).click()
    await page.getByRole('button', { name: 'Share', exact: true }).click()
    await dialog(page).getByRole('checkbox', { name: 'Lisbon trip' }).check()
    await dialog(page).getByRole('button', { name: 'Hide all' }).waitFor()
  }),
  talk('social-share-invite', 'social', trip, async (page) => {
    await share(page)
    await dialog(page).getByRole('checkbox', { name: 'Someone new' }).check()
  }),

  showing('people', '/people', 'Bob'),
  acted('social-friend', 'social', '/people', async (page) => {
    await page.getByRole('button', { name: 'Add a friend' }).click()
    await dialog(page).getByRole('button', { name: 'Create an invite' }).waitFor()
  }),
  behind('profile', '/people', 'Bob', 'rule of 72'),
  showing('profile-own', '/profile', 'cost me an hour'),
  showing('circles', '/circles', 'Lisbon trip'),
  behind('circle', '/circles', 'Lisbon trip', 'too much walking'),
  acted('social-circle-members', 'social', '/circles', async (page) => {
    await main(page).getByRole('link', { name: 'Lisbon trip' }).click()
    await page.getByRole('button', { name: /^Members/ }).click()
  }),
  showing('notifications', '/notifications', 'Weeknight dinners'),
  showing('shares', '/shares', trip),
  showing('messages', '/messages', 'Flights'),
  behind('chat', '/messages', 'tram stop', 'Is now a good time'),
  behind('chat-arabic', '/messages', 'tram stop', 'Is now a good time', arabic),
  acted('social-search', 'social', '/search', async (page) => {
    await main(page).getByRole('searchbox').or(main(page).getByRole('combobox')).first().fill('tram')
    await main(page)
      .getByText(/^\d+ results$/)
      .waitFor()
  }),
  showing('profile-settings', '/settings/profile', 'Picture'),
  // After the feed and the lists, because it adds a share to them.
  talk('social-share-invite-ready', 'social', trip, async (page) => {
    await page.getByRole('button', { name: 'Share', exact: true }).first().click()
    await dialog(page).getByRole('checkbox', { name: 'Someone new' }).check()
    await dialog(page).getByRole('button', { name: 'Create an invite' }).click()
    await dialog(page).getByRole('button', { name: 'Save file' }).waitFor()
  }),
  whole(screen('social-network', 'social', '/settings/network')),
  ...['name', 'paste', 'import', 'phrase', 'backup'].map((step) =>
    screen(`welcome-arabic-${step}`, 'empty', `/welcome?step=${step}`, { ...arabic, welcomed: false }),
  ),
]
