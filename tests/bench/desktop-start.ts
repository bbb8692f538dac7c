/**
 * The desktop app over a store with many messages, in the stand-in for Electron (with `VIVIM_DESKTOP=electron` in the real
 * one): how long from its first line until a window shows the library, whether the window stays responsive for a person who
 * scrolls, reads and searches while a large export is imported, what the node uses when no window is left, and how long a click
 * on the tray then takes to show the library. `--import` says how large the export is, in messages: 1,250,000 are about 1 GB.
 *
 * There is no system's keychain here, which answers at once: the store's key file is sealed with a random secret that costs nothing
 * to work out. With a typed passphrase, which costs a quarter of a second, starts are measured beside.
 */
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { systemRandom } from '../../node-core/adapters/clock.ts'
import { openFileKeychain } from '../../node-core/adapters/keychain-file/keychain.ts'
import { imports } from '../../node-core/contract/api/library/imports.ts'
import { passphraseBytes, randomCost } from '../../node-core/crypto/passphrase.ts'
import { launchApp } from '../electron/launch-app.ts'
import { keepUsing } from './kit/busy-window.ts'
import { generatedExport } from './kit/exports.ts'
import { mebibytes, median, printFigures, rounded, say } from './kit/figures.ts'
import { memoryOf } from './kit/served.ts'
import { processorTime, stolenTime, storedNode } from './kit/stored.ts'

const targets = { shown: 1500, again: 100, task: 50, idleMemory: 160 * 2 ** 20, idleShare: 0.01 }
/** How long is waited before the node is looked at without windows, and how long it is looked at; milliseconds. */
const rest = { before: 20_000, during: 30_000 }

const { values } = parseArgs({
  options: {
    size: { type: 'string', default: '500000' },
    import: { type: 'string', default: '1250000' },
    seed: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '5' },
  },
})
const [size, imported, seed, rounds] = [values.size, values.import, values.seed, values.rounds].map(Number) as [
  number,
  number,
  number,
  number,
]

/** Notes when the first row of the library was on the screen, in milliseconds since 1970. */
const watch = `{
  const look = () => {
    if (!document.querySelector('a[href^="/c/"]')) return requestAnimationFrame(look)
    requestAnimationFrame(() => { globalThis.__shown = performance.timeOrigin + performance.now() })
  }
  requestAnimationFrame(look)
}`

const stored = await storedNode(await generatedExport(size, seed))
const file = await generatedExport(imported, seed + 1)
const folder = await mkdtemp(join(tmpdir(), 'vivim-bench-desktop-'))
try {
  await cp(stored.folder, folder, { recursive: true })
  // One start with nothing to measure: the files are in the system's memory, and the browser's profile is there.
  await started()
  const typed = [await started(), await started(), await started()].map(({ shown }) => rounded(shown))
  await sealCheaply()
  const starts: { shown: number; browser: number }[] = []
  for (let round = 0; round < rounds; round++) starts.push(await started())
  say(`shown after ${starts.map(({ shown }) => Math.round(shown)).join(', ')} ms`)

  const busy = await usedWhileImporting()
  const idle = await idleUse()
  const shown = median(starts.map((one) => one.shown))
  const longest = Math.max(0, ...busy.longTasks.map(({ milliseconds }) => milliseconds))
  const calm =
    idle !== undefined && idle.resident <= targets.idleMemory && idle.share <= targets.idleShare && idle.again <= targets.again
  printFigures({
    name: 'desktop-start',
    size: stored.messages,
    unit: 'ms',
    ours: shown,
    limit: null,
    target:
      `a window shows the library in ≤ ${targets.shown} ms; no task of its main thread > ${targets.task} ms during an import; ` +
      `without windows the node takes ≤ ${targets.idleShare * 100} % of a core and ≤ ${mebibytes(targets.idleMemory)} MiB, ` +
      `and a window is back ≤ ${targets.again} ms after a click on the tray`,
    ok: shown <= targets.shown && longest <= targets.task && calm,
    details: {
      shownMs: starts.map((one) => rounded(one.shown)),
      withTypedPassphraseMs: typed,
      ofThatStandInsBrowserMs: starts.map((one) => rounded(one.browser)),
      import: busy,
      idle: idle
        ? { ofCore: rounded(idle.share), MiB: mebibytes(idle.resident), againMs: rounded(idle.again) }
        : 'not measured: the app ended with its windows',
    },
  })
} finally {
  await rm(folder, { recursive: true, force: true, maxRetries: 5 })
}

