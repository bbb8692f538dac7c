/** Input methods for a page: mouse, keyboard only, and touch. Each waits for its target. */
import type { BrowserContextOptions, Locator, Page } from 'playwright-core'

export interface InputMethod {
  readonly name: string
  /** Browser options for this input method. */
  readonly context: BrowserContextOptions
  /** Presses a button, follows a link. */
  press(target: Locator): Promise<void>
  /** Focuses a field and types into it. */
  write(field: Locator, words: string): Promise<void>
}

/** No user would press Tab more often than this to reach an element. */
const furthest = 150

/** Focuses an element with Tab alone, wrapping around if needed. */
async function tabTo(target: Locator): Promise<void> {
  await target.waitFor()
  for (let stops = 0; stops < furthest; stops++) {
    if (await target.evaluate((element) => element === document.activeElement)) return
    await target.page().keyboard.press('Tab')
  }
  throw new Error(`Tab does not lead to ${target}.`)
}

export const mouse: InputMethod = {
  name: 'mouse',
  context: { viewport: { width: 1440, height: 900 } },
  press: (target) => target.click(),
  async write(field, words) {
    await field.click()
    await field.pressSequentially(words)
  },
}

export const keyboard: InputMethod = {
  name: 'keyboard',
  context: { viewport: { width: 1024, height: 700 } },
  async press(target) {
    await tabTo(target)
    await target.page().keyboard.press('Enter')
  },
  async write(field, words) {
    await tabTo(field)
    await field.page().keyboard.type(words)
  },
}

export const touch: InputMethod = {
  name: 'touch, on a phone',
  context: { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true },
  press: (target) => target.tap(),
  async write(field, words) {
    await field.tap()
    await field.page().keyboard.type(words)
  },
}

/** Presses a button that opens the file chooser, and chooses `paths`. */
export async function choose(page: Page, input: InputMethod, button: string, paths: string | string[]): Promise<void> {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), input.press(page.getByRole('button', { name: button }))])
  await chooser.setFiles(paths)
}
