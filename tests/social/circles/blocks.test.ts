/** What a block takes back, what it keeps from a person for good, and what unblocking returns. */
import { expect, it } from 'vitest'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { memberReplyMessage, replyStatement, threadMessage } from '../../../node-core/social/feed/messages.ts'
import { postDelete, postDirect, postGroup, postIdOf } from '../../../node-core/social/sharing/rules/messages.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { sendDirectly } from '../../kit/social/crafted.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'
import { prepareVisits } from '../../kit/social/visiting-friends.ts'
import { opened } from '../../kit/store/exported.ts'
import { DAY } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { circle, post, start, startOnline } = await prepareVisits()
const inCircle = { circles: [circle] }

async function startThree() {
  const world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const change = (method: 'people.block' | 'people.unblock') => () => ada.call(method, { who: bo.did }).then(world.settle)
  return { ...world, ada, bo, cy, block: change('people.block'), unblock: change('people.unblock') }
}
/** Collects the types of the messages with posts that a node receives from now on. */
function postMessagesAt(machine: Machine): string[] {
  const types: string[] = []
  for (const kind of [postGroup, postDirect, postDelete]) nodeOf(machine).delivery.on(kind, () => void types.push(kind.type))
  return types
}

it('takes earlier private posts back from the blocked person alone', async () => {
  await using world = await startThree()
  const { ada, bo, cy, publish, block } = world
  const ids = [await publish(ada, 'To the circle', inCircle), await publish(ada, 'To both', { people: [bo.did, cy.did] })]
  await cy.call('feed.reply', { id: ids[0], text: 'Nice' })
  await world.settle()
  const received = postMessagesAt(cy)
  await block()
  await world.wait(DAY)
  expect(await feedIds(bo, { person: ada.did })).toEqual([])
  expect((await feedIds(cy)).sort()).toEqual(ids.toSorted())
  expect(await replyTexts(cy, ids[0])).toEqual(['Nice'])
  // The circle's post comes again, because members must stop passing it on.
  expect(received).toEqual([postGroup.type])
})

it('removes a quote of the blocked person from a public post', async () => {
  await using world = await startThree()
  const { ada, bo, publish, block } = world
  await ada.call('people.follow', { who: bo.did }).then(world.settle)
  const quote = await publish(bo, 'My number is 12', { public: true })
  const post = await publish(ada, 'Look', { public: true }, { quote })
  expect((await ada.call('posts.open', { post })).quote).toMatchObject({ text: 'My number is 12' })
  await block()
  expect(await ada.call('posts.open', { post })).not.toHaveProperty('quote')
})

it('returns only the posts from before the block after unblocking', async () => {
  await using world = await startThree()
  const { ada, bo, cy, publish, block, unblock } = world
  const before = await publish(ada, 'Before', inCircle)
  await cy.call('feed.reply', { id: before, text: 'Nice' })
  await block()
  const during = await publish(ada, 'Bo was rude', inCircle)
  await publish(ada, 'Go away', { people: [bo.did] })
  await publish(ada, 'Later', { ...inCircle, starts: nodeOf(ada).context.clock.now() + DAY })
  await cy.call('feed.reply', { id: during, text: 'He was' })
  const received = postMessagesAt(cy)
  await unblock()
  // Only the post from before the block comes again, which members may pass on once more.
  expect(received).toEqual([postGroup.type])
  await ada.call('shares.edit', { share: during, comment: 'Bo was very rude' })
  await world.wait(2 * DAY)
  expect(await feedIds(bo)).toEqual([before])
  expect(await replyTexts(bo, before)).toEqual(['Nice'])
  expect((await bo.call('requests.list', {})).items).toEqual([])
  expect((await ada.call('shares.view-as', { share: during, who: bo.did })).decisions.view.reason).toBe('excluded')
  expect(await feedIds(cy)).toHaveLength(3)
})

it('lets no member supply a post from the block to a person who joins a circle with history later', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  await visit(ada, () => ada.call('circles.edit', { circle, history: true }))
  await visits(bo, cy, di)
  const earlier = await visit(bo, () => post(bo))
  await visit(bo, () => bo.call('people.block', { who: di.did }))
  await visit(bo, () => post(bo))
  await visit(bo, () => bo.call('people.unblock', { who: di.did }))
  await visits(cy, ada)
  await visit(ada, () => ada.call('circles.invite', { circle, who: di.did }))
  await visit(di, () => di.call('circles.accept', { circle }))
  await visits(ada, cy, di, ada, cy, di, bo, di)
  expect(await visit(di, () => feedIds(di))).toEqual([earlier])
})

