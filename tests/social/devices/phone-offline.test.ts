import 'fake-indexeddb/auto'
import { Readable } from 'node:stream'
import { Dexie } from 'dexie'
import { forceCloseDatabase } from 'fake-indexeddb'
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest'
import { api } from '../../../node-core/contract/api/index.ts'
import { openDatabase, removeDatabase } from '../../../renderer/offline/database.ts'
import { sealerOf } from '../../../renderer/offline/seal.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { phoneOf, random, soon } from '../../kit/nodes/phone-layer.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, follow, publish, replyTexts } from '../../kit/social/feed.ts'

let ada: SocialNode
let bo: SocialNode
let circle: string
let chat: string
let phone: Awaited<ReturnType<typeof phoneOf>>
beforeAll(async () => {
  ada = await socialNode({ handle: 'ada' })
  bo = await socialNode({ handle: 'bo' })
  await follow(ada, bo)
  await follow(bo, ada)
  circle = await circleOf(bo, 'Bakers', [ada])
  chat = (await bo.call('chats.open', { who: ada.did })).id
  await say('Hello Ada')
})
afterAll(() => Promise.all([ada.close(), bo.close()]))
beforeEach(async () => {
  phone = await phoneOf(ada)
})
afterEach(async () => {
  vi.restoreAllMocks()
  phone.close()
  await removeDatabase()
})

const unavailable = { code: 'unavailable' }
const post = (comment: string, policy = {}, more = {}) => publish(bo, comment, { circles: [circle], ...policy }, more)
const texts = async (node: SocialNode) => (await node.call('chats.messages', { chat })).items.map(({ text }) => text)
async function say(text: string): Promise<string> {
  const { id } = await bo.call('chats.send', { chat, text })
  await soon(async () => expect(await texts(ada)).toContain(text))
  return id
}
async function withPicture(comment: string): Promise<string> {
  const bytes = noisePicture(60)
  const { blob } = await bo.client().upload('shares.add-picture', {}, Readable.from([bytes]))
  return await post(comment, {}, { pictures: [{ blob }] })
}
const pictureOf = (id: string) => phone.layer().client.download(api['posts.file'], { post: id, index: 0 })

/** What the phone's database holds, as stored and after decryption. */
async function stored(): Promise<{ raw: string; plain: string }> {
  const { pieces, copies, actions, sealer, close } = await openDatabase(random)
  const rows = [...(await pieces.toArray()), ...(await actions.toArray()).map((row) => ({ ...row, id: `a/${row.id}` }))]
  const raw = JSON.stringify(await copies.toArray()) + rows.map(({ id, sealed }) => id + Buffer.from(sealed)).join()
  const plain = await Promise.all(rows.map(async ({ id, sealed }) => Buffer.from((await sealer.open(id, sealed)) ?? [])))
  close()
  return { raw, plain: plain.join() }
}

it('answers the social screens from encrypted copies that it fetched before they were opened', async () => {
  const id = await withPicture('Rye loaf')
  await bo.call('feed.reply', { id, text: 'With caraway' })
  const text = `${'Knead it well. '.repeat(3900)}\n\nThe very end`
  const long = [await bo.call('library.capture', { text }), await bo.call('library.capture', { text })]
  const longPost = await post('Long', {}, { items: long.map((one) => one.id) })
  await phone.visit()
  expect(await phone.call('feed.thread', { id })).toEqual(await ada.call('feed.thread', { id }))
  expect((await (await pictureOf(id)).arrayBuffer()).byteLength).toBeGreaterThan(50_000)
  expect((await phone.call('posts.open', { post: longPost })).units.at(-1)?.text).toContain('The very end')
  expect((await phone.call('feed.list', { circle, limit: 12 })).items).toHaveLength(2)
  expect(await phone.call('chats.messages', { chat })).toEqual(await ada.call('chats.messages', { chat }))
  expect(await phone.call('chats.open', { who: bo.did })).toMatchObject({ id: chat })
  expect(await phone.call('circles.get', { circle })).toEqual(await ada.call('circles.get', { circle }))
  expect(await phone.call('people.get', { person: bo.did })).toMatchObject({ following: 'accepted' })
  expect(await phone.call('notifications.list', {})).toEqual(await ada.call('notifications.list', {}))
  await phone.call('chats.send', { chat, text: 'Unsent words' })
  const { raw, plain } = await stored()
  for (const words of ['Rye loaf', 'With caraway', 'Hello Ada', 'Bakers', 'Unsent words', bo.did])
    expect([words, plain.includes(words), raw.includes(words)]).toEqual([words, true, false])
})

