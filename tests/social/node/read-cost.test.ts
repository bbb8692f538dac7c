/** A read must not grow with the parts of the account that it does not show. These tests count rows and calls. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { foreground } from '../../../node-core/util/foreground.ts'
import { idleTimers } from '../../kit/nodes/idle-timers.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, publish } from '../../kit/social/feed.ts'

const CHATS = 60
const POSTS = 24
let aheadMs = 0
const clock = { now: () => Date.now() + aheadMs, monotonic: () => performance.now() }
const [ada, bo] = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle, clock, after: idleTimers().after })))
const circle = await circleOf(ada, 'Garden', [bo])
const folder = mkdtempSync(join(tmpdir(), 'vivim-export-'))
const posts: string[] = []
let chats: ConversationId[]
beforeAll(async () => {
  for (let n = 0; n < POSTS; n++)
    posts.push((await ada.call('shares.create', { comment: `Row ${n} #beans`, policy: { circles: [circle] } })).id)
  await settled(ada, bo)
})
afterAll(async () => {
  await Promise.all([ada.close(), bo.close()])
  rmSync(folder, { recursive: true })
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

/** The number of rows that the database returns while `read` runs. */
async function rowsFor(node: SocialNode, read: () => Promise<unknown>): Promise<number> {
  await settled(ada, bo)
  using queries = vi.spyOn(node.context.reader, 'all')
  await read()
  return queries.mock.settledResults.flatMap(({ value }) => value).length
}

async function deleteAChat(node: SocialNode): Promise<void> {
  const { id } = await node.call('library.capture', { title: 'Spare', text: `Spare ${performance.now()}` })
  await node.call('conversations.delete', { conversation: id })
}

describe('an imported library', () => {
  let run: string
  beforeAll(async () => {
    const time = '2025-01-01T00:00:00Z'
    const all = Array.from({ length: CHATS }, (_, n) => ({
      uuid: `chat-${n}`,
      name: `Chat ${n}`,
      created_at: time,
      updated_at: time,
      chat_messages: [{ uuid: `message-${n}`, sender: 'human', created_at: time, content: [{ type: 'text', text: `Bed ${n}` }] }],
    }))
    const path = join(folder, 'conversations.json')
    writeFileSync(path, JSON.stringify(all))
    run = (await ada.call('imports.open', { paths: [path] })).id
    await vi.waitUntil(async () => (await ada.call('imports.get', { import: run })).state === 'done', 20_000)
    chats = (await ada.call('conversations.list', { limit: 200 })).items.map(({ id }) => id)
    await ada.call('shares.create', { items: [chats[0]], policy: { link: true } })
  })

  it('reports on its import without reading the chats that are not shared', async () => {
    await ada.call('imports.report', { import: run })
    expect(await rowsFor(ada, () => ada.call('imports.report', { import: run }))).toBeLessThan(CHATS / 2)
  })

  /** SQLite's plans for the queries of conversations that `read` makes. */
  async function plansFor(read: () => Promise<unknown>, ofQuery: RegExp): Promise<string> {
    const { reader } = ada.context
    using all = vi.spyOn(reader, 'all')
    using one = vi.spyOn(reader, 'get')
    await read()
    const queries = [...all.mock.calls, ...one.mock.calls].filter(([sql]) => ofQuery.test(sql))
    const plans = await Promise.all(queries.map(([sql, values]) => reader.all(`EXPLAIN QUERY PLAN ${sql}`, values)))
    return plans
      .flat()
      .map(({ detail }) => detail)
      .join('\n')
  }

  it.each([
    ['status.get', /sum\(messages\)/],
    ['storage.get', /length\(head\)/],
    ['facets.get', /string_agg/],
    ['sources.list', /AS latest/],
  ])('answers %s without reading the rows of its chats', async (method, ofQuery) => {
    const plans = await plansFor(() => ada.call(method, {}), ofQuery)
    expect(plans).toContain('USING COVERING INDEX conversation_updated')
    expect(plans).not.toMatch(/USING INDEX \w*conversation/)
  })

  it('counts months without sorting their chats', async () => {
    const plans = await plansFor(() => ada.call('library.months', { timeZone: 'Asia/Tokyo' }), /updated <> 0/)
    expect(new Set(plans.match(/INDEX \w+|TEMP B-TREE/g))).toEqual(new Set(['INDEX conversation_dated']))
  })

  it('finds what a deletion erases by its conversation alone', async () => {
    const { id } = await ada.call('library.capture', { text: 'Short-lived' })
    const plans = await plansFor(() => ada.call('conversations.delete', { conversation: id }), /^SELECT k\.digest/)
    expect(plans).toMatch(/contribution USING PRIMARY KEY \(account=\? AND conversation=\?\)/)
    expect(plans).not.toContain('SCAN k')
    const [{ detail }] = await ada.context.reader.all(
      'EXPLAIN QUERY PLAN SELECT added FROM import_item WHERE account = 1 AND conversation = 1',
    )
    expect(detail).toContain('account=? AND conversation=?')
  })

  it('lists the chats of some sources without sorting them all', async () => {
    const plans = await plansFor(() => ada.call('conversations.list', { source: ['claude', 'chatgpt'] }), /^SELECT c\.\*/)
    expect(plans).toContain('conversation_updated')
    expect(plans).not.toContain('TEMP B-TREE')
  })

  it('sums up a project’s work without reading its ordinary chats', async () => {
    const { id: project } = await ada.call('projects.create', { name: 'Beds' })
    await ada.call('projects.move', { project, conversations: chats.slice(1) })
    await ada.call('projects.list', {})
    const work = () => ada.call('projects.work', { project })
    expect(await rowsFor(ada, work)).toBeLessThan(5)
    expect(await work()).toEqual({ pending: 0, files: [], commits: [], tokens: [] })
  })

  it('lists a chat’s remaining copies without reading unrelated messages again', async () => {
    const { id: chat } = await ada.call('chats.open', { who: bo.address })
    for (let n = 0; n < 20; n++) await ada.call('chats.send', { chat, text: `Hello ${n}` })
    const remains = () => ada.call('conversations.remains', { conversations: [chats[0]] })
    await settled(ada, bo)
    await remains()
    await ada.call('chats.send', { chat, share: { items: [chats[0]] } })
    await deleteAChat(ada)
    await ada.call('projects.list', {})
    expect(await rowsFor(ada, remains)).toBeLessThan(10)
    expect(await remains()).toMatchObject({ shares: [{}], messages: 1 })
  })
})

