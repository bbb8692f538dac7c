/** Summaries and answers that are false, repeated, too large or from someone who is not a member. */

import { randomBytes, randomUUID } from 'node:crypto'
import { Readable } from 'node:stream'
import { decode, encode } from '@ipld/dag-cbor'
import { expect, it } from 'vitest'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import type { MessageKind } from '../../../node-core/network/delivery/index.ts'
import { credentialMessage, credentials } from '../../../node-core/social/circles/anonymous/store.ts'
import { circleUpdate, rosterStatement, type SignedEpoch } from '../../../node-core/social/circles/messages.ts'
import { circles } from '../../../node-core/social/circles/store.ts'
import { memberReplyMessage, replyStatement } from '../../../node-core/social/feed/messages.ts'
import { pairScope } from '../../../node-core/social/reconcile/index.ts'
import {
  type Page,
  pack,
  page,
  pageMessage,
  pageRequest,
  type Summary,
  summaryMessage,
  unpack,
} from '../../../node-core/social/reconcile/messages.ts'
import { emptySketch } from '../../../node-core/social/reconcile/sketch.ts'
import { postFetch, postPiece } from '../../../node-core/social/sharing/rules/messages.ts'
import { codeOf } from '../../kit/error-code.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { nodeOf, prepareWorld } from '../../kit/nodes/prepared-world.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'
import { DAY, HOUR } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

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
const send = <Body>(from: Machine, { did }: Machine, kind: MessageKind<Body>, body: Body) =>
  nodeOf(from).delivery.repair.sendNow(from.did, did, kind, body)
const pageWith = (part: unknown, topic = 'items'): Uint8Array => pack({ id: '', number: 0, parts: [[topic, part]], isLast: true })
/** The signed member list and key that `member` gives to `asker`. */
const listFrom = async (asker: Machine, member: Machine) =>
  (await ask(asker, member)).parts.find(([topic]) => topic === 'circles')?.[1] as Required<SignedEpoch>
const signReply = (writer: Machine, post: { id: string; author: string }, text: string) =>
  nodeOf(writer).delivery.sign(writer.did, replyStatement, { key: randomUUID(), post, text, published: 1, public: false })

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

it('refuses a member list that is passed on with another key, an added member or a changed role', async () => {
  await using world = await start(4)
  const [owner, ada, faulty, stranger] = world.machines
  ada.side = 1
  const { epoch } = await owner.call('circles.rotate', { circle })
  await world.settle()
  const list = await listFrom(faulty, owner)
  faulty.side = 1
  const passOn = (changes: object) => codeOf(send(faulty, ada, pageMessage, pageWith({ ...list, ...changes }, 'circles')))
  const added = { ...list.members.at(-1), id: stranger.did }
  for (const changes of [
    { key: randomBytes(32).toString('base64url') },
    { members: [...list.members, added] },
    { members: [...list.members, { ...added, state: 'invited' }] },
    { members: list.members.map((member) => (member.id === faulty.did ? { ...member, role: 'admin' } : member)) },
  ])
    expect(await passOn(changes)).toBe('proof-invalid')
  expect((await ada.call('circles.get', { circle })).epoch).toBe(epoch - 1)
  await passOn({})
  expect((await ada.call('circles.get', { circle })).epoch).toBe(epoch)
})

it('does not take a member list from an earlier membership as the answer to a new invitation', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  const earlier = await listFrom(faulty, owner)
  await owner.call('circles.remove', { circle, who: ada.did })
  await world.settle()
  nodeOf(ada).delivery.extend({ filter: ({ type }) => type !== circleUpdate.type })
  await owner.call('circles.invite', { circle, who: ada.did })
  await world.settle()
  ada.side = 1
  await ada.call('circles.accept', { circle })
  await world.settle()
  faulty.side = 1
  await send(faulty, ada, pageMessage, pageWith(earlier, 'circles'))
  expect((await ada.call('circles.get', { circle })).state).toBe('joining')
})

it('shows a member list that a member signs itself as an invitation to another circle, unless its signer is blocked', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  const list = await listFrom(faulty, owner)
  const { delivery } = nodeOf(faulty)
  const signed = await delivery.sign(
    faulty.did,
    rosterStatement,
    (await delivery.verify(faulty.did, rosterStatement, list.signed)).body,
  )
  async function circlesAfter(action: 'block' | 'unblock'): Promise<string[]> {
    await ada.call(`people.${action}`, { who: faulty.did })
    await send(faulty, ada, pageMessage, pageWith({ ...list, signed }, 'circles'))
    return (await ada.call('circles.list', {})).items.map((one) => `${one.state} ${one.owner.id}`).sort()
  }
  expect(await circlesAfter('block')).toEqual([`active ${owner.did}`])
  expect(await circlesAfter('unblock')).toEqual([`active ${owner.did}`, `invited ${faulty.did}`])
})