it('deletes for the circle a reply that a blocked member wrote before the withdrawal reached them', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  const id = await visit(ada, () => post(ada))
  await visits(bo, cy)
  await visit(bo, () => bo.call('feed.reply', { id, text: 'Rude' }))
  expect(await visit(cy, () => replyTexts(cy, id))).toEqual(['Rude'])
  // Ada blocks Bo before her node has read its mail.
  await ada.start()
  await ada.call('people.block', { who: bo.did })
  await world.wait(60_000)
  await ada.stop()
  await visit(ada)
  expect(await visit(cy, () => replyTexts(cy, id))).toEqual([])
})

it('keeps out a member’s reply that arrives after the author’s deletion of it', async () => {
  await using world = await startThree()
  const { ada, bo, cy, publish } = world
  const id = await publish(ada, 'Hello', inCircle)
  const reply = { key: 'late', post: { id, author: ada.did }, text: 'Rude', published: 1, public: false }
  const proof = await nodeOf(bo).delivery.sign(bo.did, replyStatement, reply)
  await sendDirectly(ada, cy, threadMessage, {
    post: id,
    replies: [],
    deleted: [postIdOf(bo.did, 'late')],
    likes: 0,
    reshares: 0,
  })
  await sendDirectly(bo, cy, memberReplyMessage, { post: reply.post, proof })
  expect(await replyTexts(cy, id)).toEqual([])
})

it('lets a follow that was refused during a block be sent again', async () => {
  await using world = await startThree()
  const { ada, bo, follow, block, unblock } = world
  const state = async () => (await bo.call('people.get', { person: ada.did })).following
  await block()
  await follow(bo, ada)
  expect(await state()).toBe('none')
  await unblock()
  await follow(bo, ada)
  expect(await state()).toBe('accepted')
})

it('delivers a share that was refused during a block as a request after unblocking', async () => {
  await using world = await startThree()
  const { ada, bo, publish, block, unblock } = world
  await block()
  const share = await publish(bo, 'Sorry', { people: [ada.did] })
  await unblock()
  await world.wait(DAY)
  expect((await ada.call('requests.list', {})).items).toMatchObject([{ kind: 'share', text: 'Sorry' }])
  expect((await bo.call('shares.get', { share })).delivery?.state).toBe('delivered')
})

it('leaves a blocked person’s hidden reply out of a post’s count', async () => {
  await using world = await startThree()
  const { ada, bo, cy, publish, block } = world
  const id = await publish(ada, 'Hello', inCircle)
  for (const member of [bo, cy]) await member.call('feed.reply', { id, text: 'Hi' })
  await world.settle()
  await block()
  expect((await ada.call('feed.list', {})).items).toMatchObject([{ id, replies: 1 }])
})

it('shows no word that a blocked person has hidden in an earlier post', async () => {
  await using world = await startThree()
  const { ada, bo, publish, block, unblock } = world
  const id = await publish(bo, 'A heron and a stork', inCircle)
  await block()
  await bo.call('shares.edit', { share: id, redact: ['stork'] })
  await world.settle()
  await expect(ada.call('posts.open', { post: id })).rejects.toMatchObject({ code: 'not-found' })
  const { bytes } = await inProcessClient(nodeOf(ada), ada.did).download('export.get', {})
  const { files } = await opened(Buffer.concat(await Array.fromAsync(bytes)))
  expect(files.filter(({ path }) => path.includes(id))).toEqual([])
  await unblock()
  await world.wait(DAY)
  expect((await ada.call('posts.open', { post: id })).comment).toBe('A heron and a [redacted]')
})

it('queues no card for a blocked person when a computer takes the home role', async () => {
  await using world = await startThree()
  await world.block()
  await world.ada.call('delivery.set-home', {})
  await world.settle()
  expect(await world.ada.call('delivery.status', {})).toMatchObject({ failed: 0, items: [] })
})
