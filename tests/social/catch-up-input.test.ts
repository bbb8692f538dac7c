/** Summaries and answers that are false, repeated, too large or from someone who is not a member. */
import { randomBytes, randomUUID } from 'node:crypto'
import { Readable } from 'node:stream'
import { decode, encode } from '@ipld/dag-cbor'
import { expect, it } from 'vitest'
import { inProcessClient } from '../../node-core/bin/client/in-process.ts'
import {
  type Page,
  pack,
  page,
  pageMessage,
  pageRequest,
  type Summary,
  summaryMessage,
  unpack,
} from '../../node-core/social/reconcile/messages.ts'
import { emptySketch } from '../../node-core/social/reconcile/sketch.ts'
import { noisePicture } from '../kit/network/public-network.ts'
import { nodeOf, prepareWorld } from '../kit/nodes/prepared-world.ts'
import { feedIds } from '../kit/social/feed.ts'
import { DAY, HOUR } from '../network/simulator/chance.ts'
import type { Machine } from '../network/simulator/machine.ts'

const { prepared: circle, start } = await prepareWorld(({ circleOf, machines: [owner, ada, faulty] }) =>
  circleOf(owner, 'Friends', [ada, faulty]),
)
const scope = `circle ${circle}`
const toCircle = { circles: [circle] }

/** Claims to hold nothing of the circle, and to be entitled to all of it. */
const greedy = (holdings: Summary['holdings'] = {}): Uint8Array =>
  pack({
    id: randomUUID(),
    isRestored: true,
    help: [{ scope, filesOf: 'all' }],
    detail: 0,
    holdings: {
      circles: [{ circle, number: 0, id: '', isWhole: false, wanted: [] }],
      items: { scopes: [{ scope, firstEpoch: 0, sketch: emptySketch }], unconfirmed: [] },
      ...holdings,
    },
  })
const ask = async (asker: Machine, { did }: Machine, summary = greedy()): Promise<Page> =>
  unpack(page, await nodeOf(asker).delivery.request(asker.did, did, pageRequest, summary))
const itemsIn = ({ parts }: Page) =>
  parts.flatMap(([topic, part]) => (topic === 'items' ? (part as { id: string; version: number; body: Uint8Array }) : []))
const send = (from: Machine, { did }: Machine, kind: typeof pageMessage, body: Uint8Array) =>
  nodeOf(from).delivery.repair.sendNow(from.did, did, kind, body)
const pageWith = (part: unknown): Uint8Array => pack({ id: '', number: 0, parts: [['items', part]], isLast: true })

it('refuses a malformed, oversized or repeated summary by name, as a message and as a request', async () => {
  await using world = await start()
  const [, ada, faulty] = world.machines
  const repeated = greedy()
  await ask(faulty, ada, repeated)
  const cases = [
    ['summary-invalid', new Uint8Array(randomBytes(100))],
    ['summary-invalid', greedy({ circles: 'all' })],
    [
      'summary-invalid',
      greedy({ items: { scopes: [{ scope, firstEpoch: 0, sketch: { ...emptySketch, from: 1 } }], unconfirmed: [] } }),
    ],
    ['summary-invalid', greedy({ expands: new Uint8Array(2_000_000) })],
    ['too-large', greedy({ large: randomBytes(300_000) })],
    ['envelope-replayed', repeated],
  ] as const
  for (const [code, summary] of cases) {
    await expect(ask(faulty, ada, summary)).rejects.toMatchObject({ code })
    await expect(send(faulty, ada, summaryMessage, summary)).rejects.toMatchObject({ code })
  }
})

it('answers a former member and a stranger with “not-a-member”, as a node does that has never heard of the circle', async () => {
  await using world = await start(4)
  const [owner, ada, former, stranger] = world.machines
  await world.publish(owner, 'Earlier', toCircle)
  expect(itemsIn(await ask(former, ada))).toHaveLength(1)
  await owner.call('circles.remove', { circle, who: former.did })
  await world.settle()
  for (const { parts, summary } of [await ask(former, ada), await ask(stranger, ada), await ask(former, stranger)]) {
    expect(parts).toEqual([['circles', { circle, refused: 'not-a-member' }]])
    expect(JSON.stringify(summary?.holdings)).not.toContain(circle)
  }
})

it('does not answer with posts when the asker’s removal is in the same mailbox, behind the summary', async () => {
  await using world = await start()
  const [owner, ada, former] = world.machines
  await world.publish(owner, 'Earlier', toCircle)
  const pages: Page[] = []
  nodeOf(former).delivery.on(pageMessage, ({ body }) => void pages.push(unpack(page, body)))
  await ada.stop()
  await send(former, ada, summaryMessage, greedy())
  await owner.call('circles.remove', { circle, who: former.did })
  await world.settle()
  await world.visit(ada)
  expect(pages.map(itemsIn)).toEqual([[]])
})

