/** The desktop app's node uses the proxy that Chromium finds in the system's settings. */
import { expect, it } from 'vitest'
import { launchApp } from '../electron/launch-app.ts'
import { goTo } from '../kit/browser/navigate.ts'
import { press } from '../kit/browser/social-browser.ts'
import { markOnboarded } from '../kit/desktop/onboarded.ts'
import { connectProxy } from '../kit/network/connect-proxy.ts'
import { requires } from '../kit/requires.ts'

it('asks the system’s proxy for the mail relay, and names its refusal on the Network page', async (test) => {
  await requires(test, 'desktop')
  using proxy = await connectProxy(0)
  proxy.rules.status = () => 403
  await using app = await launchApp({
    languages: ['en-GB'],
    prepare: markOnboarded,
    args: [`--proxy-server=127.0.0.1:${proxy.port}`],
    environment: { VIVIM_MAIL: 'true', VIVIM_MAIL_RELAYS: 'relay.invalid' },
  })
  const page = await app.firstWindow()
  await page.locator('h1').first().waitFor()
  await page.evaluate(async () => {
    const headers = { 'content-type': 'application/json' }
    await fetch('/api/v1/profile', { method: 'POST', headers, body: JSON.stringify({ handle: 'ada' }) })
  })
  await goTo(page, 'Settings')
  await page.getByRole('link', { name: 'Network' }).click()
  await press(page, 'Check the connection')
  const sentence = page.getByText(new RegExp(`The proxy .127.0.0.1:${proxy.port}. refuses the connection`))
  await expect.poll(() => sentence.count()).toBe(2)
  expect(proxy.requests.map(({ target }) => target)).toEqual(expect.arrayContaining(['relay.invalid:993', 'relay.invalid:443']))
})
