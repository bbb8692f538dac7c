/** Every screen and state that is worth a look: which node it plays on, and how to get there. */

import { pageIds } from '../../renderer/screens/settings/pages.ts'
import { showFilters } from '../kit/browser/navigate.ts'
import { appScenes } from './app-scenes.ts'
import { deviceLanguageScenes, deviceScenes } from './device-scenes.ts'
import { guideScenes } from './guide.ts'
import { homeScenes } from './home-scenes.ts'
import { importScenes } from './import-scenes.ts'
import { languageScenes } from './language-scenes.ts'
import { lockedScenes } from './locked-scenes.ts'
import { networkScenes } from './network-scenes.ts'
import { nodeScenes } from './node-scenes.ts'
import { noteScenes } from './note-scenes.ts'
import { phraseScenes } from './phrase-scenes.ts'
import { sampleScenes } from './sample-scenes.ts'
import { acted, type Scene, screen, talk, whole } from './scene.ts'
import { searchScenes } from './search-scenes.ts'
import { socialScenes } from './social-scenes.ts'
import { spellingScenes } from './spelling-scenes.ts'
import { troubleScenes } from './trouble-scenes.ts'
import { updateScenes } from './update-scenes.ts'

const fresh = { welcomed: false }

export const scenes: readonly Scene[] = [
  { ...screen('signed-out', 'empty', '/'), browser: 'stranger' },
  whole(screen('welcome', 'empty', '/welcome', fresh)),
  whole(screen('restore-browser', 'empty', '/restore')),
  ...['paste', 'import', 'phrase', 'backup'].map((step) =>
    whole(screen(`welcome-${step}`, 'empty', `/welcome?step=${step}`, fresh)),
  ),
  screen('library-empty', 'empty', '/'),
  screen('library-one', 'one', '/'),
  screen('library-sample', 'sample', '/'),
  screen('library-full', 'full', '/'),
  screen('library-larger', 'full', '/', { textSize: 'larger' }),
  acted('library-nothing', 'sample', '/', async (page) => {
    await showFilters(page)
    await page.getByRole('searchbox', { name: 'Filter by title' }).fill('qqqq')
    await page.getByRole('heading', { name: 'No matching titles' }).waitFor()
  }),
  acted('library-filter', 'sample', '/', async (page) => {
    await showFilters(page)
    await page.getByRole('button', { name: 'Filter', exact: true }).click()
    await page.getByRole('dialog', { name: 'Filter' }).waitFor()
  }),
  acted('library-filtered', 'full', '/', async (page) => {
    await showFilters(page)
    await page.getByRole('button', { name: 'Filter', exact: true }).click()
    await page.getByRole('checkbox', { name: /^Claude/ }).check()
    await page.keyboard.press('Escape')
    await page.getByText('One thing').first().waitFor()
  }),
  talk('reader-short', 'full', 'One thing'),
  talk('reader-code', 'full', 'Refactoring the build into steps that can be told apart'),
  talk('reader-table', 'full', 'Sales by region and quarter'),
  talk('reader-arabic', 'full', 'كيف أتعلم البرمجة من البداية؟'),
  talk('reader-arabic-interface', 'full', 'كيف أتعلم البرمجة من البداية؟', undefined, { language: 'ar' }),
  talk('reader-japanese', 'full', '京都で静かに過ごす三日間', undefined, { language: 'ja' }),
  talk('reader-long', 'full', 'A very long talk about keeping bees'),
  talk('reader-larger', 'full', 'Refactoring the build into steps that can be told apart', undefined, {
    textSize: 'larger',
    readingFont: 'serif',
  }),
  ...sampleScenes,
  ...homeScenes,
  ...guideScenes,
  ...socialScenes,
  ...searchScenes,
  ...importScenes,
  ...noteScenes,
  screen('not-found', 'full', '/c/01JABCDEFGHJKMNPQRSTVWXYZ0'),
  screen('settings', 'full', '/settings'),
  ...[...pageIds, 'connect'].map((section) => whole(screen(`settings-${section}`, 'full', `/settings/${section}`))),
  screen('settings-larger', 'full', '/settings/keys', { textSize: 'larger' }),
  acted('settings-export', 'sample', '/settings/storage', async (page) => {
    await page.getByRole('heading', { name: 'Export your data' }).scrollIntoViewIfNeeded()
  }),
  acted('settings-new-link', 'sample', '/settings/sessions', async (page) => {
    await page.getByRole('button', { name: 'Create sign-in link' }).click()
    await page.getByRole('dialog').waitFor()
  }),
  acted('settings-made-link', 'sample', '/settings/sessions', async (page) => {
    await page.getByRole('button', { name: 'Create sign-in link' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Create sign-in link' }).click()
    await page.getByRole('dialog').getByRole('textbox').waitFor()
  }),
  ...deviceScenes,
  ...deviceLanguageScenes,
  ...networkScenes,
  ...nodeScenes,
  ...languageScenes,
  whole(screen('help', 'full', '/help')),
  ...lockedScenes,
  ...phraseScenes,
  ...appScenes,
  ...troubleScenes,
  ...spellingScenes,
  ...updateScenes,
]
