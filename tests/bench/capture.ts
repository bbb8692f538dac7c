/** A capture in Chromium, from the click to the popup's result, beside an import of the same JSON. Rounds alternate. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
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
const ratio = median(captures) / median(imports)
printFigures({
  name: 'capture',
  size,
  unit: 'ms',
  ours: median(captures),
  limit: median(imports),
  target: 'ratio ≤ 2',
  ok: ratio <= 2,
  details: { captures: captures.map(rounded), imports: imports.map(rounded) },
})
