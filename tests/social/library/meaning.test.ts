/** Search by meaning, with a stand-in for the model. `tests/e2e/search-model.test.ts` runs the real one. */
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { expect, it } from 'vitest'
import { copyStore } from '../../../node-core/adapters/storage-sqlite/copy.ts'
import { internalApi } from '../../../node-core/app/internal-api.ts'
import type { InputOf } from '../../../node-core/bin/client/client.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { type SocialOptions, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { follow, publish } from '../../kit/social/feed.ts'
import { claudeSession } from '../../kit/social/sessions.ts'
import { subjects } from '../../kit/social/subjects.ts'
import { standInModel } from '../../kit/stand-in-model.ts'

async function nodeWithModel(options: SocialOptions = {}) {
  const model = standInModel()
  const node = await socialNode({ ...options, searchModel: model })
  const find = (q: string, more: Partial<InputOf<'search.find'>> = {}) =>
    node.call('search.find', { q, meaning: true, nearest: true, perConversation: true, ...more })
  return Object.assign(node, {
    model,
    find,
    titles: async (...asked: Parameters<typeof find>) => (await find(...asked)).items.map((hit) => hit.conversation?.title),
    add: async (title: string, text: string, tags: string[] = []) =>
      (await node.call('library.capture', { title, text, tags })).id,
    rows: (table = 'conversation_vector') => node.context.reader.all<{ sealed: Uint8Array }>(`SELECT sealed FROM ${table}`, []),
  })
}

it('lists a chat in another language after the hits with all the words, and leaves precise searches as they are', async () => {
  await using node = await nodeWithModel()
  await node.add('Vibración', 'Mi coche tiembla al frenar', ['home'])
  await node.add('Smoothie', `${'Add some fruit. '.repeat(200)} Keep shaking it`)
  await node.add('Film', `A story. ${'It is long. '.repeat(80)} The car was shaking.`)
  await node.node.idle()

  const page = await node.find('car shaking')
  expect(page).toMatchObject({ total: 1, meaning: { state: 'ready' } })
  expect(page.items.map(({ conversation, meaning, nearest }) => [conversation?.title, meaning, nearest])).toEqual([
    ['Film', undefined, undefined],
    ['Vibración', true, undefined],
    ['Smoothie', undefined, true],
  ])
  expect(page.items[1]?.snippet).toEqual({ text: 'Mi coche tiembla al frenar', marks: [] })
  expect(await node.titles('volcano')).toEqual([])
  expect(await node.titles('car tag:home')).toEqual(['Vibración'])
  for (const q of ['"car was shaking"', 'car -tiembla', 'car*', 'car OR lorry', 'car -tag:home'])
    expect(await node.titles(q), q).toEqual(['Film'])
  for (const more of [{ meaning: false }, { role: ['user' as const] }, { order: 'newest' as const }, { limit: 1 }])
    expect(await node.titles('car', more)).toEqual(['Film'])
  expect(await node.titles('vehicle', { to: 1000 })).toEqual([])
  expect((await node.find(`vehicle ${'x1 '.repeat(3400)}`)).items[0]?.meaning).toBe(true)
})

it('puts a match by meaning after the nearest matches with most of the words, and before the others', async () => {
  await using node = await nodeWithModel()
  await node.add('Motor', 'El coche suena')
  await node.add('Most', 'A noisy, rattling fan')
  await node.add('Some', 'A noisy street')
  await node.node.idle()
  for (const perConversation of [true, false]) {
    expect(await node.titles('noisy rattling vehicle', { perConversation })).toEqual(['Most', 'Motor', 'Some'])
    expect(JSON.stringify(await node.find('noisy rattling vehicle', { perConversation }))).not.toContain('isStrong')
  }
})

