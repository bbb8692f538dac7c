/** The layout of the home and of a project's page with extreme content. `dom/home` has what they show. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { signedInBrowser } from '../kit/browser/signed-in.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'
import { claudeSession } from '../kit/social/sessions.ts'

/** Visible parts that reach beyond the sides of the window. */
const outside = (main: Element) =>
  [...main.querySelectorAll('a, button, h1, h2, h3, h4, p, small')]
    .filter((part) => {
      const { left, right, width } = part.getBoundingClientRect()
      return width > 1 && (left < 0 || right > innerWidth)
    })
    .map(({ textContent }) => textContent.slice(0, 40))

it('holds a title of 500 characters and 300 projects, at 1280 px, 700 px and a zoom of 200%', async (context) => {
  await requires(context, 'chromium')
  await using machine = await warmMachine()
  const folder = join(machine.folder, 'sessions')
  const now = Date.now()
  for (let n = 0; n < 300; n++) {
    const cwd = `/code/team${n}/${n === 0 ? 'w'.repeat(200) : 'cli'}`
    claudeSession(folder, { cwd, start: now - 60_000 - 2000 * n }).turn(`Fix bug ${n}`, `It was ${'x'.repeat(300)} all along.`)
  }
  await machine.done(['import', join(folder, '.claude', 'projects')])
  await using browser = await signedInBrowser(machine)
  const { page, node } = browser
  const [{ id, projectId }] = (await machine.done(['list', '--json'])).json().items
  await page.goto(`${node.origin}/c/${id}`)
  await page.getByRole('button', { name: 'Rename' }).click()
  await page.getByRole('textbox', { name: 'Title' }).fill('W'.repeat(500))
  await Promise.all([page.waitForResponse((one) => one.request().method() === 'PATCH'), page.keyboard.press('Enter')])

  for (const path of ['/overview', `/projects/${projectId}`]) {
    await page.setViewportSize({ width: 1280, height: 800 })
    await page.goto(node.origin + path)
    const content = page.locator(path === '/overview' ? '[data-home]' : 'main')
    await content.getByText('W'.repeat(500)).first().waitFor()
    expect(await axeFindings(page)).toEqual([])
    // A zoom of 200% halves the window in CSS pixels.
    for (const width of [1280, 700, 640, 350]) {
      await page.setViewportSize({ width, height: 400 })
      await expect.poll(() => content.evaluate(outside), { message: `${path} at ${width}` }).toEqual([])
    }
  }
})
