/**
 * The time from starting a node with `--size` waiting mails until the first of their posts is in the feed, in Chromium. The limit is
 * the same start with an empty mailbox, until the feed shows its older posts. The browser is already running, and the keychain
 * opens at once, as the desktop app's does.
 *
 * Needs root, Postfix and Dovecot. `--profile` writes a CPU profile of each start with mail.
 */
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { launchChromium } from '../kit/browser/chromium.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import { linkOf } from '../screens/sign-in.ts'
import { type Account, accountWith, MAILS_PER_CONTACT, WAITING } from './kit/day/account.ts'
import { copyOf, prepareEnvironment, restartInNamespace, serveOptions, silenceContacts } from './kit/day/surroundings.ts'
import { benchFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { serve } from './kit/served.ts'

const TARGET = 1.5
const { size, rounds, has } = readOptions({ size: 20, seed: 1, rounds: 5 }, ['profile', 'in-namespace'])
const contacts = Math.ceil(size / MAILS_PER_CONTACT)
const profiles = join(benchFolder, `profiles-${process.pid}`)
if (!has('in-namespace')) restartInNamespace()

/** Runs in the page for each frame. Posts that wait behind the list's button need a press, as they would from a person. */
function showsPost(text: string): boolean {
  document.querySelector<HTMLElement>('main [role=status] > button')?.click()
  return [...document.querySelectorAll('main article[data-post]')].some((post) => post.textContent.includes(text))
}

/** Milliseconds until the node is ready, the feed shows any post, and it shows the one that was waited for. */
async function start(browser: Browser, account: Account, hasMail: boolean): Promise<Record<'ready' | 'feed' | 'shown', number>> {
  await using cleanup = new AsyncDisposableStack()
  const relay = cleanup.use(await mailRelay({ from: account.relay }))
  if (!hasMail) await relay.expire()
  const folder = await copyOf(account, cleanup, relay)
  const context = cleanup.use(await browser.newContext({ viewport: { width: 1440, height: 900 }, reducedMotion: 'reduce' }))
  const page = await context.newPage()
  const flags = has('profile') && hasMail ? ['--cpu-prof', `--cpu-prof-dir=${profiles}`] : []
  const began = performance.now()
  const elapsed = (): number => Math.round(performance.now() - began)
  const node = await serve(folder, flags, serveOptions)
  cleanup.defer(node.stop)
  const ready = elapsed()
  const link = new URL(await linkOf(node))
  await page.goto(`${link.origin}/feed${link.hash}`, { waitUntil: 'commit' })
  const [feed = 0, shown = feed] = await Promise.all(
    (hasMail ? ['', WAITING] : ['']).map((text) => page.waitForFunction(showsPost, text).then(elapsed)),
  )
  return { ready, feed, shown }
}

await using running = new AsyncDisposableStack()
await prepareEnvironment(running)
const account = await accountWith(contacts)
await silenceContacts(contacts)
if (has('profile')) say(`CPU profiles go to ${profiles}`)
const browser = running.use(await launchChromium())
// The first start fills the system's caches.
await start(browser, account, false)
const runs: Record<'alone' | 'withMail', Awaited<ReturnType<typeof start>>>[] = []
for (let round = 1; round <= rounds; round++) {
  runs.push({ alone: await start(browser, account, false), withMail: await start(browser, account, true) })
  say(`Round ${round}, ms: ${JSON.stringify(runs.at(-1))}`)
}
const [ours, limit] = [median(runs.map(({ withMail }) => withMail.shown)), median(runs.map(({ alone }) => alone.shown))]
printFigures({
  name: 'mail-start',
  size: contacts * MAILS_PER_CONTACT,
  unit: 'ms',
  ours,
  limit,
  target: `≤ ${TARGET} × the start with an empty mailbox`,
  ok: ours <= TARGET * limit,
  details: { ratios: runs.map(({ alone, withMail }) => rounded(withMail.shown / alone.shown)) },
})
