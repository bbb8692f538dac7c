/** The introduction's layout. */
import { it } from 'vitest'
import { signedInBrowser } from '../kit/browser/signed-in.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

it('keeps its buttons uncovered when a read fails', async (context) => {
  await requires(context, 'chromium')
  await using machine = await warmMachine()
  await using browser = await signedInBrowser(machine)
  const { page, node } = browser
  await page.route('**/api/v1/watched-folders/suggestions', (route) => route.fulfill({ status: 500, json: { code: 'internal' } }))
  await page.goto(`${node.origin}/welcome?step=import`)
  await page.locator('[data-error]').waitFor()
  // The windows are low, so that the buttons stick to the bottom edge.
  for (const width of [390, 900]) {
    await page.setViewportSize({ width, height: 480 })
    for (const button of await page.locator('[data-step-actions] button').all())
      await button.click({ trial: true, timeout: 5000 })
  }
})
