/** The languages that the desktop app checks what is written in, as the app would name them. */
import { bridgeTo } from '../kit/desktop/app-bridge.ts'
import { at, type Scene } from './scene.ts'

const available = ['ar', 'de', 'en-GB', 'en-US', 'es', 'es-419', 'ja', 'pt-BR', 'sr', 'uk']
const scene = (name: string, languages: readonly string[], language = 'en'): Scene => ({
  name: `settings-spelling-${name}`,
  node: 'sample',
  preferences: { language },
  async play(page, stage) {
    // The page stays for every size; it is made the app's once.
    if (page.url() === 'about:blank')
      await bridgeTo(page, (await stage.http()).token, { 'spelling.get': { languages, available } })
    await at(page, stage, '/settings/language')
    await page.getByRole('combobox').scrollIntoViewIfNeeded()
    await page.locator('#main').evaluate((main) => main.scrollTo(0, main.scrollHeight))
  },
})

export const spellingScenes: readonly Scene[] = [
  scene('none', []),
  scene('some', ['en-GB', 'de', 'pt-BR']),
  scene('german', ['en-GB', 'de', 'pt-BR'], 'de'),
  scene('arabic', ['en-GB', 'ar'], 'ar'),
]