it('answers a request for any page of a thread with the whole thread while offline', async () => {
  const id = await post('Which day?')
  for (const text of ['Monday', 'Friday']) await ada.call('feed.reply', { id, text })
  await settled(ada, bo)
  const { next: cursor } = await ada.call('feed.thread', { id, limit: 1 })
  await phone.visit()
  await phone.call('feed.reply', { id, text: 'Tuesday' })
  for (const input of [{ limit: 1 }, { cursor }]) {
    const { replies, next } = await phone.call('feed.thread', { id, ...input })
    expect([replies.map(({ text }) => text), next]).toEqual([['Monday', 'Friday', 'Tuesday'], undefined])
  }
})

it('shows what waits after a reload, and sends each once and in order although answers are lost', async () => {
  const id = await post('Who bakes?')
  await phone.visit()
  const reply = await phone.call('feed.reply', { id, text: 'I do' })
  await phone.call('feed.reply', { id: reply.id, text: 'On Sunday' })
  for (const name of ['feed.like', 'feed.unlike', 'feed.like'] as const) await phone.call(name, { id })
  const first = await phone.call('chats.send', { chat, text: 'One' })
  await phone.call('chats.send', { chat, text: 'Two', replyTo: first.id })
  await phone.layer().client.upload(api['captures.paste'], {}, new Blob(['Text from another app']))
  await phone.reload(false)
  expect(phone.figures()?.waiting).toBe(8)
  expect(await phone.call('feed.thread', { id })).toMatchObject({
    post: { likes: 1, liked: true },
    replies: [{ text: 'I do', delivery: { unsent: true } }, { parent: reply.id }],
  })
  for (const path of [/replies$/, /like$/, /messages$/, /captures$/]) {
    phone.world.losesAnswer = path
    ;(await phone.reload(true)).retry()
    await soon(() => expect([phone.world.online, phone.figures()?.away]).toEqual([false, true]))
    // What the node has taken stays visible, although the copies are older.
    expect((await phone.call('feed.thread', { id })).replies).toHaveLength(2)
  }
  await phone.visit()
  await soon(async () => expect(await texts(bo)).toEqual(['Two', 'One', 'Hello Ada']))
  await settled(ada, bo)
  expect(await bo.call('feed.thread', { id })).toMatchObject({
    post: { likes: 1 },
    replies: [{ id: reply.id }, { parent: reply.id }],
  })
  expect((await ada.call('conversations.list', {})).items).toHaveLength(1)
  expect(phone.figures()?.waiting).toBe(0)
})

it('starts from its copies if the computer was unreachable last time and requests now hang', async () => {
  await phone.visit()
  await phone.call('chats.list', {})
  await soon(async () => expect((await stored()).raw).toContain('g/away'))
  phone.world.hangs = true
  await phone.reload(false)
  await soon(() => expect(phone.figures()?.away).toBe(true))
  expect(phone.figures()).toMatchObject({ lastContact: expect.any(Number) })
  expect(await phone.call('chats.get', { chat })).toMatchObject({ id: chat })
  await expect(phone.call('delivery.status', {})).rejects.toMatchObject(unavailable)
})

it('takes back a waiting message or reply that the user deletes, even if the node already had it', async () => {
  const id = await post('Second thoughts')
  await phone.visit()
  await phone.reload(true)
  phone.world.losesAnswer = /replies$/
  const reply = await phone.call('feed.reply', { id, text: 'Hasty' })
  expect(await replyTexts(ada, id)).toEqual(['Hasty'])
  const { id: message } = await phone.call('chats.send', { chat, text: 'Hasty' })
  await phone.call('feed.delete-reply', { id: reply.id })
  await phone.call('chats.delete-message', { chat, message })
  await phone.visit()
  expect([...(await replyTexts(ada, id)), ...(await texts(ada))]).not.toContain('Hasty')
  expect(phone.figures()?.waiting).toBe(0)
})

it('replies once for a key, also to concurrent requests and after the reply was deleted', async () => {
  const input = { id: await post('Once'), text: 'Yes', key: 'k' }
  const [one, two] = await Promise.all([ada.call('feed.reply', input), ada.call('feed.reply', input)])
  expect([two.id, two.published]).toEqual([one.id, one.published])
  await ada.call('feed.delete-reply', { id: one.id })
  await expect(ada.call('feed.reply', input)).rejects.toMatchObject({ code: 'already-there' })
  expect(await replyTexts(ada, input.id)).toEqual([])
})

