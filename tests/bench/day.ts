/**
 * One person's day in Chromium, just after a start. The node has `--size` conversations and as many posts. For every 50 of them it
 * has a contact who is offline, and five mails that wait on a relay. Each action is compared with the same on a small, idle node
 * with networking off. The main thread's stalls count from when the node is ready until it has collected all its mail.
 *
 * Each action includes loading its screen's code. The node delays its mail by up to ten seconds while the app makes requests, so most
 * of it is read after the last action. The reply is to a public post and the chat is a direct one, so neither waits for that mail.
 * The share to the user's own circle is timed until it is stored, and leaves once the mail is read. The contacts are real nodes, but
 * their older posts are written straight into the feed.
 *
 * Needs root, Postfix and Dovecot. The first run takes minutes to build the accounts, and keeps them for a day in
 * `node_modules/.cache/vivim`. `--profile` writes a CPU profile of each of the large node's threads, and the times of its stalls,
 * actions and requests.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { stripTypeScriptTypes } from 'node:module'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { launchChromium } from '../kit/browser/chromium.ts'
import { until } from '../kit/mail/nodes.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import { linkOf } from '../screens/sign-in.ts'
import { type Account, accountWith, PER_CONTACT } from './kit/day/account.ts'
import { actions, type Timing } from './kit/day/actions.ts'
import type { Stall } from './kit/day/stalls.child.ts'
import { copyOf, prepareEnvironment, restartInNamespace, serveOptions, silenceContacts } from './kit/day/surroundings.ts'
import { benchFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { type Served, serve } from './kit/served.ts'
import { processorTime, quiet } from './kit/stored.ts'

const targets = { action: 1.5, stallMs: 50 }
const FEW_CONTACTS = 2
const { size, rounds, has } = readOptions({ size: 5000, seed: 1, rounds: 3 }, ['profile', 'in-namespace'])
const contacts = Math.max(FEW_CONTACTS, Math.ceil(size / PER_CONTACT))
// Every thread of the node imports this. As TypeScript, it would make each of them load Node's TypeScript compiler first.
const probeCode = stripTypeScriptTypes(await readFile(new URL('kit/day/stalls.child.ts', import.meta.url), 'utf8'))
const probe = ['--import', `data:text/javascript,${encodeURIComponent(probeCode)}`]
const profiles = join(benchFolder, `profiles-${process.pid}`)

if (!has('in-namespace')) restartInNamespace()

async function goThroughDay(browser: Browser, node: Served, account: Account): Promise<Map<string, Timing>> {
  await using context = await browser.newContext({ viewport: { width: 1440, height: 900 }, reducedMotion: 'reduce' })
  const page = await context.newPage()
  // At its root address, the app would open the feed, which is the first action. The help starts no work on the node.
  const link = new URL(await linkOf(node))
  await page.goto(`${link.origin}/help${link.hash}`)
  await page.getByRole('navigation').getByRole('link', { name: 'Library' }).first().click()
  await page.locator('a[href^="/c/"]').first().waitFor()
  return new Map(await Array.fromAsync(actions(page, account)))
}

async function idleDay(browser: Browser, account: Account): Promise<Map<string, Timing>> {
  await using cleanup = new AsyncDisposableStack()
  const node = cleanup.adopt(await serve(await copyOf(account, cleanup)), ({ stop }) => stop())
  await quiet(node)
  return await goThroughDay(browser, node, account)
}

async function busyDay(browser: Browser, account: Account) {
  await using cleanup = new AsyncDisposableStack()
  const relay = cleanup.use(await mailRelay({ from: account.relay }))
  const folder = await copyOf(account, cleanup, relay)
  const waiting = (): Promise<number> => relay.stored(account.address)
  const mails = await waiting()
  const flags = has('profile') ? [...probe, '--cpu-prof', `--cpu-prof-dir=${profiles}`] : probe
  const node = await serve(folder, flags, serveOptions)
  cleanup.defer(node.stop)
  const times = await goThroughDay(browser, node, account)
  const mailsLeft = await waiting()
  await until(async () => (await waiting()) === 0, 300_000)
  const end = Number(process.hrtime.bigint()) / 1e6
  const cpuSeconds = processorTime(node.pid)
  await node.stop()
  const all: Stall[] = JSON.parse(await readFile(join(folder, 'stalls.json'), 'utf8'))
  // A stall that began during the start counts from when the node was ready.
  const stalls = all
    .filter(({ at, ms }) => at + ms > node.readyAt && at < end)
    .map((stall) => {
      const ms = Math.min(stall.ms, stall.at + stall.ms - node.readyAt)
      return { at: Math.max(stall.at, node.readyAt), ms, cpuMs: Math.min(stall.cpuMs, ms), gcMs: Math.min(stall.gcMs, ms) }
    })
  if (has('profile'))
    for (const [name, list] of Object.entries({ stalls, actions: [...times].map(([action, timing]) => ({ action, ...timing })) }))
      await writeFile(join(profiles, `${name}-${node.pid}.json`), JSON.stringify(list))
  const facts = {
    stallMs: rounded(Math.max(0, ...stalls.map(({ ms }) => ms))),
    stallCpuMs: rounded(Math.max(0, ...stalls.map(({ cpuMs }) => cpuMs))),
    stallsOverTarget: stalls.filter(({ ms }) => ms > targets.stallMs).length,
    longestStalls: stalls
      .toSorted((a, b) => b.ms - a.ms)
      .slice(0, 3)
      .map(({ at, ms, cpuMs, gcMs }) => ({
        afterSeconds: rounded((at - node.readyAt) / 1000),
        ms: rounded(ms),
        cpuMs: rounded(cpuMs),
        gcMs: rounded(gcMs),
      })),
    mails,
    mailsLeft,
    collectedSeconds: rounded((end - node.readyAt) / 1000),
    cpuSeconds,
  }
  return { times, facts }
}

await using running = new AsyncDisposableStack()
await prepareEnvironment(running)
const [small, large] = [await accountWith(FEW_CONTACTS), await accountWith(contacts)]
await silenceContacts(contacts)
if (has('profile')) say(`CPU profiles go to ${profiles}`)
const browser = running.use(await launchChromium())
const runs: ({ idle: Map<string, Timing> } & Awaited<ReturnType<typeof busyDay>>)[] = []
for (let round = 1; round <= rounds; round++) {
  say(`Round ${round} …`)
  const idle = await idleDay(browser, small)
  say(`Small node, ms: ${[...idle.values()].map(({ ms }) => Math.round(ms)).join(' ')}`)
  const busy = await busyDay(browser, large)
  say(
    `Large node, ms: ${[...busy.times.values()].map(({ ms }) => Math.round(ms)).join(' ')}; longest stall ${busy.facts.stallMs}`,
  )
  runs.push({ idle, ...busy })
}

const rows = [...(runs[0]?.times.keys() ?? [])].map((action) => {
  const of = (side: 'times' | 'idle'): number => median(runs.map((run) => run[side].get(action)?.ms ?? Number.NaN))
  return { action, ms: rounded(of('times')), idleMs: rounded(of('idle')), ratio: rounded(of('times') / of('idle')) }
})
for (const { action, ms, idleMs, ratio } of rows) say(`${action}: ${ratio}× (${ms} ms against ${idleMs})`)
const worst = Math.max(...rows.map(({ ratio }) => ratio))
const stallMs = Math.max(...runs.map(({ facts }) => facts.stallMs))
printFigures({
  name: 'day',
  size,
  unit: 'the highest ratio of an action',
  ours: worst,
  limit: null,
  target: `each action ≤ ${targets.action}× that on a small, idle node; no stall over ${targets.stallMs} ms`,
  ok: worst <= targets.action && stallMs <= targets.stallMs,
  details: { stallMs, rows, rounds: runs.map(({ facts }) => facts) },
})
