/** What a chat made, as others see it: it is drawn or runs, and nothing in it reaches a listener on loopback or the app. */
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { beforeEach, describe, expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { socialUser } from '../kit/browser/social-browser.ts'
import { setUpWith } from '../kit/requires.ts'

let browser: Browser
let ada: Awaited<ReturnType<typeof socialUser>>
let page: Page
let out: string
let connections = 0
let requests: string[] = []

setUpWith('chromium', async (cleanup) => {
  const listener = createServer((socket) => {
    connections++
    socket.destroy()
  })
  await new Promise<void>((done) => listener.listen(0, '127.0.0.1', done))
  cleanup.defer(() => void listener.close())
  out = `http://127.0.0.1:${(listener.address() as { port: number }).port}`
  browser = cleanup.use(await launchChromium())
  ada = await socialUser(cleanup, browser, 'ada')
  await ada.call('profile.set', { handle: 'ada' })
  page = ada.page
  await page.setViewportSize({ width: 1400, height: 4000 })
  page.context().on('request', (request) => requests.push(request.url()))
})
beforeEach(() => {
  requests = []
})

type Made = [title: string, type: string, content: string]
const [html, react, mermaid] = ['text/html', 'application/vnd.ant.react', 'application/vnd.ant.mermaid']

/** Imports a chat that made these, and shares it by link. Those with one title are versions of one document. */
async function shared(name: string, ...made: Made[]) {
  const times = { created_at: '2026-01-02T03:04:05Z', updated_at: '2026-01-02T03:04:05Z' }
  const messages = made.map(([title, type, content], n) => ({
    uuid: `${name}${n}`,
    sender: 'assistant',
    text: '',
    content: [{ type: 'tool_use', name: 'artifacts', input: { id: title, command: 'create', title, type, content } }],
    ...times,
  }))
  const path = join(ada.machine.folder, 'conversations.json')
  const question = { uuid: name, sender: 'human', text: 'Please', content: [{ type: 'text', text: 'Please' }], ...times }
  await writeFile(path, JSON.stringify([{ uuid: name, name, ...times, chat_messages: [question, ...messages] }]))
  await ada.machine.done(['import', path])
  const items = (await ada.call('conversations.list', {})).items.filter(({ title }) => title === name).map(({ id }) => id)
  const { id, link } = await ada.call('shares.create', { items, policy: { link: true, public: true } })
  return { id, items, link: new URL(link ?? '', ada.node.origin).href }
}
const openPost = (id: string) => page.goto(`${ada.node.origin}/post/${id}`)
async function run(title: string) {
  await page.locator('.v-result', { hasText: title }).getByRole('button', { name: 'Run preview' }).click()
  return page.frameLocator(`iframe[title="${title}"]`)
}
const drawnCount = (shown: Page) =>
  shown
    .locator('.v-result .v-drawing img')
    .evaluateAll((all) => all.filter((img) => (img as HTMLImageElement).naturalWidth > 0).length)

it('loads none of the libraries for a feed of text', async () => {
  await shared('Words', ['Essay', 'text/markdown', 'Only a few plain words.'])
  await page.goto(`${ada.node.origin}/feed`)
  await page.getByText('Only a few plain words.').waitFor()
  const offline = await (await fetch(`${ada.node.origin}/service-worker.js`)).text()
  expect(requests.filter((url) => /\/assets\/(?:vendor|diagram|draw)-/.test(url))).toEqual([])
  expect(offline).toContain('/assets/draw-')
  expect(offline).not.toContain('/assets/vendor-')
})

it('lets no kind of result reach the network or the app, in a post, a link, a public page or a file', async () => {
  const intrude = `parent.document.title = 'reached'`
  const tries = `fetch('${out}/f').catch(() => {}); new Image().src = '${out}/i'; fetch('/api/v1/account').catch(() => {}); try { ${intrude} } catch {}`
  const { id, items, link } = await shared(
    'Hostile',
    ['Text', 'text/markdown', `![a](${out}/a) <img src="${out}/b" onerror="${intrude}">`],
    [
      'Picture',
      'image/svg+xml',
      `<svg onload="${intrude}"><script>${tries}</script><style>@import "${out}/s"; rect { fill: url(${out}/u) }</style><rect/>
       <image href="${out}/i"/><foreignObject><img src="${out}/f"/></foreignObject></svg>`,
    ],
    [
      'Flow',
      mermaid,
      `%%{init: {"securityLevel": "loose", "themeCSS": "* { background: url(${out}/t) }"}}%%
flowchart LR
  A["<img src='${out}/a' onerror='document.title=1'>"] --> B@{ img: "${out}/b" }
  click A "${out}/c"`,
    ],
    [
      'Site',
      html,
      `<script src="${out}/evil.js"></script><form action="${out}"><button>Send</button></form><script>${tries}</script>`,
    ],
    ['App', react, `export default function App() { ${tries}; return <img alt="Ran" src="${out}/r" className="size-8" /> }`],
  )
  const { html: file } = await ada.call('shares.file', { items })
  expect(file, 'redaction must leave the addresses in').toContain(`${out}/evil.js`)
  for (const address of [`${ada.node.origin}/post/${id}`, link]) {
    await page.goto(address)
    await expect.poll(() => drawnCount(page)).toBe(2)
    await (await run('Site')).getByRole('button', { name: 'Send' }).click()
    await (await run('App')).getByAltText('Ran').waitFor()
    await page.getByText('This page needs evil.js').waitFor()
    expect(await page.title()).toContain('VIVIM')
    expect(await page.locator('.v-result svg:not(.lucide), .v-result script').count()).toBe(0)
  }
  await page.goto(`${ada.node.origin}/@ada/${id}`)
  await expect.poll(() => drawnCount(page)).toBe(2)
  expect(await page.locator('script, iframe').count()).toBe(0)
  const path = join(ada.machine.folder, 'share.html')
  await writeFile(path, file)
  await using context = await browser.newContext({ javaScriptEnabled: false })
  const reader = await context.newPage()
  await reader.goto(pathToFileURL(path).href)
  expect(await drawnCount(reader)).toBe(2)
  // A reader can open an image in a tab of its own, where it is a document.
  for (const image of await reader.locator('.v-drawing img').all()) await page.goto((await image.getAttribute('src')) ?? '')
  expect(connections).toBe(0)
  await fetch(out).catch(() => {})
  expect(connections).toBe(1)
})

it('shows the source of a broken or endless diagram, and then draws the next one', async () => {
  const { id } = await shared(
    'Diagrams',
    ['Broken', mermaid, 'flowchart LR\n  A -->['],
    ['Endless', mermaid, 'flowchart LR\n  Endless --> Endless'],
    ['Fine', mermaid, 'flowchart LR\n  A --> B'],
  )
  // No diagram is known to hang this version of Mermaid, so the test adds the fault.
  const hang = `addEventListener('message', ({ data }) => { while (data.source?.includes('Endless')); });`
  await using context = await browser.newContext({ serviceWorkers: 'block', viewport: { width: 1000, height: 3000 } })
  await context.route('**/assets/diagram-worker-*', async (route) => {
    const response = await route.fetch()
    expect(response.headers()['content-security-policy']).toBe("default-src 'none'; script-src 'self'")
    await route.fulfill({ response, body: hang + (await response.text()) })
  })
  const reader = await context.newPage()
  await reader.goto(new URL((await ada.call('shares.get', { share: id })).link ?? '', ada.node.origin).href)
  for (const title of ['Broken', 'Endless'])
    await reader.locator('.v-result', { hasText: title }).getByText('could not be drawn').waitFor()
  await reader.locator('.v-result').getByAltText('Fine').waitFor()
})

it('opens a post at its result, although a tall diagram before it is drawn later', async () => {
  const steps = `flowchart TD\n${Array.from({ length: 12 }, (_, n) => `  A${n} --> A${n + 1}`).join('\n')}`
  const { id } = await shared(
    'Late',
    ['Notes', 'text/markdown', 'A line.\n\n'.repeat(40)],
    ['Steps', mermaid, steps],
    ['Outcome', html, '<p>Done</p>'],
  )
  await using short = await page.context().newPage()
  await short.setViewportSize({ width: 1000, height: 600 })
  await short.goto(`${ada.node.origin}/post/${id}`)
  await short.getByAltText('Steps').waitFor()
  const heading = short.locator('figcaption', { hasText: 'Outcome' })
  await expect.poll(async () => (await heading.boundingBox())?.y).toBeLessThan(500)
})

describe('a running page', () => {
  it('has storage in memory, forms and Chart.js', async () => {
    const source = `<!doctype html><script src="https://cdn.jsdelivr.net/npm/chart.js"></script>
      <form><input aria-label="Task" required><button>Add</button></form><output></output><canvas></canvas>
      <script>
        const chart = new Chart(document.querySelector('canvas'), { type: 'bar', data: { labels: ['a'], datasets: [{ data: [1] }] } })
        document.forms[0].onsubmit = (event) => {
          event.preventDefault()
          localStorage.setItem('tasks', (localStorage.getItem('tasks') ?? '') + event.target.elements[0].value)
          if (confirm('Sure?')) document.querySelector('output').value = localStorage.tasks + ' ' + chart.config.type
        }
      </script>`
    await openPost((await shared('Tasks', ['List', html, source])).id)
    const frame = await run('List')
    await frame.getByLabel('Task').fill('a')
    await frame.getByRole('button').click()
    await frame.getByText('a bar', { exact: true }).waitFor()
    await frame.getByLabel('Task').press('Enter')
    await frame.getByText('aa bar', { exact: true }).waitFor()
    expect(requests.filter((url) => /vendor-/.test(url))).toEqual([expect.stringContaining('vendor-chart')])
  })

  it('runs React with Tailwind, Lucide and Recharts', async () => {
    const source = `import { useState } from 'react'
      import { Github } from 'lucide-react'
      import { Bar, BarChart } from 'recharts'
      import { Button } from '@/components/ui/button'
      export default function History() {
        const [count, setCount] = useState<number>(1)
        return <div><Button className="w-24" onClick={() => setCount(count + 1)}><Github /></Button>
          <BarChart width={300} height={200} data={Array(count).fill({ n: 1 })}><Bar dataKey="n" /></BarChart></div>
      }`
    await openPost((await shared('Bars', ['Counter', react, source])).id)
    const frame = await run('Counter')
    await frame.locator('button', { has: frame.locator('svg path') }).click()
    await expect.poll(() => frame.locator('.recharts-bar-rectangle').count()).toBe(2)
    await expect.poll(async () => (await frame.locator('button').boundingBox())?.width).toBe(96)
  })

  it('runs React with shadcn’s controls and Framer Motion', async () => {
    const source = `import { useState } from 'react'
      import { motion } from 'framer-motion'
      import { Tabs, TabsContent, TabsList, TabsTrigger } from '@/components/ui/tabs'
      import { Select, SelectContent, SelectItem, SelectTrigger, SelectValue } from '@/components/ui/select'
      import { Slider } from '@/components/ui/slider'
      import { Switch } from '@/components/ui/switch'
      export default function Order() {
        const [order, set] = useState({})
        return <Tabs defaultValue="form">
          <TabsList><TabsTrigger value="form">Form</TabsTrigger><TabsTrigger value="sum">Sum</TabsTrigger></TabsList>
          <TabsContent value="form">
            <Select onValueChange={(flour) => set({ ...order, flour })}>
              <SelectTrigger><SelectValue placeholder="Flour" /></SelectTrigger>
              <SelectContent><SelectItem value="rye">Rye</SelectItem></SelectContent>
            </Select>
            <Slider defaultValue={[1]} max={9} onValueChange={([count]) => set({ ...order, count })} />
            <Switch onCheckedChange={(sliced) => set({ ...order, sliced })} />
          </TabsContent>
          <TabsContent value="sum"><motion.h1 initial={{ opacity: 0 }}>{Object.values(order).join()}</motion.h1></TabsContent>
        </Tabs>
      }`
    await openPost((await shared('Loaves', ['Order', react, source])).id)
    const frame = await run('Order')
    await frame.getByRole('combobox').selectOption('rye')
    await frame.getByRole('slider').fill('3')
    await frame.getByRole('checkbox').check()
    await frame.getByRole('tab', { name: 'Sum' }).click()
    await frame.getByRole('heading', { name: 'rye,3,true' }).waitFor()
    expect(await frame.getByRole('slider').count()).toBe(0)
  })

  it('runs a page that uses a service worker, IndexedDB and D3', async () => {
    const source = `<!doctype html><script src="https://d3js.org/d3.v7.min.js"></script><h1></h1>
      <script>
        navigator.serviceWorker.register('worker.js')
        const opening = indexedDB.open('jars')
        opening.onupgradeneeded = () => opening.result.createObjectStore('jars').put([3, 9], 'shelf')
        opening.onsuccess = () => {
          opening.result.transaction('jars').objectStore('jars').get('shelf').onsuccess = ({ target }) =>
            d3.select('h1').text(d3.sum(target.result) + ' jars')
        }
      </script>`
    await openPost((await shared('Jars', ['Shelf', html, source])).id)
    await (await run('Shelf')).getByRole('heading', { name: '12 jars' }).waitFor()
  })

  it('opens and closes a dialog, within a part of shadcn that has no stand-in', async () => {
    const source = `import { Button } from '@/components/ui/button'
      import { Dialog, DialogClose, DialogContent, DialogTrigger } from '@/components/ui/dialog'
      import { Sidebar } from '@/components/ui/sidebar'
      export default () => <Sidebar><Dialog>
        <DialogTrigger asChild><Button>Add</Button></DialogTrigger>
        <DialogContent><DialogClose>Done</DialogClose></DialogContent>
      </Dialog></Sidebar>`
    await openPost((await shared('Pantry', ['Adding', react, source])).id)
    const frame = await run('Adding')
    await frame.getByRole('button', { name: 'Add' }).click()
    await frame.getByRole('button', { name: 'Done' }).click()
    await frame.getByRole('dialog').waitFor({ state: 'detached' })
  })

  it('names a missing library, and says that the page failed', async () => {
    await openPost(
      (await shared('Globe', ['World', react, `import * as THREE from 'three'\nexport default () => THREE.REVISION`])).id,
    )
    await page.getByText('This page needs three').waitFor()
    await run('World')
    await page.getByRole('alert').getByText("Cannot find module 'three'").waitFor()
  })
})

it('opens a document beside the conversation, with its versions, and shares it alone', async () => {
  await shared('Letter', ['Dear Bo', 'text/markdown', 'A first draft.'], ['Dear Bo', 'text/markdown', 'The last draft.'])
  await page.goto(ada.node.origin)
  await page.getByText('Letter', { exact: true }).first().click()
  await page.getByRole('button', { name: 'Open', exact: true }).first().click()
  const pane = page.getByRole('region', { name: 'Dear Bo' })
  await pane.getByRole('button', { name: 'Later version' }).click()
  await pane.getByText('The last draft.').waitFor()
  expect(await axeFindings(page, ['light'])).toEqual([])
  const download = page.waitForEvent('download')
  await pane.getByRole('button', { name: 'Download' }).click()
  expect((await download).suggestedFilename()).toBe('Dear Bo.md')
  await pane.getByRole('button', { name: 'More for this document' }).click()
  await page.getByRole('menuitem', { name: 'Share without the chat' }).click()
  const preview = page.locator('[data-preview]')
  await preview.getByText('The last draft.').waitFor()
  expect(await preview.textContent()).not.toMatch(/Please|first draft/)
})
