/** The desktop app's switch that lets the person's network reach the node: where pairing needs it, and in the settings. */
import type { Page } from 'playwright-core'
import { bridgeTo } from '../kit/desktop/app-bridge.ts'
import { at, type Scene, withoutWatching } from './scene.ts'

/** The status of a node that is open to a network. */
const open = {
  addresses: ['https://192.168.1.20:4747', 'https://desk.local:4747'],
  certificate: { page: 'http://192.168.1.20:4747', fingerprint: Array(32).fill('A7').join(':') },
}
const answerAsOpen = (page: Page, token: string) =>
  page.route('**/api/v1/pairings', async (route) => {
    if (route.request().method() !== 'GET') return await route.fallback()
    const response = await route.fetch({ headers: { ...route.request().headers(), authorization: `Bearer ${token}` } })
    await route.fulfill({ response, json: { ...(await response.json()), ...open } })
  })

const scene = (name: string, what: { pairing: boolean; open: boolean }, language = 'en'): Scene => ({
  name: `network-${name}`,
  node: 'sample',
  preferences: { language },
  async play(page, stage) {
    // The page stays for every size; it is made the app's once.
    if (page.url() === 'about:blank') {
      const { token } = await stage.http()
      await bridgeTo(page, token, {})
      await withoutWatching(page)
      if (what.open) await answerAsOpen(page, token)
    }
    await at(page, stage, '/settings/devices')
    const toggle = page.locator('#main').getByRole('checkbox')
    await toggle.waitFor()
    if (!what.pairing) return await toggle.scrollIntoViewIfNeeded()
    await page.locator('#main').getByRole('button').first().click()
    await page.getByRole('dialog').locator('output').waitFor()
  },
})

export const networkScenes: readonly Scene[] = [
  scene('closed', { pairing: false, open: false }),
  scene('open', { pairing: false, open: true }),
  scene('pairing-closed', { pairing: true, open: false }),
  scene('pairing-open', { pairing: true, open: true }),
  scene('pairing-closed-german', { pairing: true, open: false }, 'de'),
  scene('closed-arabic', { pairing: false, open: false }, 'ar'),
]
