/** A saved search keeps chats private from their first moment, and a token can neither read it nor find out its words. */
import { describe, expect, it } from 'vitest'
import { ignoreErrors } from '../../node-core/contract/errors.ts'
import { forTest } from '../kit/cleanup.ts'
import { chat, exportOfChats, importChats, startImport } from '../kit/exports/subjects.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { answerOf, tokenCaller } from '../kit/nodes/token-calls.ts'

const titlesIn = ({ items }: { items: { title: string | null }[] }) => items.map(({ title }) => title).sort()
const readable = async (node: SocialNode) =>
  titlesIn(JSON.parse((await answerOf(node, 'conversations.list', { limit: 200 })).text))
const closed = async (node: SocialNode) => titlesIn(await node.call('conversations.list', { private: true }))

async function withRule() {
  const node = forTest(await socialNode({ handle: 'ada' }))
  await importChats(node, [chat('Old', 'About my therapy'), chat('Open', 'About bread')])
  const ids = Object.fromEntries((await node.call('conversations.list', {})).items.map(({ title, id }) => [title, id]))
  const { id } = await node.call('saved-searches.save', { name: 'Health', q: 'therapy', keepsPrivate: true })
  return { node, ids, search: id }
}

it('makes private what matches when it is saved', async () => {
  expect(await closed((await withRule()).node)).toEqual(['Old'])
})

it('never shows a token a match of a running import', async () => {
  const { node } = await withRule()
  const { id } = await startImport(node, [chat('New', 'More therapy'), chat('Other', 'More bread')])
  const seen = new Set<string | null>()
  for (let isDone = false; !isDone;) {
    isDone = (await node.call('imports.get', { import: id })).state === 'done'
    for (const title of await readable(node)) seen.add(title)
    await new Promise(setImmediate)
  }
  expect([...seen].sort()).toEqual(['Open', 'Other'])
})

it('closes a chat that comes to match as it grows', async () => {
  const { node } = await withRule()
  await importChats(node, [chat('Open', 'About bread', 'And my therapy')])
  expect([await readable(node), await closed(node)]).toEqual([[], ['Old', 'Open']])
})

it('reopens nothing when it is deleted right after a match arrived', async () => {
  const { node, search } = await withRule()
  await node.call('library.capture', { title: 'Note', text: 'therapy on Monday' })
  expect(await readable(node)).toEqual(['Open'])
  await node.call('saved-searches.delete', { search })
  await importChats(node, [chat('Later', 'therapy again')])
  expect(await readable(node)).toEqual(['Later', 'Open'])
})

it('leaves open a chat whose Private the user lifted', async () => {
  const { node, ids } = await withRule()
  await node.call('projects.set-private', { conversations: [ids.Old], private: false, lift: true })
  await importChats(node, [chat('Old', 'About my therapy', 'More therapy')])
  expect(await readable(node)).toEqual(['Old', 'Open'])
})

it('does not react to a token’s snippet, import, tag, note or title', async () => {
  const { node, ids } = await withRule()
  const bytes = Buffer.from(exportOfChats([chat('Imported', 'therapy')]))
  const body = { bytes: [bytes], size: bytes.length }
  await node.node.dispatch.call('imports.upload', { name: 'a.json' }, tokenCaller(node.did), {
    signal: new AbortController().signal,
    body,
  })
  await answerOf(node, 'library.capture', { title: 'Snippet', text: 'therapy' })
  await answerOf(node, 'tags.add', { target: ids.Open, tag: 'therapy' })
  await answerOf(node, 'notes.create', { target: ids.Open, text: 'therapy' })
  await answerOf(node, 'conversations.edit', { conversation: ids.Open, title: 'therapy' })
  await node.node.idle()
  expect(await readable(node)).toEqual(['Imported', 'Snippet', 'therapy'])
})

describe.each(['feed.save', 'continuations.prepare'])('a matching post that is saved with %s', (method) => {
  async function saved(save: (node: SocialNode, id: string) => Promise<unknown>) {
    const { node } = await withRule()
    const { id } = await node.call('shares.create', { comment: 'therapy', policy: { public: true } })
    await settled(node)
    await save(node, id)
    await node.node.idle()
    return [await readable(node), await closed(node)].map((titles) => titles.length)
  }
  it('stays open if a token saves it', async () => {
    expect(await saved((node, id) => answerOf(node, method, { id }))).toEqual([2, 1])
  })
  it('becomes private if the owner saves it', async () => {
    expect(await saved((node, id) => node.call(method as 'feed.save', { id }).catch(ignoreErrors('not-found')))).toEqual([1, 2])
  })
})

it('does not react to a token’s edit of a message', async () => {
  const { node, ids } = await withRule()
  const [{ id: message }] = (await node.call('conversations.messages', { conversation: ids.Open })).items
  expect((await answerOf(node, 'units.edit', { unit: `${message}-0`, text: 'therapy' })).code).toBeUndefined()
  await node.node.idle()
  expect(await readable(node)).toEqual(['Open'])
})

it('does not react to a token’s title or tag if it searches titles', async () => {
  const { node, ids } = await withRule()
  await node.call('saved-searches.save', { name: 'Money', q: 'in:title debts', keepsPrivate: true })
  await answerOf(node, 'tags.add', { target: ids.Open, tag: 'debts' })
  await answerOf(node, 'conversations.edit', { conversation: ids.Open, title: 'debts' })
  await importChats(node, [chat('My debts', 'Help'), chat('Loans', 'About debts')])
  expect(await readable(node)).toEqual(['Loans', 'debts'])
})

it('closes what a token saved that cannot read', async () => {
  const { node } = await withRule()
  await answerOf(
    node,
    'library.capture',
    { title: 'Snippet', text: 'therapy' },
    { ...tokenCaller(node.did), capabilities: ['write'] },
  )
  await node.node.idle()
  expect(await closed(node)).toEqual(['Old', 'Snippet'])
})

it('lets no token exempt a chat in advance', async () => {
  const { node, ids } = await withRule()
  await answerOf(node, 'projects.set-private', { conversations: [ids.Open], private: false })
  await importChats(node, [chat('Open', 'About bread', 'And my therapy')])
  expect(await readable(node)).toEqual([])
})

it('refuses tokens the saved searches, the selection and the overview', async () => {
  const { node, search } = await withRule()
  for (const name of ['saved-searches.list', 'conversations.select', 'library.months', 'library.subjects'])
    expect((await answerOf(node, name, {})).code).toBe('forbidden')
  expect((await answerOf(node, 'saved-searches.delete', { search })).code).toBe('forbidden')
})

it.each([{ q: 'a -b' }, { q: 'a tag:b' }, { q: 'file:a.ts' }, { q: '!' }, { q: 'a', filters: { starred: true } }])(
  'refuses to keep private by %j',
  async (search) => {
    await using node = await socialNode()
    const saving = node.call('saved-searches.save', { name: 'x', keepsPrivate: true, ...search })
    await expect(saving).rejects.toMatchObject({ code: 'bad-request' })
  },
)