async function sealCheaply(): Promise<void> {
  const passphrase = async () => passphraseBytes(await readFile(join(folder, 'passphrase'), 'utf8'))
  const options = { directory: join(folder, 'data'), random: systemRandom }
  const keychain = await openFileKeychain({ ...options, passphrase: await passphrase() })
  await keychain.changePassphrase(await passphrase(), await passphrase(), randomCost)
}

/**
 * Milliseconds from the app's first line until the library was on the screen, and those of them that the stand-in's browser took to
 * start: Electron's runs before that line.
 */
async function started(): Promise<{ shown: number; browser: number }> {
  await using app = await launchApp({ headless: true, folder, script: watch })
  const [startedAt, browser] = [await app.drive.startedAt(), await app.drive.browserTook()]
  // Who drives the page takes of the machine's time: only afterwards.
  while (!(await app.drive.windows())[0]?.visible) await setTimeout(50)
  await setTimeout(2000)
  const page = await app.firstWindow()
  await page.locator('a[href^="/c/"]').first().waitFor()
  const shown: number = await page.evaluate(() => Reflect.get(globalThis, '__shown'))
  return { shown: shown - startedAt, browser }
}

/** Opens the export with the app, and uses the window until all of it is in. */
async function usedWhileImporting() {
  await using app = await launchApp({ headless: true, folder })
  const page = await app.firstWindow()
  await page.locator('a[href^="/c/"]').first().waitFor()
  // The start is over by the time that a person has found their export.
  await setTimeout(2000)
  const run = async () => {
    const answer = await page.evaluate(async () => await (await fetch('/api/v1/imports')).json())
    const found = imports['imports.list'].output.parse(answer).items.find(({ name }) => name === basename(file.path))
    if (!found || (found.finished !== null && found.state !== 'done'))
      throw new Error(`The import is ${found?.state ?? 'missing'}.`)
    return found
  }
  say(`Importing ${file.messages} messages …`)
  const stolen = stolenTime()
  const { rounds, tasks } = await keepUsing(page, {
    begin: () => app.drive.tellApp('open-file', file.path),
    ended: async () => (await run()).state === 'done',
  })
  const { messages, started, finished } = await run()
  const seconds = rounded(((finished ?? Number.NaN) - started) / 1000)
  return { messages, seconds, stolenSeconds: rounded(stolenTime() - stolen), roundsOfUse: rounds, longTasks: tasks }
}

/**
 * The node’s resource use when no window is left: its share of a core, and bytes; and `again`, milliseconds from a click on the
 * tray until the library is on the screen. Undefined where the app ends with its windows.
 */
async function idleUse(): Promise<{ share: number; resident: number; again: number } | undefined> {
  await using app = await launchApp({ headless: true, folder })
  await (await app.firstWindow()).locator('a[href^="/c/"]').first().waitFor()
  // Without a known tray, the app asks once whether to keep running without windows. The answer is yes.
  await app.drive.answerNextDialog({ response: 0, checkboxChecked: true })
  for (const { id } of await app.drive.windows()) await app.drive.closeWindow(id)
  await setTimeout(rest.before)
  const pid = await app.nodePid().catch(() => undefined)
  if (pid === undefined) return undefined
  const before = processorTime(pid)
  await setTimeout(rest.during)
  const { resident } = memoryOf(pid)
  const share = (processorTime(pid) - before) / (rest.during / 1000)
  await (await app.firstWindow()).locator('a[href^="/c/"]').first().waitFor()
  const from = performance.now()
  await app.drive.clickTray(0, 'click')
  while (!(await app.drive.windows())[0]?.visible) await setTimeout(5)
  return { share, resident, again: performance.now() - from }
}
