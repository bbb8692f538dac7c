/**
 * Shared pages: the time from opening a file of `--size` units until its first turn is painted, beside the same for the
 * reader; the size of a 20-turn file; and the latency of `/healthz` while a 2,500-row table, nearly the largest that is formatted, is rendered for its public page.
 */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { exportOf, richAnswer } from '../kit/exports/share-samples.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { median, percentile, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const targets = { ratio: 2, bytes: 150_000, health: 100 }
/** A prompt and the six blocks of its answer. */
const UNITS_PER_TURN = 7
const { size, rounds } = readOptions({ size: 5000, seed: 1, rounds: 5 })
await using machine = await newMachine()
const node = await machine.serve(['--public-url', 'http://localhost'])
const { call } = socketClient(socketOf(machine), undefined)
await call('profile.set', { handle: 'ada' })

async function imported(title: string, turns: string[]) {
  const path = join(machine.folder, `${title}.zip`)
  await writeFile(path, await exportOf(title, turns))
  await machine.done(['import', path])
  return (await call('conversations.list', {})).items.filter((item) => item.title === title).map(({ id }) => id)
}
const talk = (turns: number) => Array.from({ length: turns }, (_, n) => [`Question ${n}`, richAnswer(n)]).flat()
const bytes = Buffer.byteLength((await call('shares.file', { items: await imported('short', talk(20)), withName: true })).html)

const rows = Array.from({ length: 2500 }, (_, n) => `| ${n} | row ${n} | ${n * 7} |`)
const table = await imported('table', ['A table, please', ['| a | b | c |', '| - | - | - |', ...rows].join('\n')])
const { id } = await call('shares.create', { items: table, policy: { public: true } })
await (await fetch(`${node.origin}/@ada`)).text()
let rendering = true
const page = timed(async () => (await fetch(`${node.origin}/@ada/${id}`)).text()).finally(() => {
  rendering = false
})
const health: number[] = []
while (rendering) {
  health.push((await timed(async () => (await fetch(`${node.origin}/healthz`)).text())).milliseconds)
  await setTimeout(5)
}
const { milliseconds: pageMs, result: html } = await page
if (html.split('<tr>').length !== rows.length + 2) throw new Error('The page does not show the table.')

const items = await imported('long', talk(Math.floor(size / UNITS_PER_TURN)))
const file = join(machine.folder, 'long.html')
const written = await timed(async () => writeFile(file, (await call('shares.file', { items })).html))
await using browser = await launchChromium()
const context = await browser.newContext()
const signIn = await context.newPage()
await signIn.goto(node.link)
await signIn.locator('a[href^="/c/"]').first().waitFor()
await signIn.close()

/** Milliseconds from the start of the navigation until `selector` is painted, and until the page has loaded. */
async function open(url: string, selector: string) {
  const tab = await context.newPage()
  await tab.addInitScript((wanted) => {
    const painted = new Promise((resolve) => {
      const look = () => requestAnimationFrame(document.querySelector(wanted) ? () => resolve(performance.now()) : look)
      look()
    })
    Object.assign(window, { painted })
  }, selector)
  await tab.goto(url)
  const loaded = await tab.evaluate(() => performance.now())
  const painted: number = await tab.evaluate(() => Reflect.get(window, 'painted'))
  await tab.close()
  return { painted, loaded }
}
const times = []
for (let round = 0; round < rounds; round++)
  times.push({
    file: await open(pathToFileURL(file).href, '.v-turn'),
    reader: await open(`${node.origin}/c/${items[0]}`, '[data-unit]'),
  })
const [ours, limit] = [median(times.map(({ file }) => file.painted)), median(times.map(({ reader }) => reader.painted))]
const slowest = Math.max(...health)
printFigures({
  name: 'share-page',
  size,
  unit: 'ms until the first turn is painted; the limit is the reader',
  ours,
  limit,
  target: `ratio ≤ ${targets.ratio}; 20 turns < ${targets.bytes} bytes; /healthz ≤ ${targets.health} ms`,
  ok: ours <= targets.ratio * limit && bytes < targets.bytes && slowest <= targets.health,
  details: {
    bytes,
    fileLoadedMs: rounded(median(times.map(({ file }) => file.loaded))),
    writeMs: rounded(written.milliseconds),
    tablePageMs: rounded(pageMs),
    health: { requests: health.length, p99: rounded(percentile(health, 0.99)), slowest: rounded(slowest) },
  },
})
