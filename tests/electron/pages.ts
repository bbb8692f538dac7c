/** The pages of an app's windows, over a DevTools connection that can be reopened after a page's process was killed. */
import { type Browser, chromium, type Page } from 'playwright-core'

export interface Pages {
  /** The page of a window, by the browser's name for it. */
  pageOf(target: string): Promise<Page>
  /** Lets go of the browser, which ends with the app. */
  detach(): Promise<void>
}

export interface PagesOptions {
  /** Where DevTools listen. */
  endpoint(): Promise<string>
  /** Everything that the app printed. */
  output(): string
  /** The browser is Electron, which accepts none of Playwright's default setup. */
  readonly bare?: boolean
}

/** Half of it is too little for a busy machine, in milliseconds. */
const timeoutMs = 60_000

export function pagesAt({ endpoint, output, bare = false }: PagesOptions): Pages {
  let browser: Browser | undefined
  const connect = async () => {
    browser ??= await chromium.connectOverCDP(await endpoint(), { timeout: timeoutMs, noDefaults: bare }).catch((cause) => {
      throw new Error(`The app’s browser does not answer:\n${output()}`, { cause })
    })
    browser.contexts()[0]?.setDefaultTimeout(timeoutMs)
    return browser
  }
  return {
    async pageOf(target) {
      for (const until = performance.now() + timeoutMs; performance.now() < until;) {
        for (const context of (await connect()).contexts())
          for (const page of context.pages()) if ((await targetOf(page, bare)) === target) return page
        await new Promise((resolve) => setTimeout(resolve, 20))
      }
      throw new Error(`The window’s page did not come:\n${output()}`)
    },
    async detach() {
      await browser?.close().catch(() => undefined)
      browser = undefined
    },
  }
}

const targets = new WeakMap<Page, string>()
async function targetOf(page: Page, bare: boolean): Promise<string | undefined> {
  const known = targets.get(page)
  if (known !== undefined) return known
  try {
    const session = await page.context().newCDPSession(page)
    const { targetInfo } = await session.send('Target.getTargetInfo')
    // A page that is typed into behaves as one that a person looks at, for as long as the session lasts.
    if (bare) await session.send('Emulation.setFocusEmulationEnabled', { enabled: true })
    else await session.detach()
    targets.set(page, targetInfo.targetId)
    return targetInfo.targetId
  } catch {
    // A page that is being closed.
    return undefined
  }
}
