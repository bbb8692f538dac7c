/**
 * A capture in Chromium, from the click to the popup's result, beside an import of the same JSON. Rounds alternate.
 * It also counts the requests to the site of a click, of an automatic save and of an idle tab.
 */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { chatSites, chatUrls, siteReplies } from '../kit/browser/chat-sites.ts'
import { extensionBrowser } from '../kit/browser/extension.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 200, seed: 1, rounds: 9 })
await using sites = await chatSites()
await using machine = await newMachine()
const { origin } = await machine.serve()
const node = socketClient(socketOf(machine), undefined)
await using browser = await extensionBrowser(machine.folder, origin, sites.proxyPort)
const confirmation = await browser.connect()
await node.call('tokens.pair', { name: 'Extension', key: confirmation.url().split('/').at(-1) ?? '' })
await confirmation.goto(chatUrls.claude)
sites.state.count = size
const path = join(machine.folder, 'conversations.json')
await writeFile(path, JSON.stringify([siteReplies.claude(size)]))

/** Both sides must store a new conversation. */
async function empty(): Promise<void> {
  const [saved] = (await node.call('conversations.list', {})).items
  if (saved?.messages !== size + 1) throw new Error('The conversation was not saved whole.')
  await node.call('conversations.delete', { conversation: saved.id })
}
const [captures, imports]: [number[], number[]] = [[], []]
for (let round = 0; round < rounds; round++) {
  captures.push((await browser.click(confirmation)).milliseconds)
  await empty()
  const { milliseconds } = await timed(async () => {
    const { id } = await node.call('imports.open', { paths: [path] })
    for await (const _ of node.events('imports.events', { import: id }));
  })
  imports.push(milliseconds)
  await empty()
}

const IDLE_MS = 30_000
async function requestsOf(work: () => Promise<unknown>): Promise<number> {
  sites.state.requests.length = 0
  await work()
  return sites.state.requests.length
}
const requests = {
  click: await requestsOf(() => browser.click(confirmation)),
  automatic: await requestsOf(async () => {
    await browser.saveAutomatically('claude.ai')
    for (let waited = 0; !/^\d/.test(await browser.badge(confirmation)); waited += await setTimeout(100, 100))
      if (waited > IDLE_MS) throw new Error('The conversation was not saved automatically.')
  }),
  idle: await requestsOf(() => setTimeout(IDLE_MS)),
}
const ratio = median(captures) / median(imports)
printFigures({
  name: 'capture',
  size,
  unit: 'ms',
  ours: median(captures),
  limit: median(imports),
  target: 'ratio ≤ 2; requests: automatic ≤ click, idle 0',
  ok: ratio <= 2 && requests.automatic <= requests.click && requests.idle === 0,
  details: { requests, captures: captures.map(rounded), imports: imports.map(rounded) },
})
