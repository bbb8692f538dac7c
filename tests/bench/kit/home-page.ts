/** How soon the library's home is open: in a large library, in a tenth of it, and in another build. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { z } from 'zod'
import { conversation, raw } from '../../kit/exports/chatgpt.ts'
import { median } from './figures.ts'
import { importInto } from './importing.ts'
import { loads } from './page.ts'
import { program, type Served } from './served.ts'
import { newNode } from './social-pages.ts'
import { quiet } from './stored.ts'

const ids = z.object({ items: z.array(z.object({ id: z.string() })) })
/** The list's rows, and the home's sections. Up to 0.4.0, the last of those to load is the list of sources. */
const opened = 'body:has([data-conversation]) :is([data-home], dl[class*="sources"])'
const NEW = 20

async function addChats(node: Served, folder: string, from: number, to: number): Promise<void> {
  const chats = Array.from({ length: to - from }, (_, at) => {
    const n = from + at
    const messages = ['user', 'assistant', 'user', 'assistant'].map((role, turn) =>
      raw(`m${turn}`, { content_type: 'text', parts: [`Turn ${turn} of chat ${n}. `.repeat(20)] }, { author: { role } }),
    )
    const own = { id: `chat-${n}`, conversation_id: `chat-${n}`, title: `Chat ${n}`, update_time: 1_750_000_000 + 600 * n }
    return { ...conversation(messages), ...own, ...(n % 5 === 0 && { gizmo_id: `g-p-${n % 60}` }) }
  })
  await writeFile(join(folder, 'conversations.json'), JSON.stringify(chats))
  await importInto(node, join(folder, 'conversations.json'))
}

/** Fills the home's sections as a visit would. */
async function readAndStar(node: Served): Promise<void> {
  const listed = async (path: string) => ids.parse(JSON.parse((await node.get(`/api/v1/${path}`)).body.toString())).items
  for (const { id } of await listed('conversations?limit=30')) {
    await node.local('POST', `/api/v1/positions/${id}`, { index: 2 })
    await node.local('POST', '/api/v1/stars', { target: (await listed(`conversations/${id}/units`))[1]?.id })
  }
  await node.local('POST', '/api/v1/visits', {})
}

/** Median milliseconds. The nodes take turns. */
export async function measureHome(browser: Browser, size: number, rounds: number, other: string | undefined) {
  await using cleanup = new AsyncDisposableStack()
  async function prepared(built: string, count: number) {
    const { folder, node, context } = await newNode(cleanup, browser, built)
    for (const page of context.pages()) await page.close()
    await addChats(node, folder, 0, count - NEW)
    if (built === program) await readAndStar(node)
    await addChats(node, folder, count - NEW, count)
    await quiet(node)
    return { node, context, times: [] as number[] }
  }
  const [large, small, theirs] = [
    await prepared(program, size),
    await prepared(program, Math.round(size / 10)),
    other ? await prepared(other, size) : undefined,
  ]
  for (let round = 0; round < rounds; round++)
    for (const { node, context, times } of theirs ? [large, small, theirs] : [large, small])
      times.push(...(await loads(context, node.origin, 1, opened)).map(({ usable }) => usable))
  return { largeMs: median(large.times), smallMs: median(small.times), otherMs: theirs ? median(theirs.times) : null }
}