describe('a member of a circle', () => {
  it('counts its topics after a chat was deleted, without reading its posts again', async () => {
    const topics = () => bo.call('feed.topics', { circle })
    const before = await topics()
    await deleteAChat(bo)
    expect(await rowsFor(bo, topics)).toBeLessThan(POSTS / 2)
    expect(await topics()).toEqual(before)
  })

  it('counts a new post’s storage without reading the other posts again', async () => {
    const storage = () => bo.call('feed.storage', {})
    const [before] = (await storage()).items
    await publish(ada, 'One more', { circles: [circle] })
    await deleteAChat(bo)
    expect(await rowsFor(bo, storage)).toBeLessThan(5)
    const [after] = (await storage()).items
    expect([after.posts, after.bytes > before.bytes]).toEqual([POSTS + 1, true])
  })

  it('measures the package of a long post only once', async () => {
    const { id } = await ada.call('library.capture', { title: 'Long', text: 'Mulch the beds in autumn. '.repeat(2000) })
    const post = await publish(ada, 'Long', { circles: [circle] }, { items: [id] })
    await bo.call('posts.open', { post })
    using sizes = vi.spyOn(bo.context.blobs, 'size')
    expect(await bo.call('feed.storage', {})).toEqual(await bo.call('feed.storage', {}))
    expect(sizes.mock.settledResults.filter(({ value }) => value > 0)).toHaveLength(1)
  })

  it('has its assistant search the circle without asking the author for replies', async () => {
    const search = () =>
      bo.call('assistant.call', { name: 'test', circles: [circle], tool: 'search_shared', input: { query: 'beans' } })
    await vi.waitUntil(async () => (await search()).items.length > 0, 20_000)
    await settled(ada, bo)
    using requests = vi.spyOn(bo.delivery, 'request')
    await search()
    expect(requests).not.toHaveBeenCalled()
    await bo.call('feed.thread', { id: posts[0] })
    expect(requests).toHaveBeenCalled()
  })
})

describe('an assistant', () => {
  const replies = (input: object) =>
    ada.call('assistant.call', { name: 'test', circles: [circle], tool: 'list_replies', input: { ...input } })
  const texts: string[] = []
  beforeAll(async () => {
    // The order of the replies differs from that of their posts.
    for (let n = 0; n < POSTS + 6; n++) {
      aheadMs += 10
      await ada.call('feed.reply', { id: posts[(n * 7) % POSTS], text: `Reply ${n}` })
      texts.unshift(`Reply ${n}`)
    }
  })

  it('gets every reply once, newest first, across pages', async () => {
    const found = []
    let cursor: unknown
    do {
      const page = await replies({ limit: 7, cursor })
      found.push(...page.items.map(({ text }) => text))
      cursor = page.next
    } while (cursor)
    expect(found).toEqual(texts)
  })

  it('gets the newest replies without loading the older threads', async () => {
    await replies({ limit: 1 })
    const [few, all] = [await rowsFor(ada, () => replies({ limit: 1 })), await rowsFor(ada, () => replies({ limit: POSTS }))]
    expect(few).toBeLessThan(all / 2)
  })

  it('gets the newest reply of a busy thread without loading the others', async () => {
    const newest = () => replies({ post: posts[0], limit: 1 })
    await newest()
    const before = await rowsFor(ada, newest)
    for (let n = 0; n < 30; n++) {
      aheadMs += 10
      await ada.call('feed.reply', { id: posts[0], text: `Busy ${n}` })
    }
    await settled(ada, bo)
    expect((await newest()).items).toMatchObject([{ text: 'Busy 29' }])
    expect(await rowsFor(ada, newest)).toBeLessThan(before + 30)
  })

  it('pauses the work that runs while the node is idle', async () => {
    await vi.waitUntil(() => !foreground.isBusy())
    await replies({ limit: 1 })
    expect(foreground.isBusy()).toBe(true)
  })
})
