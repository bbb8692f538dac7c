/** A page from a chat in the app's window. In Electron, `Connection-Allowlist` does not apply to the app's own addresses. */
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { launchApp } from '../electron/launch-app.ts'
import { setUpWith } from '../kit/requires.ts'

const SOURCE =
  '<!doctype html><html><body><p>still</p><script>document.querySelector("p").textContent = "ran"</script></body></html>'

let page: Page
setUpWith('desktop', async (cleanup) => {
  page = await cleanup.use(await launchApp()).firstWindow()
  await page.locator('h1').first().waitFor()
})

it('runs a page’s script, although the app answers its own addresses for an isolated frame', async () => {
  // The stand-in serves the app over the network. An intercepted request does not use the network, as in Electron.
  await page.route('**/healthz', (route) =>
    route.request().frame().parentFrame() ? route.fulfill({ body: '' }) : route.fallback(),
  )
  await page.evaluate(async (body) => {
    const saved = await fetch('/api/v1/captures', {
      method: 'POST',
      headers: { 'content-type': 'application/octet-stream' },
      body,
    })
    history.pushState(null, '', `/c/${(await saved.json()).id}`)
  }, `You said:\nMake a page.\nChatGPT said:\n\`\`\`html\n${SOURCE}\n\`\`\``)
  await page.getByRole('button', { name: 'Run preview' }).click()
  expect(await page.frameLocator('iframe[title]').locator('p').textContent()).toBe('ran')
})
