/** A phone on the other machine of a test's network: a browser of a phone's size with certificates of its own. */
import { spawnSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import type { Network } from '../network/network.ts'
import { launchChromiumAt } from './chromium.ts'

export interface NetworkPhone extends AsyncDisposable {
  /** Opens an address in a browser that knows nothing yet but the certificates. */
  open(url: string): Promise<Page>
  /** Gets the certificate that the page offers, and installs it as a person would; answers its fingerprint. Closes all pages. */
  trust(page: Page): Promise<string>
}

export async function newNetworkPhone(network: Network): Promise<NetworkPhone> {
  const home = await mkdtemp(join(tmpdir(), 'vivim-phone-'))
  const launch = () => launchChromiumAt(home, (line) => network.at('phone', line))
  let browser: Browser = await launch()
  return {
    async open(url) {
      const page = await (await browser.newContext({ locale: 'en', viewport: { width: 390, height: 844 } })).newPage()
      await page.goto(url)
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
      // it reads them at its start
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

/** Has the browser whose home this is trust a root certificate. */
async function install(home: string, root: string): Promise<string> {
  const store = join(home, '.pki', 'nssdb')
  await mkdir(store, { recursive: true })
  const certutil = (...args: string[]) => {
    const ran = spawnSync('certutil', ['-d', `sql:${store}`, ...args], { encoding: 'utf8' })
    if (ran.status !== 0) throw new Error(ran.stderr)
    return ran.stdout
  }
  certutil('-N', '--empty-password')
  certutil('-A', '-t', 'C,,', '-n', 'vivim', '-i', root)
  return new X509Certificate(certutil('-L', '-n', 'vivim', '-a')).fingerprint256
}
