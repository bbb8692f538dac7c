/** A phone on the second machine of a test network: a phone-sized browser with its own certificate store. */
import { spawnSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import type { Network } from '../network/network.ts'
import { launchChromiumAt, launchProfileAt } from './chromium.ts'

export interface NetworkPhone extends AsyncDisposable {
  /** Opens a URL in a browser that has no state but its certificates, unless the phone `remembers`. */
  open(url: string): Promise<Page>
  /** Installs the certificate that the page offers, as a user would, and returns its fingerprint. Closes all pages. */
  trust(page: Page): Promise<string>
}

const handset = {
  locale: 'en',
  viewport: { width: 390, height: 844 },
  hasTouch: true,
  isMobile: true,
  userAgent: 'Mozilla/5.0 (Linux; Android 15) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36',
}

export async function newNetworkPhone(network: Pick<Network, 'at'>, { remembers = false } = {}): Promise<NetworkPhone> {
  const home = await mkdtemp(join(tmpdir(), 'vivim-phone-'))
  const place = (line: readonly string[]) => network.at('phone', line)
  const launch = () => (remembers ? launchProfileAt(home, place, handset) : launchChromiumAt(home, place))
  let browser = await launch()
  return {
    async open(url) {
      const page = await ('newContext' in browser ? await browser.newContext(handset) : browser).newPage()
      await page.goto(url, { waitUntil: 'domcontentloaded' })
      return page
    },
    async trust(page) {
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('link', { name: 'Get the certificate' }).click(),
      ])
      const root = join(home, download.suggestedFilename())
      await download.saveAs(root)
      const fingerprint = await install(home, root)
      // The browser reads certificates only at startup.
      await browser.close()
      browser = await launch()
      return fingerprint
    },
    async [Symbol.asyncDispose]() {
      await browser.close()
      await rm(home, { recursive: true, force: true })
    },
  }
}

/** Makes the browser with this home folder trust a root certificate. */
async function install(home: string, root: string): Promise<string> {
  const store = join(home, '.pki', 'nssdb')
  await mkdir(store, { recursive: true })
  const certutil = (...args: string[]) => {
    const ran = spawnSync('certutil', ['-d', `sql:${store}`, ...args], { encoding: 'utf8' })
    if (ran.status !== 0) throw new Error(ran.stderr)
    return ran.stdout
  }
  if (!existsSync(join(store, 'cert9.db'))) certutil('-N', '--empty-password')
  const { fingerprint256 } = new X509Certificate(await readFile(root))
  certutil('-A', '-t', 'C,,', '-n', fingerprint256.replaceAll(':', ''), '-i', root)
  return fingerprint256
}
