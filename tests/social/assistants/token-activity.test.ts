/** The list of what assistants and tokens have read, and the warning about a token's tags. */
import { afterAll, expect, it } from 'vitest'
import { api } from '../../../node-core/contract/api/index.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

const node = await socialNode()
afterAll(() => node.close())

const snippet = async (text: string, tags: string[] = []) => (await node.call('library.capture', { text, tags })).id
const entriesOf = async (name: string) =>
  (await node.call('assistant.activity', {})).items.filter(({ client }) => client === name)
const lastRead = async (conversation) => (await node.call('conversations.get', { conversation })).assistants?.lastRead
async function reader(name: string) {
  const { id, token } = await node.call('tokens.create', { name })
  const get = async (path: string) =>
    await (await fetch(`${node.url}/api/v1/${path}`, { headers: { authorization: `Bearer ${token}` } })).text()
  return Object.assign(get, { id })
}

it('shows the title that a conversation has when the list is read', async () => {
  const conversation = await snippet('Leeks in April')
  await node.call('assistant.call', { name: 'Agent', tool: 'read_conversation', input: { conversation } })
  await node.call('conversations.edit', { conversation, title: 'Sowing' })
  expect(await entriesOf('Agent')).toMatchObject([{ conversations: [{ id: conversation, title: 'Sowing' }] }])
  await node.call('conversations.delete', { conversation })
  expect(await entriesOf('Agent')).toMatchObject([{ conversations: [], conversationCount: 1 }])
})

it('gives a token’s reads one entry, without a write for each', async () => {
  const [conversation, get] = [await snippet('Quinces in October'), await reader('Script')]
  const stored = async () =>
    (await node.context.reader.get("SELECT count(*) AS n FROM cached WHERE collection = 'assistant.activity'")).n
  const before = await stored()
  for (let read = 0; read < 20; read++) await get(`conversations/${conversation}/units`)
  expect(await stored()).toBe(before)
  expect(await entriesOf('Script')).toMatchObject([
    { tool: 'api', requests: 20, subject: 'conversations.units', conversations: [{ title: 'Quinces in October' }] },
  ])
})

it('counts a search result as a read of its conversation, and a title in a list as none', async () => {
  const [conversation, get] = [await snippet('Medlars in November'), await reader('Finder')]
  await get('conversations')
  expect(await lastRead(conversation)).toBeNull()
  await get('search?q=medlars')
  expect(await lastRead(conversation)).toMatchObject({ client: 'Finder' })
})

it('does not count a refused read', async () => {
  const [conversation, get] = [await snippet('A private matter'), await reader('Refused')]
  await node.call('projects.set-private', { conversations: [conversation], private: true })
  await get(`conversations/${conversation}/units`)
  expect(await lastRead(conversation)).toBeNull()
})

it('keeps a read when the node stops before it was written', async () => {
  const [conversation, get] = [await snippet('Pears in September'), await reader('Late')]
  await get(`conversations/${conversation}/messages`)
  await node.stop()
  await node.start()
  expect(await lastRead(conversation)).toMatchObject({ client: 'Late' })
  expect(node.errors).toEqual([])
})

it('names the tags of a token’s limit that no conversation has', async () => {
  await snippet('Figs', ['Fruit'])
  const { id, unknownTags } = await node.call('tokens.create', { name: 'Tagged', tags: ['fruit', 'frut'] })
  expect(unknownTags).toEqual(['frut'])
  await snippet('More figs', ['frut'])
  expect((await node.call('tokens.list', {})).items.find((one) => one.id === id)).not.toHaveProperty('unknownTags')
})

it('lists an export of the whole library apart from other reads, with its number of conversations', async () => {
  const [conversation, get] = [await snippet('Plums in August'), await reader('Exporter')]
  await get('export')
  await get(`conversations/${conversation}/units`)
  const open = (await node.call('conversations.list', {})).items.filter((one) => !one.private)
  const { export: exports, undefined: reads } = Object.groupBy(await entriesOf('Exporter'), ({ bulk }) => bulk)
  expect(open.length).toBeGreaterThan(1)
  expect(exports).toMatchObject([{ requests: 1, conversations: [], conversationCount: open.length }])
  expect(reads).toMatchObject([{ requests: 1, conversationCount: 1 }])
})

it('counts an export of the whole library as the last read of each conversation in it', async () => {
  const [open, closed, get] = [await snippet('Quinces'), await snippet('Medlars'), await reader('Archiver')]
  await node.call('projects.set-private', { conversations: [closed], private: true })
  await get('export')
  await node.call('projects.set-private', { conversations: [closed], private: false, lift: true })
  const later = await snippet('Damsons')
  expect(await Promise.all([open, closed, later].map(lastRead))).toMatchObject([{ client: 'Archiver' }, null, null])
  await node.call('assistant.call', { name: 'Agent', tool: 'read_conversation', input: { conversation: open } })
  expect(await lastRead(open)).toMatchObject({ client: 'Agent' })
})

it('lists a token’s stream as a stream, not as a read', async () => {
  const { token } = await node.call('tokens.create', { name: 'Listener' })
  const stream = await fetch(`${node.url}${api['notifications.stream'].http.split(' ')[1]}`, {
    headers: { authorization: `Bearer ${token}` },
  })
  await stream.body?.cancel()
  expect(await entriesOf('Listener')).toMatchObject([{ bulk: 'stream', subject: 'notifications.stream' }])
})

it('names the conversations of the notes and starred passages that a token reads', async () => {
  const [noted, starred, get] = [await snippet('Sloes'), await snippet('Rowans'), await reader('Annotations')]
  await node.call('notes.create', { target: noted, text: 'After the frost' })
  await node.call('stars.add', { target: (await node.call('conversations.units', { conversation: starred })).items[0].id })
  for (const path of ['notes', 'stars']) await get(path)
  expect(await entriesOf('Annotations')).toMatchObject([{ conversations: [{ id: noted }, { id: starred }] }])
})
