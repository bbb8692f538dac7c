/** A page from a chat in the app's window. In Electron, `Connection-Allowlist` does not apply to the app's own addresses. */
import type { Page, Request } from 'playwright-core'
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

it('runs a page’s script after the window has reached a server outside the app and the isolated frame has not', async () => {
  const probes: string[] = []
  const note = (outcome: string) => (request: Request) => {
    if (request.url().startsWith('http://127.0.0.1:'))
      probes.push(`${request.frame().parentFrame() ? 'frame' : 'window'} ${outcome}`)
  }
  page.on('response', (response) => note('reached')(response.request()))
  page.on('requestfailed', (request) => note(request.failure()?.errorText ?? '')(request))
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
  expect(probes).toEqual(['window reached', 'frame net::ERR_NETWORK_ACCESS_REVOKED'])
})
