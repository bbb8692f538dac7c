/** Bo exports Ada's posts in their circle. */
import { Readable } from 'node:stream'
import { buffer, text } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { exportOf } from '../../kit/exports/share-samples.ts'
import { longPoll } from '../../kit/nodes/paired-nodes.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, joinCircle, publish } from '../../kit/social/feed.ts'
import { opened, textOf } from '../../kit/store/exported.ts'

const [ada, bo] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' })])
afterAll(() => Promise.all([ada.close(), bo.close()]))
const TITLE = '../Bread: *rye* (#1)?'
let circle: string
let bread: string
let forbidden: string
let limited: string

beforeAll(async () => {
  circle = await circleOf(ada, 'Kitchen/2', [bo])
  const chat = await exportOf(TITLE, ['How long?', `An hour, at 220 degrees.\n\n${'Knead it well.\n\n'.repeat(400)}Let it cool.`])
  await ada.client().upload('imports.upload', { name: 'chat.zip' }, Readable.from([chat]))
  await ada.node.idle()
  const items = (await ada.call('conversations.list', {})).items.map(({ id }) => id)
  bread = await publish(ada, 'Try it', { circles: [circle] }, { items })
  forbidden = await publish(ada, 'Not for keeping', { circles: [circle], permissions: { save: false } })
  limited = await publish(ada, 'Seen once', { circles: [circle], maxViews: 1 })
  await publish(ada, 'Outside the circle', { people: [bo.did] })
  await bo.call('feed.reply', { id: bread, text: 'Too hot', quote: '220 degrees' })
  await settled(bo, ada)
})

async function markdownOf(node: SocialNode, post: string): Promise<string> {
  return await text((await node.client().download('export.post', { post })).bytes)
}
async function filesOf(download: Promise<{ bytes: AsyncIterable<Uint8Array> }>): Promise<Record<string, string>> {
  const { files } = await opened(await buffer((await download).bytes))
  return Object.fromEntries(await Promise.all(files.map(async (file) => [file.path, await textOf(file)])))
}
const circleFiles = (node: SocialNode) => filesOf(node.client().download('export.circle', { circle }))
const breadName = () => `${new Date().toISOString().slice(0, 10)} .. Bread rye ( 1) ${bread.slice(0, 10)}.md`

it('saves the whole of a long post with its speakers, and a reply with its passage', async () => {
  expect(await markdownOf(bo, bread)).toMatch(
    /### ada\n\n> How long\?\n\n### \w.*Let it cool\..*## Replies\n\n### bo .*> 220 degrees.*> Too hot/s,
  )
})

it('refuses to save someone else’s post that forbids saving or limits views', async () => {
  for (const post of [forbidden, limited]) await expect(markdownOf(bo, post)).rejects.toMatchObject({ code: 'forbidden' })
  expect(await markdownOf(ada, forbidden)).toContain('Not for keeping')
})

it('exports only the circle’s posts that may be saved, named by title and a short id', async () => {
  const files = await circleFiles(bo)
  expect(Object.keys(files)).toEqual([breadName(), 'README.md'])
  expect(files[breadName()]).toBe(await markdownOf(bo, bread))
  expect(files['README.md']).toContain(`(${encodeURIComponent(breadName()).replace(/[()]/g, '\\$&')})`)
  expect(Object.values(files).join()).not.toMatch(/Not for keeping|Seen once|Outside/)
})

it('counts the posts that it leaves out, in the archive and beforehand', async () => {
  expect((await circleFiles(bo))['README.md']).toContain('- 1 post whose author forbids saving\n- 1 post with a view limit\n')
  expect(await bo.call('export.count-circle', { circle })).toEqual({
    posts: 1,
    leftOut: { forbidden: 1, limited: 1, expired: 0, blocked: 0 },
  })
  expect(await ada.call('export.count-circle', { circle })).toMatchObject({ posts: 3 })
})

it('uses up no view, whoever exports', async () => {
  expect(Object.values(await circleFiles(ada)).join()).toContain('Seen once')
  await circleFiles(bo)
  expect(await bo.call('posts.open', { post: limited })).toMatchObject({ comment: 'Seen once' })
})

it('writes the same file into the whole export, beside the JSON that is named by id', async () => {
  const files = await filesOf(bo.client().download('export.get', {}))
  expect(files[`social/posts/${breadName()}`]).toBe(await markdownOf(bo, bread))
  expect(JSON.parse(files[`social/posts/${bread}.json`])).toMatchObject({
    id: bread,
    truncated: false,
    thread: [{ text: 'Too hot' }],
  })
  expect(files['social/posts/README.md']).toContain('1 post whose author forbids saving')
})

it('puts the pinned outcome before the conversation, until its writer edits it', async () => {
  const [{ id }] = (await ada.call('feed.thread', { id: bread })).replies
  await ada.call('feed.pin-reply', { id })
  await settled(ada, bo)
  expect(await markdownOf(bo, bread)).toMatch(/## Outcome\n\n### bo .*> 220 degrees.*> Too hot\n\n## Conversation/s)
  expect((await filesOf(ada.client().download('export.get', {})))['social/responses.json']).toBe('[]')
  await bo.call('feed.edit-reply', { id, text: 'Just right' })
  await settled(bo, ada)
  const markdown = await markdownOf(ada, bread)
  expect(markdown).toMatch(/### bo .* · edited .*> Just right/s)
  expect(markdown).not.toMatch(/Outcome|Too hot/)
})

it('imports no conversation from the posts of a whole export', async () => {
  const bytes = await buffer((await bo.client().download('export.get', {})).bytes)
  await bo.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([bytes]))
  await bo.node.idle()
  expect((await bo.call('conversations.list', {})).items).toEqual([])
})

it('finds neither the post nor the circle for another account on the node', async () => {
  const other = ada.client((await ada.call('accounts.create', {})).did)
  const attempts = [
    other.download('export.post', { post: bread }),
    other.download('export.circle', { circle }),
    other.call('export.count-circle', { circle }),
  ]
  await Promise.all(attempts.map((attempt) => expect(attempt).rejects.toMatchObject({ code: 'not-found' })))
})

it('fetches the replies that were written before a member joined', async () => {
  await using cy = await socialNode({ handle: 'cy' })
  const late = await circleOf(ada, 'Late', [], true)
  const posts = [await publish(ada, 'One', { circles: [late] }), await publish(ada, 'Two', { circles: [late] })]
  for (const [n, id] of posts.entries()) await ada.call('feed.reply', { id, text: `Earlier reply ${n}` })
  await joinCircle(ada, late, cy)
  const exported = async () => Object.values(await filesOf(cy.client().download('export.circle', { circle: late }))).join()
  // An export waits only a second for each thread.
  await expect.poll(() => markdownOf(cy, posts[0]), longPoll).toContain('Earlier reply 0')
  await expect.poll(exported, longPoll).toContain('Earlier reply 1')
})

it('leaves out and counts the posts of someone who is blocked', async () => {
  await bo.call('people.block', { who: ada.did })
  await expect(markdownOf(bo, bread)).rejects.toMatchObject({ code: 'not-found' })
  expect(await bo.call('export.count-circle', { circle })).toMatchObject({ posts: 0, leftOut: { blocked: 3 } })
})