it('lists every hit once when matches by meaning take places on the first page', async () => {
  await using node = await nodeWithModel()
  for (let n = 0; n < 6; n++) await node.add(`Other ${n}`, `Something is noisy, number ${n}`)
  await node.add('Motor', 'El coche suena')
  await node.add('Both', `Coche. ${'Nada. '.repeat(30)} noisy`)
  await node.node.idle()
  for (const perConversation of [true, false])
    for (const limit of [1, 3, 20]) {
      const titles = []
      for (let page = await node.find('noisy vehicle', { limit, perConversation }); ;) {
        expect(page.items.length).toBeLessThanOrEqual(limit)
        titles.push(...page.items.map((hit) => hit.conversation?.title))
        if (!page.next) break
        page = await node.find('noisy vehicle', { limit, perConversation, cursor: page.next })
      }
      expect(titles.filter((title) => title !== 'Motor').sort()).toEqual(['Both', ...[0, 1, 2, 3, 4, 5].map((n) => `Other ${n}`)])
    }
})

it('indexes the newest first, waits on battery, and embeds again only what has changed', async () => {
  const home = testFolder()
  await using node = await nodeWithModel({ home })
  node.node.setWorkPolicy({ level: 'saving', sync: true })
  const [old, recent] = [claudeSession(home), claudeSession(home, { start: Date.UTC(2026, 5, 1) })]
  recent.turn('hi', 'Hello.')
  recent.turn('Why are the abejas leaving', 'It is spring.')
  old.turn('Explain this step by step', 'Yes.')
  await recent.importInto(node)
  const conversation = await old.importInto(node)
  await node.node.idle()
  expect(node.model.texts).toEqual([])
  expect(await node.find('hive')).toMatchObject({ items: [], indexing: true, meaning: { state: 'paused', done: 0, total: 2 } })

  node.node.setWorkPolicy({ level: 'normal', sync: true })
  await expect.poll(() => node.rows(), { timeout: 20_000 }).toHaveLength(2)
  expect(node.model.texts).toEqual(['hive', 'Why are the abejas leaving', 'Explain this step by step'])
  expect((await node.find('hive')).indexing).toBeUndefined()

  node.model.texts.length = 0
  recent.turn('And in winter?', 'They stay.')
  await recent.importInto(node)
  await node.call('conversations.edit', { conversation, title: 'Impuestos' })
  await node.node.idle()
  expect(node.model.texts).toEqual(['Impuestos\nExplain this step by step'])
  expect(await node.titles('levy')).toEqual(['Impuestos'])

  old.turn('Go on', `The coche is repaired. ${'It runs well. '.repeat(9)}`)
  await old.importInto(node)
  await node.node.idle()
  expect(await node.titles('vehicle')).toEqual(['Impuestos'])
})

it('keeps search by words working when the model is absent or fails', async () => {
  await using node = await nodeWithModel()
  node.model.installed = false
  await node.add('Loaf', 'Baking bread')
  await node.add('?', '123')
  await node.node.idle()
  expect(await node.find('baking')).toMatchObject({ total: 1, meaning: { state: 'absent' } })
  expect(node.model.texts).toEqual([])

  Object.assign(node.model, { installed: true, failure: new VivimError('model-failed') })
  expect(await node.find('baking')).toMatchObject({ total: 1, meaning: { state: 'failed', error: { code: 'model-failed' } } })
  node.model.failure = undefined
  await node.find('baking')
  await node.node.idle()
  expect(await node.find('pan')).toMatchObject({ items: [{ meaning: true }], meaning: { state: 'ready' } })
})

it('suggests a related conversation with few words in common only if the meaning agrees', async () => {
  await using node = await nodeWithModel()
  const conversation = await node.add('Squeal', subjects.brakes)
  await node.add(
    'Workshop',
    'The mechanic replaced pads and discs on our vehicle yesterday, charged four hundred euros, and promised silence.',
  )
  await node.add(
    'Office',
    'Order writing pads and blank discs for the accounting department, along with staplers, envelopes, toner and folders.',
  )
  await node.node.idle()
  const titles = async () => (await node.call('related.list', { conversation })).items.map(({ title }) => title)
  expect(await titles()).toEqual(['Workshop'])
  node.model.installed = false
  expect(await titles()).toEqual([])
})

