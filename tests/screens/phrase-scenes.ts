/** Where the 24 words are to be seen and confirmed, with an app around the page that shows them. */
import type { Page } from 'playwright-core'
import { bridgeTo } from '../kit/desktop/app-bridge.ts'
import { at, type Scene } from './scene.ts'

const scene = (name: string, path: string, act?: (page: Page) => Promise<void>, language = 'en'): Scene => ({
  name: `phrase-${name}`,
  node: 'empty',
  whole: true,
  preferences: { language },
  async play(page, stage) {
    // The page stays for every size; it is made the app's once.
    if (page.url() === 'about:blank')
      await bridgeTo(page, (await stage.http()).token, {
        'keys.about': { place: 'file', name: 'passphrase file', typed: true },
        'locks.settings': { idleMinutes: 15, withSystem: true },
        'phrase.show': { error: { code: 'passphrase-needed', text: '' } },
        'restore.begin': { error: { code: 'phrase-invalid', text: 'Word 5 is not in the list of words.' } },
      })
    await at(page, stage, path)
    await act?.(page)
  },
})
const press = (name: string) => (page: Page) => page.getByRole('button', { name }).click()

export const phraseScenes: readonly Scene[] = [
  scene('welcome', '/welcome'),
  scene('status', '/settings/status'),
  scene('backup', '/settings/backup'),
  scene('keys-asked', '/settings/keys', press('Show recovery phrase')),
  scene('keys-written', '/settings/keys', press('I have written it down')),
  scene('restore', '/restore'),
  scene('restore-slip', '/restore', async (page) => {
    await page.getByRole('textbox', { name: 'Your recovery phrase' }).fill(Array.from({ length: 24 }, () => 'abandon').join(' '))
    await press('Choose the backup…')(page)
    await page.getByRole('alert').waitFor()
  }),
  scene('restore-ja', '/restore', undefined, 'ja'),
  scene('keys-written-arabic', '/settings/keys', press('لقد كتبتها على ورق'), 'ar'),
]
