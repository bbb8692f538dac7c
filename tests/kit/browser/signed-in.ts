/** A running node and a browser that is signed in to it: the setup of most browser tests. */
import type { BrowserContext, Page } from 'playwright-core'
import { type Machine, newMachine, type Serving } from '../nodes/machine.ts'
import { launchChromium } from './chromium.ts'

export interface SignedInBrowser extends AsyncDisposable {
  readonly machine: Machine
  readonly node: Serving
  /** Its pages are signed in. */
  readonly context: BrowserContext
  /** The page that opened the sign-in link. */
  readonly page: Page
}

/** `prepare` runs on the machine before its node starts. Disposing of the result stops and removes everything. */
export async function signedInBrowser(
  prepare: (machine: Machine) => Promise<unknown> = async () => {},
): Promise<SignedInBrowser> {
  await using undone = new AsyncDisposableStack()
  const machine = undone.use(await newMachine())
  await prepare(machine)
  const node = await machine.serve()
  const browser = undone.adopt(await launchChromium(), (one) => one.close())
  const context = await browser.newContext()
  const page = await context.newPage()
  await page.goto(node.link)
  await page.locator('h1').first().waitFor()
  const all = undone.move()
  return { machine, node, context, page, [Symbol.asyncDispose]: () => all.disposeAsync() }
}