it('does not store a post from before its own membership when a member passes that post on', async () => {
  await using world = await start(4)
  const [owner, , faulty, late] = world.machines
  await world.publish(owner, 'Earlier', toCircle)
  await world.join(owner, circle, late)
  await world.follow(late, owner)
  const [item] = itemsIn(await ask(faulty, owner))
  await send(faulty, late, pageMessage, pageWith(item))
  expect(await feedIds(late)).toEqual([])
})

it('passes on a post’s files to a member, but not to a later member or a removed one', async () => {
  await using world = await start(4)
  const [owner, ada, former, late] = world.machines
  const picture = await inProcessClient(nodeOf(owner), owner.did).upload(
    'shares.add-picture',
    {},
    Readable.from([noisePicture(20)]),
  )
  const id = await world.publish(owner, 'Earlier', toCircle, { pictures: [picture] })
  const { blob = '' } = (await nodeOf(former).delivery.request(former.did, owner.did, postFetch, { id })).package ?? {}
  const download = (asker: Machine) =>
    codeOf(nodeOf(asker).delivery.request(asker.did, ada.did, postPiece, { id, blob, offset: 0 }))
  expect(await download(former)).toBe('none')
  await world.join(owner, circle, late)
  await owner.call('circles.remove', { circle, who: former.did })
  await world.settle()
  expect([await download(late), await download(former)]).toEqual(['not-found', 'not-found'])
})

it('refuses a reply that a member sends for another writer, or moves from another post', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  const post = { id: await world.publish(owner, 'First', toCircle), author: owner.did }
  const other = { ...post, id: await world.publish(owner, 'Second', toCircle) }
  const asItem = (body: Uint8Array) =>
    pageWith({ scope: pairScope('replies', faulty.did, owner.did), id: 'new', version: 1, removed: false, body })
  const byAda = await signReply(ada, post, 'Never sent')
  expect([
    await codeOf(send(faulty, owner, pageMessage, asItem(byAda))),
    await codeOf(send(faulty, ada, memberReplyMessage, { post, proof: await signReply(owner, post, 'Never sent') })),
    await codeOf(send(faulty, ada, memberReplyMessage, { post, proof: await signReply(faulty, other, 'Elsewhere') })),
  ]).toEqual(Array(3).fill('proof-invalid'))
  await send(faulty, owner, pageMessage, asItem(await signReply(faulty, post, 'Genuine')))
  await world.settle()
  expect([await replyTexts(owner, post.id), await replyTexts(ada, post.id)]).toEqual([['Genuine'], ['Genuine']])
})

it('takes a reply’s deletion during catching up from its writer, but not from another member', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  const post = await world.publish(owner, 'Hello', toCircle)
  const { id } = await ada.call('feed.reply', { id: post, text: 'Mine' })
  await world.settle()
  async function repliesAfterDeletionBy(from: Machine): Promise<string[]> {
    const item = { scope: pairScope('replies', from.did, owner.did), id, version: 2 ** 50, removed: true }
    await send(from, owner, pageMessage, pageWith({ ...item, body: Buffer.from(`removed ${id}`) }))
    return await replyTexts(owner, post)
  }
  expect([await repliesAfterDeletionBy(faulty), await repliesAfterDeletionBy(ada)]).toEqual([['Mine'], []])
})

it('refuses an invalid credential for anonymous posts, with which the owner could identify a member', async () => {
  await using world = await start()
  const [owner, ada, faulty] = world.machines
  await owner.call('circles.edit', { circle, anonymous: true })
  await world.settle()
  const recordsOf = (machine: Machine) => nodeOf(machine).context.records(machine.did)
  const credentialOf = (member: Machine) => recordsOf(member).get(credentials, circle)
  const [own, other] = [await credentialOf(ada), (await credentialOf(faulty)) ?? expect.unreachable()]
  const { nonce = '' } = (await recordsOf(owner).get(circles, circle)) ?? {}
  expect(await codeOf(send(owner, ada, credentialMessage, { ...other, nonce }))).toBe('proof-invalid')
  expect(await credentialOf(ada)).toEqual(own)
})
