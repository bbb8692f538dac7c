/** A shared file, written by the CLI without a profile or a running node, and opened from disk. */
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { firefox, type Tab, webkit } from '../kit/browser/other-browsers.ts'
import { agentSession, exportOf, image, richAnswer } from '../kit/exports/share-samples.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'

const machine = await newMachine()
const path = (name: string) => join(machine.folder, name)
const url = (name: string) => pathToFileURL(path(name)).href
let passphrase: string

beforeAll(async () => {
  const prompt = [image, { type: 'text', text: 'Why? `</script></style><script>document.title = 1</script>`' }]
  await writeFile(path('export.zip'), await exportOf('Tides', [prompt, richAnswer()]))
  await machine.done(['import', path('export.zip')])
  const [{ id }] = (await machine.done(['list', '--json'])).json().items
  await machine.done(['share', id, '--file', path('plain.html')])
  passphrase = (await machine.done(['share', id, '--file', path('locked.html'), '--encrypt', '--json'])).json().passphrase
  await writeFile(path('cut.html'), (await readFile(path('locked.html'))).subarray(0, -500))
})
afterAll(() => machine[Symbol.asyncDispose]())

/** The title, and whether the picture, the formula and the colours are really drawn. */
const drawn = `[
  document.title,
  document.querySelector('img')?.naturalWidth,
  document.querySelector('.v-display mfrac')?.getBoundingClientRect().height > 25,
  new Set([...document.querySelectorAll('pre span')].map((span) => getComputedStyle(span).color)).size > 3,
].join()`

async function opensBoth({ goto, evaluate }: Tab) {
  const submit = (text: string) =>
    evaluate(`(document.querySelector('input').value = '${text}', document.querySelector('button').click(), 0)`)
  const status = () => evaluate(`document.querySelector('[role=status]').textContent`)
  await goto(url('plain.html'))
  await expect.poll(() => evaluate(drawn)).toBe('Tides · VIVIM,128,true,true')
  await goto(url('cut.html'))
  await submit(passphrase)
  await expect.poll(status).toContain('changed or cut short')
  await goto(url('locked.html'))
  await submit('another passphrase')
  await expect.poll(status).toContain('passphrase is wrong')
  await submit(passphrase)
  await expect.poll(() => evaluate(drawn)).toBe('Tides · VIVIM,128,true,true')
}

it('renders a conversation shared as an HTML file offline in Chromium, without making any network request', async (context) => {
  await requires(context, 'chromium')
  await using browser = await launchChromium()
  const page = await browser.newPage({ offline: true, viewport: { width: 390, height: 844 } })
  const requests: string[] = []
  page.on('request', (request) => requests.push(request.url()))
  await opensBoth({ goto: (address) => page.goto(address), evaluate: (expression) => page.evaluate(expression) })
  expect(requests.filter((address) => !/^(?:file|data):/.test(address))).toEqual([])
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
  expect(await axeFindings(page)).toEqual([])
  const [copy] = await Promise.all([page.waitForEvent('download'), page.getByText('Save an unencrypted copy').click()])
  await copy.saveAs(path('copy.html'))
  expect((await machine.done(['import', path('copy.html')])).stdout).toContain('1 new')

  const preview = await browser.newPage({ javaScriptEnabled: false })
  await preview.goto(url('plain.html'))
  expect(await preview.getByRole('cell', { name: '384,400' }).isVisible()).toBe(true)
  await preview.goto(url('locked.html'))
  expect(await preview.getByRole('status').textContent()).toContain('Open it in a web browser')
})

it('shows a subagent’s steps and an untruncated file path on a phone screen, both in a share file and in the library', async (context) => {
  await requires(context, 'chromium')
  await using other = await newMachine()
  await writeFile(path('session.jsonl'), agentSession)
  await using node = await other.serve()
  await other.done(['import', path('session.jsonl')])
  const [{ id }] = (await other.done(['list', '--json'])).json().items
  await other.done(['share', id, '--file', path('session.html'), '--include', 'tools'])
  await using browser = await launchChromium()
  const page = await browser.newPage({ viewport: { width: 390, height: 844 } })
  await page.goto(node.link)
  await page.locator('a[href^="/c/"]').first().waitFor()
  for (const address of [`${node.origin}/c/${id}`, url('session.html')]) {
    await page.goto(address)
    // The summary comes after the text, and moves it down.
    if (address.startsWith(node.origin)) await page.getByRole('region', { name: 'Summary' }).waitFor()
    await page.locator('summary', { hasText: 'Sub-agent' }).click()
    const label = page.locator('.v-label', { hasText: 'watering-schedule.ts' })
    await label.waitFor()
    expect(await label.evaluate((element) => element.scrollWidth <= element.clientWidth)).toBe(true)
  }
})

it.for([
  ['firefox', firefox],
  ['webkit', webkit],
] as const)(
  'renders a conversation shared as a plain or passphrase-encrypted HTML file in the browser %s',
  async ([name, start], context) => {
    if (!soak) leaveOut(context, 'runs in the soak suite')
    await requires(context, name)
    await using cleanup = new AsyncDisposableStack()
    await opensBoth(await start(await mkdtemp(path(name)), cleanup))
  },
)

it('fits a table of three columns on a phone’s screen', async (context) => {
  await requires(context, 'chromium')
  const table = [
    '| Medicine | What it does | Watch out for |',
    '| - | - | - |',
    '| Ibuprofen | Reduces inflammation and pain for several hours | Stomach trouble, especially with [redacted health detail 2] |',
    '| Paracetamol | See https://medicines.example/paracetamol/dosage | Ask [redacted organization 1] about `maximum_daily_dose` |',
  ].join('\n')
  await writeFile(
    path('table.txt'),
    `You said:\nWhich painkiller should I take?\n\nChatGPT said:\nThey differ for [redacted name 1].\n\n${table}`,
  )
  await machine.done(['import', path('table.txt')])
  const { id } = (await machine.done(['list', '--json'])).json().items.find(({ title }) => title.includes('painkiller'))
  await machine.done(['share', id, '--file', path('table.html')])
  await using browser = await launchChromium()
  const page = await browser.newPage({ viewport: { width: 390, height: 844 } })
  await page.goto(url('table.html'))
  expect(await page.locator('.v-table').evaluate((box) => box.scrollWidth - box.clientWidth)).toBe(0)
  for (const cell of await page.getByRole('columnheader').all()) expect((await cell.boundingBox()).width).toBeGreaterThan(70)
  expect(await axeFindings(page)).toEqual([])
})