it('erases an expired post and its excerpts without a connection', async () => {
  const id = await post('Gone by noon', { expires: Date.now() + 3_600_000 })
  await phone.visit()
  expect((await stored()).plain).toContain('Gone by noon')
  phone.world.clockAhead = 3_600_000
  await expect(phone.call('feed.thread', { id })).rejects.toMatchObject(unavailable)
  await phone.reload(false)
  expect((await stored()).plain).not.toContain('Gone by noon')
})

it('never keeps a post with a view limit, and uses up none of its views', async () => {
  const id = await post('Look once', { maxViews: 1 })
  await publish(ada, 'Look once at mine', { people: [bo.did], maxViews: 1 })
  await phone.visit()
  await phone.reload(true)
  await phone.call('feed.thread', { id })
  expect(await phone.call('posts.open', { post: id })).toMatchObject({ comment: 'Look once' })
  await phone.visit()
  await expect(phone.call('posts.open', { post: id })).rejects.toMatchObject(unavailable)
  expect((await stored()).plain).not.toContain('Look once')
})

it('erases what was revoked or deleted at the next contact, and keeps the text of a reply that came too late', async () => {
  const id = await withPicture('Regretted post')
  const reply = await bo.call('feed.reply', { id: await post('Stays'), text: 'Regretted reply' })
  const message = await say('Regretted message')
  await say('A later message')
  await phone.visit()
  for (const kind of ['post', 'reply', 'message']) expect((await stored()).plain).toContain(`Regretted ${kind}`)
  await phone.call('feed.reply', { id, text: 'Too late' })
  await phone.call('feed.reply', { id: reply.post, text: 'In time' })
  await bo.call('shares.revoke', { share: id })
  await bo.call('feed.delete-reply', { id: reply.id })
  await bo.call('chats.delete-message', { chat, message, everyone: true })
  await settled(bo, ada)
  await phone.visit()
  expect((await stored()).plain).not.toContain('Regretted')
  await expect(pictureOf(id)).rejects.toMatchObject(unavailable)
  expect(phone.figures()?.social.unsent).toMatchObject([{ text: 'Too late', refused: 'not-found' }])
  expect(await replyTexts(ada, reply.post)).toEqual(['In time'])
})

it('stays within its size by leaving out pictures before text', async () => {
  const id = await withPicture('Large picture')
  phone.world.quota = 8 * 100_000
  await phone.visit()
  expect(phone.figures()?.social.size).toBeLessThanOrEqual(100_000)
  expect((await phone.call('feed.thread', { id })).post.text).toBe('Large picture')
  await expect(pictureOf(id)).rejects.toMatchObject(unavailable)
})

it('erases copies to store a message when the phone is full, and reports an error if that is not enough', async () => {
  await phone.visit()
  const before = phone.figures()?.social.size ?? 0
  const full = (): never => {
    throw new DOMException('full', 'QuotaExceededError')
  }
  const add = vi.spyOn(globalThis.IDBObjectStore.prototype, 'add').mockImplementationOnce(full)
  await phone.call('chats.send', { chat, text: 'Fits' })
  expect(phone.figures()?.social.size).toBeLessThan(before)
  add.mockImplementation(full)
  await expect(phone.call('chats.send', { chat, text: 'Does not' })).rejects.toMatchObject({ code: 'storage-full' })
  expect(await phone.layer().unsent()).toMatchObject([{ text: 'Fits' }])
})