it('passes on no post from before the asker’s membership, with an exception or with a view limit, and deletes nothing', async () => {
  await using world = await start(4)
  const { publish } = world
  const [owner, ada, , late] = world.machines
  await publish(owner, 'Earlier', toCircle)
  await world.join(owner, circle, late)
  await publish(owner, 'Not for the newcomer', { ...toCircle, except: [late.did] })
  await publish(owner, 'Once', { ...toCircle, maxViews: 1 })
  const forAll = await publish(owner, 'For all', toCircle)
  expect(itemsIn(await ask(late, ada))).toMatchObject([{ id: `post ${forAll}` }])
  await ask(owner, ada)
  await world.settle()
  expect(await feedIds(ada)).toHaveLength(4)
})

it('refuses an altered post, and does not bring back a revoked one under a higher version', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  ada.side = 1
  const post = await world.publish(owner, 'Genuine', toCircle)
  const [item] = itemsIn(await ask(faulty, owner))
  const body = decode<{ post: { content: { comment: string } } }>(item?.body ?? new Uint8Array())
  body.post.content.comment = 'Altered'
  faulty.side = 1
  await expect(send(faulty, ada, pageMessage, pageWith({ ...item, body: encode(body) }))).rejects.toMatchObject({
    code: 'proof-invalid',
  })
  expect(await feedIds(ada)).toEqual([])
  await send(faulty, ada, pageMessage, pageWith(item))
  expect(await feedIds(ada)).toEqual([post])
  owner.side = 1
  await owner.call('shares.revoke', { share: post })
  await world.settle()
  await send(faulty, ada, pageMessage, pageWith({ ...item, version: 2 ** 50 }))
  expect(await feedIds(ada)).toEqual([])
})

it('shows the package’s highlight when a member passes a post on with an altered copy', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  ada.side = 1
  const highlight = 'Rest the dough overnight.'
  const items = [(await owner.call('library.capture', { text: `Rye needs a sour starter.\n\n${highlight}` })).id]
  const { id } = await owner.call('shares.create', { items, highlight, policy: toCircle })
  await world.quiet()
  const [item] = itemsIn(await ask(faulty, owner))
  const body = decode<{ post: { highlight: { text: string } } }>(item?.body ?? new Uint8Array())
  body.post.highlight.text = 'Never said'
  faulty.side = 1
  await send(faulty, ada, pageMessage, pageWith({ ...item, body: encode(body) }))
  await world.quiet()
  expect((await ada.call('feed.thread', { id, stored: true })).post.highlight?.text).toBe(highlight)
})

it('counts a post as delivered only to the person who confirms exactly its id and version', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  const { delivery } = nodeOf(faulty)
  delivery.extend({ filter: ({ type }) => type !== 'post.group' })
  await ada.stop()
  const share = await world.publish(owner, 'Hello', toCircle)
  const [{ id = '', version = 0 } = {}] = itemsIn(await ask(faulty, owner))
  async function receiversAfter(changes: object) {
    await send(faulty, owner, pageMessage, pageWith({ stored: [{ scope, id, version, removed: false, ...changes }] }))
    await world.quiet()
    return (await owner.call('shares.get', { share })).delivery?.received.map((person) => person.id)
  }
  for (const changes of [{ version: version + 1 }, { version: version - 1 }, { id: 'post other' }, { removed: true }])
    expect(await receiversAfter(changes)).toEqual([])
  expect(await receiversAfter({})).toEqual([faulty.did])
})

it('stops uploading at a contact’s daily limit, also across restarts, and resumes the next day', async () => {
  await using world = await start()
  const { network } = world
  const [owner, , faulty] = world.machines
  const picture = noisePicture()
  const client = inProcessClient(nodeOf(owner), owner.did)
  await world.publish(owner, 'Large', toCircle, {
    pictures: [await client.upload('shares.add-picture', {}, Readable.from([picture]))],
  })
  // Files may use 98 MiB, so this leaves room for one copy.
  await nodeOf(owner).delivery.repair.charge(owner.did, faulty.did, 96.8 * 1024 * 1024)
  faulty.side = 1
  async function isUploadedAfter(pause: number): Promise<boolean> {
    await world.wait(pause)
    const before = network.mailedBytes
    await send(faulty, owner, summaryMessage, greedy())
    await world.visit(owner)
    return network.mailedBytes - before > picture.length / 4
  }
  expect([await isUploadedAfter(0), await isUploadedAfter(2 * HOUR), await isUploadedAfter(DAY)]).toEqual([true, false, true])
})
