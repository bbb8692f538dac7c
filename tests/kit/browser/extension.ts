/** The built extension in the system's Chromium. The packaged one is a headless shell, which loads no extensions. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { chromium, type Page } from 'playwright-core'
import { fromBufferPromise } from 'yauzl'
import { findProgram } from '../programs.ts'

async function until<T>(read: () => Promise<T | undefined>): Promise<T> {
  for (const end = Date.now() + 60_000; Date.now() < end; await setTimeout(10)) {
    const found = await read()
    if (found) return found
  }
  throw new Error(`Timed out: ${read}`)
}

/** Installs the extension that the node at `origin` offers. */
export async function extensionBrowser(folder: string, origin: string, proxyPort: number) {
  const unpacked = join(folder, 'extension')
  await mkdir(unpacked)
  const zip = await fromBufferPromise(Buffer.from(await (await fetch(`${origin}/vivim-extension.zip`)).arrayBuffer()))
  for await (const entry of zip.eachEntry())
    await writeFile(join(unpacked, entry.fileName), await buffer(await zip.openReadStreamPromise(entry)))
  const context = await chromium.launchPersistentContext(join(folder, 'profile'), {
    executablePath: findProgram('chromium') ?? 'chromium',
    env: { PATH: process.env['PATH'] ?? '', HOME: folder },
    ignoreDefaultArgs: ['--disable-extensions'],
    args: [
      `--load-extension=${unpacked}`,
      `--proxy-server=127.0.0.1:${proxyPort}`,
      '--enable-unsafe-extension-debugging',
      '--ignore-certificate-errors',
      '--disable-gpu',
    ],
  })
  context.setDefaultTimeout(60_000)
  const options = await until(async () => context.pages().find((page) => page.url().endsWith('/options.html')))
  const id = new URL(options.url()).host
  const cdp = await context.browser()?.newBrowserCDPSession()
  if (!cdp) throw new Error('No browser session.')
  const popups = async () => (await cdp.send('Target.getTargets')).targetInfos.filter(({ url }) => url.endsWith('/popup.html'))
  let lastId = 0

  /** Clicks the toolbar icon, which grants `activeTab` as a user's click does, and waits for the popup's result. */
  const click = async (page: Page) => {
    for (const { targetId } of await popups()) await cdp.send('Target.closeTarget', { targetId })
    await until(async () => (await popups()).length === 0)
    await page.bringToFront()
    const { targetInfos } = await cdp.send('Target.getTargets', { filter: [{ type: 'tab' }] })
    const tab = targetInfos.find(({ url }) => url === page.url())
    const started = performance.now()
    await cdp.send('Extensions.triggerAction', { id, targetId: tab?.targetId ?? '' })
    // Playwright does not list popups as pages.
    const { targetId } = await until(async () => (await popups())[0])
    const { sessionId } = await cdp.send('Target.attachToTarget', { targetId, flatten: false })
    async function send(method: string, params: object) {
      const id = ++lastId
      const { promise, resolve } = Promise.withResolvers<{ result?: { value?: string }; data?: string } | undefined>()
      const receive = ({ message }: { message: string }) => JSON.parse(message).id === id && resolve(JSON.parse(message).result)
      cdp?.on('Target.receivedMessageFromTarget', receive)
      await cdp?.send('Target.sendMessageToTarget', { sessionId, message: JSON.stringify({ id, method, params }) })
      return await promise.finally(() => cdp?.off('Target.receivedMessageFromTarget', receive))
    }
    const evaluate = async (expression: string) =>
      (await send('Runtime.evaluate', { expression, userGesture: true }))?.result?.value
    const text = await until(() => evaluate(`document.querySelector('button') ? document.body.innerText : ''`))
    const milliseconds = performance.now() - started
    return { text, milliseconds, send, press: () => evaluate(`void setTimeout(() => document.querySelector('button').click())`) }
  }

  return {
    context,
    options,
    click,
    /** Turns automatic saving on. A test cannot answer the browser's prompt, so it first allows the site in the browser's settings. */
    async saveAutomatically(host: string): Promise<void> {
      const settings = await context.newPage()
      await settings.goto('chrome://extensions')
      await settings.evaluate(`chrome.developerPrivate.addHostPermission('${id}', 'https://${host}/*')`)
      await settings.close()
      await options.getByLabel(host).check()
    },
    /** The badge on the icon, for the tab of a site that the extension may read. */
    badge: (page: Page): Promise<string> =>
      options.evaluate(
        `chrome.tabs.query({ url: '${page.url()}' }).then(([tab]) => tab ? chrome.action.getBadgeText({ tabId: tab.id }) : '')`,
      ),
    /** Connects from the extension's page, and returns the app's confirmation page. */
    async connect(): Promise<Page> {
      await options.getByLabel('Address of your VIVIM').fill(origin)
      const opened = context.waitForEvent('page')
      await options.getByRole('button', { name: 'Connect' }).click()
      return await opened
    },
    [Symbol.asyncDispose]: () => context.close(),
  }
}
