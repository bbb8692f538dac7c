import type { Page } from 'playwright-core'

/** Delays the page's requests to matching URLs until the returned function is called. */
export async function delayRequests(page: Page, address: RegExp): Promise<() => Promise<void>> {
  let release = () => {}
  const held = new Promise<void>((resolve) => {
    release = resolve
  })
  await page.route(address, async (route) => {
    await held
    await route.continue()
  })
  return async () => {
    release()
    await page.unrouteAll({ behavior: 'wait' })
  }
}

/** The node does what the page asks it next by `verb` at an address, and its answer is lost; `lost` comes before the page hears of it. */
export async function loseAnswer(page: Page, verb: string, address: RegExp, lost = async () => {}): Promise<void> {
  let done = false
  await page.route(address, async (route) => {
    if (done || route.request().method() !== verb) return await route.fallback()
    done = true
    await route.fetch()
    await lost()
    await route.abort('connectionreset')
  })
}
