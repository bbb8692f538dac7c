/** Messages across an account's nodes, a change of home node, and a restore. The tests build on each other. */
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import Database from 'better-sqlite3'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { restoreBackup } from '../../../node-core/app/restore/restore.ts'
import { resendMessage } from '../../../node-core/social/messages/wire.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { befriend, type ChatNode, soon, withChats } from '../../kit/social/chats.ts'
import { opened, textOf } from '../../kit/store/exported.ts'

const machine = { clock: systemClock, random: systemRandom, device: { name: 'server', kind: 'server' } } as const
let laptop: ChatNode
let server: ChatNode
let bo: ChatNode
/** A direct chat, a group that the account owns, and one that Bo owns. */
let chats: string[]
beforeAll(async () => {
  ;[laptop, bo] = await Promise.all([socialNode({ handle: 'ada' }).then(withChats), socialNode({ handle: 'bo' }).then(withChats)])
  server = await socialNode({ prepare: pairedWith(laptop, machine.device) }).then(withChats)
  await befriend(laptop, bo)
  chats = [
    (await bo.call('chats.open', { who: laptop.did })).id,
    (await laptop.call('chats.create', { name: 'Ours', members: [bo.did] })).id,
    (await bo.call('chats.create', { name: 'Theirs', members: [laptop.did] })).id,
  ]
})
afterAll(() => Promise.all([laptop, server, bo].map((node) => node.close())))

const sessions = async (node: ChatNode) => (await node.context.reader.all('SELECT 1 FROM mls_session')).length
async function exchange(from: ChatNode, to: ChatNode, text: string): Promise<void> {
  for (const chat of chats) await from.say(chat, text)
  for (const chat of chats) await to.seesLast(chat, text)
}

it('reads and sends chat messages from an account’s second node, which holds no chat encryption state', async () => {
  await expect.poll(async () => (await bo.call('chats.list', {})).items.length, soon).toBe(2)
  await exchange(bo, server, 'to the server')
  await exchange(server, bo, 'from the server')
  await server.call('chats.read', { chat: chats[0] ?? '' })
  await expect.poll(async () => (await laptop.call('chats.unread', {})).messages, soon).toBe(2)
  // One row for each chat, and one for the prekeys.
  expect([await sessions(laptop), await sessions(server)]).toEqual([4, 0])
})

it('sends and receives chat messages after an account moves message delivery from its laptop to its server and back', async () => {
  for (const [home, former] of [
    [server, laptop],
    [laptop, server],
  ] as const) {
    await home.call('delivery.set-home', {})
    await exchange(home, bo, `from ${home.url}`)
    await exchange(bo, home, `to ${home.url}`)
    await expect.poll(() => sessions(former), soon).toBe(0)
  }
  expect([laptop, server, bo].flatMap(({ errors }) => errors)).toEqual([])
})

it('keeps no chat state on the former home node when a request is being handled during the move', async () => {
  const [direct = ''] = chats
  const [arrived, moved, handled] = [Promise.withResolvers<void>(), Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  await settled(laptop, bo)
  laptop.delivery.on(resendMessage, () => handled.resolve())
  laptop.delivery.extend({
    async filter({ type, direction }) {
      if (type !== 'chats.resend' || direction !== 'in') return true
      arrived.resolve()
      return await moved.promise.then(() => true)
    },
  })
  const request = { chat: direct, after: 0, at: { era: 1, epoch: 0 } }
  await bo.context.records(bo.did).update((batch) => bo.delivery.send(batch, bo.did, resendMessage, request, [laptop.did]))
  await arrived.promise
  await server.call('delivery.set-home', {})
  await expect.poll(() => sessions(laptop), soon).toBe(0)
  moved.resolve()
  await handled.promise
  await expect.poll(() => sessions(laptop), soon).toBe(0)
  await exchange(server, bo, 'moved')
  await exchange(bo, laptop, 'seen')
  await laptop.call('delivery.set-home', {})
  await exchange(laptop, bo, 'moved back')
})

it('after a restore from a backup, which has no chat session keys, rejoins each chat and recovers missed messages', async () => {
  const folder = testFolder()
  await server.stop()
  await using cy = await socialNode({ handle: 'cy' }).then(withChats)
  await befriend(laptop, cy)
  const { id: shrinking } = await laptop.call('chats.create', { name: 'Shrinking', members: [cy.did] })
  await laptop.say(shrinking, 'before')
  await cy.sees(shrinking, 'before')
  const [direct = ''] = chats
  const { blob } = await laptop.client().upload('chats.upload', {}, Readable.from([Buffer.from('file content')]))
  const { id: message } = await laptop.call('chats.send', { chat: direct, text: 'file', files: [{ blob, name: '../a.txt' }] })
  await settled(laptop, bo)
  const { phrase } = await laptop.call('account.phrase', {})
  const { path } = await laptop.call('backups.create', { path: folder })
  const { id: later } = await bo.call('chats.create', { name: 'After the backup', members: [laptop.did] })
  chats.push(later)
  await exchange(bo, laptop, 'lost with the laptop')
  await laptop.call('chats.remove', { chat: shrinking, who: cy.did })
  await settled(laptop)
  await laptop.stop()
  for (const chat of chats) await bo.say(chat, 'in flight')

  await using restored = await socialNode({
    async prepare(dataDirectory, keychain) {
      await restoreBackup(path, { ...machine, dataDirectory, keychain, phrase })
      const store = new Database(join(dataDirectory, 'store.db'))
      const rows = store.prepare('SELECT 1 FROM mls_session').all()
      store.close()
      expect(rows).toEqual([])
    },
  }).then(withChats)
  for (const chat of chats) await expect.poll(() => restored.texts(chat), soon).toEqual(await bo.texts(chat))
  await exchange(restored, bo, 'back again')
  // The backup still lists Cy, whose node knows better.
  await expect.poll(async () => (await restored.call('chats.get', { chat: shrinking })).members, soon).toEqual([])
  const { bytes } = await restored.client().download('chats.file', { chat: direct, message, index: 0 })
  expect((await buffer(bytes)).toString()).toBe('file content')
  const { files } = await opened(await buffer((await restored.client().download('export.get', {})).bytes))
  const exported = (name: string) => textOf(files.find((file) => file.path === `messages/${direct}/${name}`))
  expect(await exported(`files/${message}-0-.._a.txt`)).toBe('file content')
  expect(JSON.parse(await exported('messages-1.json'))[0]).toMatchObject({ text: 'to the server', from: { id: bo.did } })
  expect(await exported('messages-1.json')).not.toContain('"key"')
  expect([restored, bo].flatMap(({ errors }) => errors)).toEqual([])
})
