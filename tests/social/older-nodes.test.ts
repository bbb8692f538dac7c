/** The requests of release 0.2.0, with a member whose node sends altered, false or forbidden things. */

import { decode, encode } from '@ipld/dag-cbor'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { defineRequest } from '../../node-core/network/delivery/index.ts'
import { circleUpdate } from '../../node-core/social/circles/messages.ts'
import { circles, epochKeys, epochName } from '../../node-core/social/circles/store.ts'
import {
  chatRosterRequest,
  circleRefresh,
  compareRequest,
  fetchRequest,
  keyOffered,
  keyWanted,
  rosterRequest,
} from '../../node-core/social/older-nodes/messages.ts'
import { marksRequest } from '../../node-core/social/reconcile/messages.ts'
import { codeOf } from '../kit/error-code.ts'
import { nodeOf, prepareWorld } from '../kit/nodes/prepared-world.ts'
import { feedIds } from '../kit/social/feed.ts'
import type { Machine } from '../network/simulator/machine.ts'

const { prepared: circle, start } = await prepareWorld(({ circleOf, machines: [owner, ada, faulty] }) =>
  circleOf(owner, 'Friends', [ada, faulty]),
)
const scope = `circle ${circle}`

const fetchAll = (asker: Machine, from: Machine) =>
  nodeOf(asker).delivery.request(asker.did, from.did, fetchRequest, { scope, prefixes: [''], have: new Uint8Array(), after: '' })

/** Ada has missed a post, and its author is out of reach. `page` is the reply that an honest member would give for it. */
async function missPost() {
  const world = await start()
  const [owner, ada, faulty] = world.machines
  const { delivery } = nodeOf(ada)
  const { contact } = delivery
  // The cards of that release announce nothing. Its real build cannot be made to send false replies.
  delivery.contact = (...whose) => contact(...whose).then((card) => card && { ...card, supports: [] })
  ada.side = 1
  const post = await world.publish(owner, 'Genuine', { circles: [circle] })
  const page = await fetchAll(owner, faulty)
  ada.side = 0
  owner.side = 1
  const answerWith = (type: string, reply: unknown) =>
    nodeOf(faulty).delivery.answer(defineRequest(type, 'person', z.unknown(), z.unknown()), () => reply)
  answerWith(marksRequest.type, [['items', scope, 'different']])
  return {
    ...world,
    owner,
    ada,
    faulty,
    post,
    page,
    answerWith,
    async problemsAfter(reply: unknown): Promise<string[]> {
      answerWith(fetchRequest.type, reply)
      await ada.call('reconcile.run', {})
      return (await ada.call('reconcile.status', {})).problems.map(({ error }) => error)
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await world[Symbol.asyncDispose]()
      expect([owner, ada].flatMap(({ errors }) => errors)).toEqual([])
    },
  }
}

it('rejects a missed circle post with “proof-invalid” when the member who forwards the post has altered its text', async () => {
  await using world = await missPost()
  const { ada, page, problemsAfter } = world
  const [item] = page.items
  const body = decode<{ post: { content: { comment: string } } }>(item?.body ?? new Uint8Array())
  body.post.content.comment = 'Altered'
  expect(await problemsAfter({ items: [{ ...item, body: encode(body) }], more: false })).toEqual(['proof-invalid'])
  expect(await feedIds(ada)).toEqual([])
})

it('records a sync error when a circle member claims to have a post but does not send it', async () => {
  await using world = await missPost()
  const { problemsAfter } = world
  expect(await problemsAfter({ items: [], more: false })).toEqual(['summary-invalid'])
})

it('adds a missed post to the feed when a circle member forwards it, and records a replay error if it is forwarded again', async () => {
  await using world = await missPost()
  const { ada, post, page, problemsAfter } = world
  expect(await problemsAfter(page)).toEqual([])
  expect(await feedIds(ada)).toEqual([post])
  expect(await problemsAfter(page)).toEqual(['envelope-replayed'])
})

it('does not return a revoked post to the feed when a circle member forwards an old copy', async () => {
  await using world = await missPost()
  const { owner, ada, post, page, problemsAfter, settle } = world
  owner.side = 0
  await owner.call('shares.revoke', { share: post })
  await settle()
  await problemsAfter(page)
  expect(await feedIds(ada)).toEqual([])
})

