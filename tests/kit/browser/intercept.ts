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

/** Lets the node handle the page's next `verb` request to a URL, then drops the response. `lost` runs before the page notices. */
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
