/** Labels that have little room at a phone's width. */
import { expect, it } from 'vitest'
import { signedInBrowser } from '../kit/browser/signed-in.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const overflow = (element: Element): number => element.scrollWidth - element.clientWidth

it('clips neither the home’s card nor People’s tabs at 390 px', async (context) => {
  await requires(context, 'chromium')
  await using machine = await warmMachine()
  async function add(prompt: string): Promise<void> {
    const session = claudeSession(machine.folder)
    session.turn(prompt, 'Done.')
    await machine.done(['import', session.path])
  }
  await add('Fix the cart')
  await using browser = await signedInBrowser(machine)
  const { page, node } = browser
  const posted = (path: RegExp) => page.waitForResponse((one) => one.request().method() === 'POST' && path.test(one.url()))
  await page.setViewportSize({ width: 390, height: 844 })
  await Promise.all([posted(/\/visits$/), page.reload()])
  await Promise.all([posted(/\/positions\//), page.locator('[data-conversation]').click()])
  await add('Add a test')
  await page.goto(node.origin)
  await page.getByText('Continue reading').waitFor()
  expect(await page.locator('small[data-new]').evaluate(overflow)).toBe(0)

  await machine.done(['profile', 'set', '--handle', 'ada'])
  await page.goto(`${node.origin}/people?list=blocked`)
  expect(await page.getByRole('button', { name: 'Blocked' }).locator('..').evaluate(overflow)).toBe(0)
})