it('fails with “summary-invalid” for a peer’s sync message with over 1000 entries or overlapping id ranges', async () => {
  await using world = await missPost()
  const { ada, faulty, page, answerWith, problemsAfter, publish } = world
  answerWith(
    marksRequest.type,
    Array.from({ length: 1001 }, (_, n) => ['items', `scope ${n}`, '']),
  )
  expect(await problemsAfter(page)).toEqual(['summary-invalid'])
  const overlapping = { scope, prefixes: ['', 'a'], have: new Uint8Array(), after: '' }
  await expect(nodeOf(faulty).delivery.request(faulty.did, ada.did, fetchRequest, overlapping)).rejects.toMatchObject({
    code: 'summary-invalid',
  })
  const next = await publish(faulty, 'Still here', { circles: [circle] })
  expect(await feedIds(ada)).toEqual([next])
})

it('does not forward a circle post that predates the requester’s membership, excludes someone or has a view limit', async () => {
  await using world = await start(4)
  const { join, publish } = world
  const [owner, ada, , late] = world.machines
  await publish(owner, 'Earlier', { circles: [circle] })
  await join(owner, circle, late)
  await publish(owner, 'Not for the newcomer', { circles: [circle], except: [late.did] })
  await publish(owner, 'Once', { circles: [circle], maxViews: 1 })
  expect(await fetchAll(late, ada)).toEqual({ items: [], more: false })
  await publish(owner, 'For all', { circles: [circle] })
  expect((await fetchAll(late, ada)).items).toHaveLength(1)
})

it('refuses a removed circle member’s requests for earlier posts and for the member list with “not-a-member”', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  await world.publish(owner, 'Earlier', { circles: [circle] })
  await owner.call('circles.remove', { circle, who: faulty.did })
  await world.settle()
  const refused = { code: 'not-a-member' }
  await expect(fetchAll(faulty, ada)).rejects.toMatchObject(refused)
  await expect(nodeOf(faulty).delivery.request(faulty.did, ada.did, compareRequest, { scope, nodes: [] })).rejects.toMatchObject(
    refused,
  )
  await expect(nodeOf(faulty).delivery.request(faulty.did, ada.did, rosterRequest, { circle })).rejects.toMatchObject(refused)
  const summary = await nodeOf(faulty).delivery.request(faulty.did, ada.did, marksRequest, { digest: '', isAnswer: true })
  expect(JSON.stringify(summary)).not.toContain(circle)
})

it('gives a circle’s keys to a member, no earlier key to a later member, and none to a removed member or a stranger', async () => {
  await using world = await start(4)
  const [owner, ada, former, late] = world.machines
  const records = nodeOf(owner).context.records(owner.did)
  async function currentEpoch() {
    const { id = '' } = (await records.get(circles, circle))?.epoch ?? {}
    return { id, key: (await records.get(epochKeys, epochName(circle, id)))?.key }
  }
  const first = await currentEpoch()
  /** Asks a member for the first key, and the owner for an update. */
  async function keysFor(asker: Machine): Promise<Set<string>> {
    const keys = new Set<string>()
    const { delivery } = nodeOf(asker)
    delivery.on(keyOffered, ({ body }) => void keys.add(body.key))
    delivery.on(circleUpdate, ({ body }) => void keys.add(body.key))
    await codeOf(delivery.repair.sendNow(asker.did, ada.did, keyWanted, { circle, epoch: first.id }))
    await codeOf(delivery.repair.sendNow(asker.did, owner.did, circleRefresh, { circle }))
    await world.settle()
    return keys
  }
  expect((await keysFor(late)).size).toBe(0)
  await world.join(owner, circle, late)
  const second = await currentEpoch()
  expect(await keysFor(former)).toEqual(new Set([first.key, second.key]))
  expect(await keysFor(late)).toEqual(new Set([second.key]))
  await owner.call('circles.remove', { circle, who: former.did })
  await world.settle()
  expect((await keysFor(former)).size).toBe(0)
})

it('returns a group chat’s signed member list only to the group’s owner', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  for (const member of [ada, faulty]) await world.follow(member, owner)
  const { id: chat } = await owner.call('chats.create', { name: 'Trip', members: [ada.did, faulty.did] })
  await world.settle()
  const ask = (asker: Machine) => nodeOf(asker).delivery.request(asker.did, ada.did, chatRosterRequest, { chat })
  expect(await ask(owner)).toBeInstanceOf(Uint8Array)
  expect(await codeOf(ask(faulty))).toBe('not-a-member')
})
