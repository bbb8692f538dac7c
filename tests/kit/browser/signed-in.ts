/** A running node and a browser that is signed in to it: the setup of most browser tests. */
import type { BrowserContext, Page } from 'playwright-core'
import type { Machine, Serving } from '../nodes/machine.ts'
import { launchChromium } from './chromium.ts'

export interface SignedInBrowser extends AsyncDisposable {
  readonly machine: Machine
  readonly node: Serving
  /** Its pages are signed in. */
  readonly context: BrowserContext
  /** The page that opened the sign-in link. */
  readonly page: Page
}

/** Serves the machine's node and signs in to it. Disposing of the result closes the browser. */
export async function signedInBrowser(machine: Machine): Promise<SignedInBrowser> {
  await using undone = new AsyncDisposableStack()
  const node = await machine.serve()
  const browser = undone.use(await launchChromium())
  const context = await browser.newContext()
  const page = await context.newPage()
  await page.goto(node.link)
  await page.locator('h1').first().waitFor()
  const all = undone.move()
  return { machine, node, context, page, [Symbol.asyncDispose]: () => all.disposeAsync() }
}