it('gives the model no credential', async () => {
  await using node = await nodeWithModel({ handle: 'ada' })
  const token = `ghp_${'aB3dE6gH9'.repeat(4)}`
  await node.add('Why does Tr0ub4dor77 fail', `My car app rejects ${token}. ${'It is odd. '.repeat(70)} password: Tr0ub4dor77`)
  await node.node.idle()
  expect(node.model.texts).toEqual([expect.stringContaining('My car app rejects')])
  expect(node.model.texts.join()).not.toMatch(/ghp_|aB3dE|Tr0ub/)
})

it('embeds an opening again without a password that a much later message labels', async () => {
  const home = testFolder()
  await using node = await nodeWithModel({ home })
  const session = claudeSession(home)
  session.turn('My car app rejects Tr0ub4dor77 today', 'That is odd.')
  await session.importInto(node)
  await node.node.idle()
  for (let n = 0; n < 20; n++) session.turn(n === 10 ? 'I typed password: Tr0ub4dor77' : 'Go on', 'Yes.')
  await session.importInto(node)
  await node.node.idle()
  expect(node.model.texts.at(-1)).toContain('My car app rejects')
  expect(node.model.texts.at(-1)).not.toContain('Tr0ub')
})

it('ranks for an assistant as if closed conversations did not exist', async () => {
  await using node = await nodeWithModel()
  await node.add('Open', 'Mi coche', ['open'])
  await node.node.idle()
  const asAssistant = () =>
    internalApi(node.node.dispatch, node.did, { tags: ['open'] })('search.find', { q: 'vehicle', meaning: true, limit: 1 })
  const before = await asAssistant()
  expect(before.items).toMatchObject([{ conversation: { title: 'Open' }, meaning: true }])
  for (let n = 0; n < 6; n++) await node.add('Closed', `Otro coche ${n}`)
  expect(await asAssistant()).toEqual(before)
  await node.node.idle()
  expect(await asAssistant()).toEqual(before)
})

it('keeps vectors encrypted and out of backups, and deletes them with their conversation or post', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await nodeWithModel({ handle: 'bo' })
  await follow(bo, ada)
  const posts = [await publish(ada, 'Mis abejas se van'), await publish(ada, 'Las abejas duermen', { people: [bo.did] })]
  const conversation = await bo.add('Miel', 'Tengo abejas')
  await settled(ada, bo)
  const { items } = await bo.find('hive', { in: 'all' })
  expect(items.map((hit) => hit.social?.id ?? hit.conversation?.id).sort()).toEqual([conversation, ...posts].sort())

  const tables = ['conversation_vector', 'record_vector', 'cached_vector']
  const stored = async () => (await Promise.all(tables.map((table) => bo.rows(table)))).flat().map(({ sealed }) => sealed)
  const [first = ''] = bo.model.texts
  expect(await stored()).toHaveLength(3)
  expect(Buffer.concat(await stored()).includes(Buffer.from((await bo.model.run(first)).subarray(0, 16)))).toBe(false)
  const path = join(testFolder(), 'copy.db')
  await copyStore(join(bo.data, 'store.db'), path)
  const copy = new Database(path)
  expect(tables.flatMap((table) => copy.prepare(`SELECT * FROM ${table}`).all())).toEqual([])
  copy.close()

  await bo.call('conversations.delete', { conversation })
  for (const share of posts) await ada.call('shares.revoke', { share })
  await settled(ada, bo)
  expect([await stored(), (await bo.find('hive', { in: 'all' })).items]).toEqual([[], []])
})

it('stores no vector for a conversation that is deleted while the model reads it', async () => {
  await using node = await nodeWithModel()
  const conversation = await node.add('Miel', 'Tengo abejas')
  node.model.before = () => node.call('conversations.delete', { conversation })
  await node.node.idle()
  expect([node.model.texts.length, await node.rows()]).toEqual([1, []])
})