it('opens the database of release 0.2.0 with its feed, its conversations and its unsent note', async () => {
  // These tables have the same rows as in that release, so the current code can write them.
  const released = { pieces: 'id, conversation', held: 'id, used', chain: 'seq, taken', refused: '++id', keys: 'id' }
  const { id: conversation } = await ada.call('library.capture', { text: 'Kept since then' })
  const id = await post('From before the update')
  ;(await phone.reload(true)).retry()
  await soon(() => expect(phone.figures()?.conversations).toBeGreaterThan(0))
  await soon(async () => expect((await stored()).raw).toContain('g/imports'))
  await phone.reload(false)
  await phone.call('notes.create', { text: 'Written before the update' })
  phone.close()
  const current = await new Dexie('vivim-held').open()
  const tables = await Promise.all(
    Object.keys(released).map(async (name) => ({ name, rows: await current.table(name).toArray() })),
  )
  current.close()
  await removeDatabase()
  const old = new Dexie('vivim-held')
  old.version(1).stores(released)
  for (const { name, rows } of tables) await old.table(name).bulkPut(rows.filter((row) => !/^(s\/|g\/contact)/.test(row.id)))
  const page = Buffer.from(JSON.stringify(await ada.call('feed.list', {})))
  const sealed = await sealerOf((await old.table('keys').get('seal')).key, random).seal('g/feed', page)
  await old.table('pieces').put({ id: 'g/feed', conversation: '', sealed })
  old.close()

  await phone.reload(false)
  expect(phone.figures()).toMatchObject({ waiting: 1, evicted: false })
  expect((await phone.call('feed.list', {})).items[0]?.id).toBe(id)
  expect((await phone.call('conversations.units', { conversation })).items).toMatchObject([{ text: 'Kept since then' }])
  await phone.visit()
  expect((await ada.call('notes.list', {})).items).toMatchObject([{ text: 'Written before the update' }])
})

it('continues a feed that was open when the computer went off with the kept posts', async () => {
  const [first, second] = [await post('First'), await post('Second'), await post('Third')]
  await phone.visit()
  await phone.reload(true)
  const { next } = await phone.call('feed.list', { limit: 1 })
  phone.world.online = false
  const { items } = await phone.call('feed.list', { cursor: next ?? undefined })
  expect(items.slice(0, 2).map(({ id }) => id)).toEqual([second, first])
})

it('sends a queued message after the browser closed the database and failed once to open it again', async () => {
  const transactions = vi.spyOn(IDBDatabase.prototype, 'transaction')
  await phone.visit()
  await phone.call('chats.send', { chat, text: 'Written before the pause' })
  const opening = vi.spyOn(indexedDB, 'open').mockImplementation(() => {
    throw new DOMException('Connection to Indexed Database server lost.', 'UnknownError')
  })
  for (const connection of new Set(transactions.mock.contexts)) forceCloseDatabase(connection as never)
  await soon(() => expect(phone.layer().unsent()).rejects.toThrow())
  opening.mockRestore()
  phone.world.online = true
  phone.layer().retry()
  await soon(async () => expect(await texts(ada)).toContain('Written before the pause'))
})

it('answers from its copies while the app opens, and from the node once that has answered', async () => {
  const [kept, revoked] = [await post('Still here'), await post('Taken back')]
  await phone.visit()
  await bo.call('shares.revoke', { share: revoked })
  await settled(ada, bo)
  const ids = async () => (await phone.call('feed.list', {})).items.map(({ id }) => id)
  phone.world.hangs = true
  await phone.reload(true)
  expect(await ids()).toEqual(expect.arrayContaining([kept, revoked]))
  expect(phone.figures()).toMatchObject({ opening: true, away: false })
  phone.world.hangs = false
  await phone.reload(true)
  await soon(async () => expect(await ids()).not.toContain(revoked))
  await soon(async () => expect((await stored()).plain).not.toContain('Taken back'))
})

it('finds posts, replies, messages and people offline', async () => {
  const id = await post('Spelt crackers')
  await bo.call('feed.reply', { id, text: 'Add some spelt flakes' })
  await say('Is spelt all right?')
  await settled(ada, bo)
  await phone.visit()
  const find = async (input: object) => (await phone.call('search.find', { q: 'spelt', ...input })).items
  expect((await find({ in: 'social' })).map(({ kind }) => kind).sort()).toEqual(['chat', 'post', 'reply'])
  expect(await find({ in: 'posts', q: 'crackers' })).toMatchObject([{ social: { post: id, found: [[6, 14]] } }])
  expect(await find({ in: 'messages', chat })).toMatchObject([{ social: { chat } }])
  expect(await find({ in: 'people', q: 'bo' })).toMatchObject([{ kind: 'person', social: { id: bo.did } }])
  expect(await find({})).toEqual([])
})

it('saves a post to the library once the computer is back, and only once', async () => {
  const id = await post('Worth keeping')
  await phone.visit()
  for (const _ of [1, 2]) await phone.call('feed.save', { id })
  expect(phone.figures()?.social.unsent).toMatchObject([{ kind: 'save' }])
  const count = async () => (await ada.call('status.get', {})).account.conversations
  const before = await count()
  await phone.visit()
  expect((await ada.call('feed.thread', { id })).post.saved).not.toBeNull()
  expect(await count()).toBe(before + 1)
})
