/**
 * The bytes of a friend's largest page of 20 cards, beside the same page with excerpts. `--from` names a folder of exports and
 * sessions to share instead of generated chats. `--print` lists the default cards, for labelling.
 */
import { createReadStream, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import type { Cursor } from '../../node-core/contract/ids.ts'
import { cardOf } from '../../node-core/contract/social/card.ts'
import { exportOf, richAnswer } from '../kit/exports/share-samples.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, publish } from '../kit/social/feed.ts'
import { printFigures } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const TARGET_BYTES = 50_000
const { size, has, textOf } = readOptions({ size: 20, seed: 1, rounds: 1 }, ['print'], ['from'])
await using author = await socialNode({ handle: 'author' })
await using friend = await socialNode({ handle: 'friend' })
const circles = [await circleOf(author, 'Friends', [friend])]

async function add(name: string, bytes: Readable): Promise<void> {
  await author.client().upload('imports.upload', { name }, bytes)
  await author.node.idle()
}
const folder = textOf('from')
const turns = Array.from({ length: 20 }, (_, n) => [`Question ${n}`, richAnswer(n)]).flat()
if (folder) for (const name of readdirSync(folder)) await add(name, createReadStream(join(folder, name)))
else for (let n = 0; n < size; n++) await add('chat.zip', Readable.from([await exportOf(`Chat ${n}`, turns)]))
for (const { id } of (await author.call('conversations.list', { limit: Math.min(size, 200) })).items)
  await publish(author, '', { circles }, { items: [id] })

const bytesOf = (page: object): number => Buffer.byteLength(JSON.stringify(page))
const pages: { cards: number; excerpts: number }[] = []
let cursor: Cursor | undefined
do {
  const page = await friend.call('feed.list', { cards: true, cursor })
  pages.push({ cards: bytesOf(page), excerpts: bytesOf(await friend.call('feed.list', { cursor })) })
  for (const { assistant, title, question, highlight } of has('print') ? page.items.map(cardOf) : [])
    console.error(JSON.stringify([assistant, title, question, highlight?.text]))
  cursor = page.next ?? undefined
} while (cursor)
const [{ cards, excerpts }] = pages.toSorted((a, b) => b.cards - a.cards)
printFigures({
  name: 'cards',
  size,
  unit: 'bytes of a page of 20; the limit is the same page with excerpts',
  ours: cards,
  limit: excerpts,
  target: `≤ ${TARGET_BYTES} bytes`,
  ok: cards <= TARGET_BYTES,
  details: { pages },
})
