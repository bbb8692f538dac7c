/** What friends can do through mailboxes alone. Once the circle exists, no two nodes run at the same time. */
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { askMessage } from '../../../node-core/network/delivery/answers/wire.ts'
import { encodeRequest } from '../../../node-core/network/delivery/index.ts'
import { toCbor } from '../../../node-core/network/delivery/wire/encoding.ts'
import { memberReplyMessage, replyStatement } from '../../../node-core/social/feed/messages.ts'
import { piecesOf } from '../../../node-core/social/sharing/rules/messages.ts'
import { shares } from '../../../node-core/social/sharing/store/collections.ts'
import { image } from '../../compat/scenario.ts'
import { inlineWriter } from '../../kit/nodes/inline-writer.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, publish, replyTexts, send } from '../../kit/social/feed.ts'
import { mailboxesFor } from '../../kit/social/mailboxes.ts'
import { echo } from '../../kit/social/messaging.ts'

const MB = 1_000_000

/** Nodes restart at every visit, and a writer thread would take most of that time. */
const nodeFor = (handle: string) => socialNode({ handle, startWriter: inlineWriter(systemClock) })

async function friends(prepare?: (nodes: Record<'ada' | 'bo' | 'cy', SocialNode>, circle: string) => Promise<unknown>) {
  const stack = new AsyncDisposableStack()
  const start = async (handle: string) => stack.use(await nodeFor(handle))
  const [ada, bo, cy] = [await start('ada'), await start('bo'), await start('cy')]
  const circle = await circleOf(ada, 'Friends', [bo, cy])
  await follow(bo, ada)
  await prepare?.({ ada, bo, cy }, circle)
  await settled(ada, bo, cy)
  const mailboxes = mailboxesFor(ada, bo, cy)
  for (const node of [ada, bo, cy]) await node.stop()
  // A node's background request goes by mail if the other node has just stopped. Its answer would count among a test's uploads.
  for (const node of [ada, bo, cy]) mailboxes.waitingFor(node).length = 0
  mailboxes.uploads.length = 0
  stack.defer(() => expect([ada, bo, cy].flatMap(({ errors }) => errors)).toEqual([]))
  return { ada, bo, cy, circle, ...mailboxes, [Symbol.asyncDispose]: () => stack.disposeAsync() }
}

/** A PNG that stays as large when its metadata is removed. */
function noisyPicture(bytes: number) {
  const chunk = Buffer.concat([Buffer.alloc(4), Buffer.from('IDAT'), randomBytes(bytes), Buffer.alloc(4)])
  chunk.writeUInt32BE(bytes)
  return Buffer.concat([image.subarray(0, -12), chunk, image.subarray(-12)])
}
const uploadOf = (bytes: Uint8Array) => Readable.from([bytes])

async function sharePicture(author: SocialNode, picture: Uint8Array, policy: object, stakeholders: string[] = []) {
  const { blob } = await author.client().upload('shares.add-picture', {}, uploadOf(picture))
  return (await author.call('shares.create', { comment: 'Look', pictures: [{ blob }], policy, stakeholders })).id
}
const fileOf = async (node: SocialNode, post: string, review = false) =>
  buffer((await node.client().download('posts.file', { post, index: 0, review })).bytes)
const storedAnswers = ({ context }: SocialNode) =>
  context.reader.all("SELECT 1 FROM cached WHERE collection = 'delivery.answer'", [])

it('uploads a circle’s 5 MB share once for all members, and not again after a restart', async () => {
  await using world = await friends()
  const { ada, bo, cy, circle, visit, uploads } = world
  const picture = noisyPicture(5 * MB)
  const id = await visit(ada, () => sharePicture(ada, picture, { circles: [circle] }))
  await visit(ada, () => ada.call('delivery.retry', {}))
  expect(uploads.reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(1.25 * picture.length)

  for (const member of [bo, cy])
    await visit(member, async () => {
      expect((await fileOf(member, id)).equals(picture)).toBe(true)
      expect(await storedAnswers(member)).toEqual([])
    })
  expect(await visit(ada, () => ada.call('shares.get', { share: id }))).toMatchObject({ delivery: { state: 'delivered' } })
})

it('uploads a share for two named people once', async () => {
  await using world = await friends()
  const { ada, bo, cy, visit, uploads } = world
  await visit(ada, () => sharePicture(ada, noisyPicture(MB), { people: [bo.did, cy.did] }))
  expect(uploads.filter(({ isParcel }) => isParcel).map(({ to }) => to.length)).toEqual([2, 2])
})

it('resumes an upload that lost its connection, so that members need not ask for the rest', async () => {
  await using world = await friends()
  const { ada, bo, circle, visit, uploads, limits } = world
  const picture = noisyPicture(MB)
  limits.uploads = 1
  const id = await visit(ada, () => sharePicture(ada, picture, { circles: [circle] }))
  limits.uploads = Infinity
  await visit(ada)
  expect(uploads.filter(({ isParcel }) => isParcel).map(({ to }) => to.length)).toEqual([2, 2])
  expect((await visit(bo, () => fileOf(bo, id))).equals(picture)).toBe(true)
})

it('shows someone who is asked for consent the share’s files, and publishes it after their answer', async () => {
  await using world = await friends()
  const { ada, bo, cy, circle, visit, uploads } = world
  const picture = noisyPicture(MB)
  const share = await visit(ada, () => sharePicture(ada, picture, { circles: [circle] }, [bo.did]))
  expect(uploads.flatMap(({ to }) => to)).not.toContain(cy.did)
  await visit(bo, async () => {
    expect((await fileOf(bo, share, true)).equals(picture)).toBe(true)
    await bo.call('consents.answer', { share, answer: 'granted' })
  })
  await visit(ada)
  expect((await visit(cy, () => fileOf(cy, share))).equals(picture)).toBe(true)
})

it('uploads nothing for a member who is left out of a share', async () => {
  await using world = await friends()
  const { ada, cy, circle, visit, uploads } = world
  await visit(ada, () => sharePicture(ada, noisyPicture(MB), { circles: [circle], except: [cy.did] }))
  expect(uploads.filter(({ isParcel }) => isParcel)).toHaveLength(2)
  expect(uploads.flatMap(({ to }) => to)).not.toContain(cy.did)
})

it('refuses a parcel that was altered on its way', async () => {
  await using world = await friends()
  const { ada, bo, circle, visit, waitingFor } = world
  await visit(ada, () => sharePicture(ada, noisyPicture(MB), { circles: [circle] }))
  const mails = waitingFor(bo).splice(0)
  const parcel = Buffer.from(mails.find(({ bytes }) => bytes.length > 100_000)?.bytes ?? [])
  parcel.writeUInt8(parcel.readUInt8(100_000) ^ 1, 100_000)
  await visit(bo, async () => {
    await expect(bo.delivery.receiveParcel(bo.did, parcel)).rejects.toMatchObject({ code: 'proof-invalid' })
    expect(await storedAnswers(bo)).toEqual([])
  })
})

it('asks the author for only the lost piece of a share, and opens the share when it has come', async () => {
  await using world = await friends()
  const { ada, bo, visit, waitingFor, uploads } = world
  const picture = noisyPicture(2 * MB)
  const id = await visit(ada, () => sharePicture(ada, picture, { people: [bo.did] }))
  waitingFor(bo).splice(1, 1)
  await visit(bo, () => expect(fileOf(bo, id)).rejects.toMatchObject({ code: 'peer-unreachable' }))
  uploads.length = 0
  await visit(ada)
  expect(uploads.filter(({ bytes }) => bytes.length > 100_000)).toHaveLength(1)
  expect((await visit(bo, () => fileOf(bo, id))).equals(picture)).toBe(true)
})

it('does not count the pieces of a file as missing while the file is being stored', async () => {
  await using world = await friends()
  const { ada, bo, visit } = world
  const { id, pieces } = await visit(ada, async () => {
    const id = await sharePicture(ada, noisyPicture(MB), { people: [bo.did] })
    const ref = (await ada.context.records(ada.did).get(shares, id))?.snapshot?.package
    return { id, pieces: piecesOf(id, ref).map(encodeRequest) }
  })
  await visit(bo, async () => {
    await fileOf(bo, id)
    expect(await storedAnswers(bo)).toEqual([])
    expect(await bo.delivery.repair.missingPieces(bo.did, ada.did, pieces)).toEqual([])
  })
})

it('gives a refusal, and no piece, to someone who asks by mail for a share that was not for them', async () => {
  await using world = await friends()
  const { ada, bo, cy, visit, waitingFor } = world
  const requests = await visit(ada, async () => {
    const id = await sharePicture(ada, noisyPicture(MB), { people: [bo.did] })
    const ref = (await ada.context.records(ada.did).get(shares, id))?.snapshot?.package
    return piecesOf(id, ref).map(({ kind, body }) => ({ type: kind.type, body: toCbor(body) }))
  })
  await visit(cy, () =>
    cy.context.records(cy.did).update((batch) => cy.delivery.send(batch, cy.did, askMessage, { requests }, [ada.did])),
  )
  await visit(ada)
  expect(waitingFor(cy).length).toBeGreaterThan(0)
  expect(waitingFor(cy).filter(({ bytes }) => bytes.length > 20_000)).toEqual([])
})

it('answers no request by mail whose reply may not be stored', async () => {
  const answered: string[] = []
  await using world = await friends(async ({ ada }) =>
    ada.onStart(({ delivery }) => delivery.answer(echo, ({ body }) => `${answered.push(body)}`)),
  )
  const { ada, bo, visit, waitingFor } = world
  const requests = [{ type: echo.type, body: toCbor('hello') }]
  await visit(bo, () =>
    bo.context.records(bo.did).update((batch) => bo.delivery.send(batch, bo.did, askMessage, { requests }, [ada.did])),
  )
  expect(waitingFor(ada)).not.toEqual([])
  await visit(ada)
  expect([waitingFor(ada), answered]).toEqual([[], []])
})

it('opens a share with a view limit after one round through the mailboxes, and counts one view however often it was asked for', async () => {
  await using world = await friends()
  const { ada, bo, visit } = world
  const picture = noisyPicture(MB)
  const id = await visit(ada, () => sharePicture(ada, picture, { people: [bo.did], maxViews: 3 }))
  const open = () => bo.call('posts.open', { post: id })
  for (const _ of [1, 2]) await visit(bo, () => expect(open()).rejects.toThrow(/asking for it/))
  expect(await visit(ada, () => ada.call('shares.get', { share: id }))).toMatchObject({ views: 1 })
  await visit(bo, async () => {
    expect(await open()).toMatchObject({ comment: 'Look' })
    expect((await fileOf(bo, id)).equals(picture)).toBe(true)
    // The key was for one view.
    await expect(open()).rejects.toMatchObject({ code: 'peer-unreachable' })
  })
})

it('delivers a chat attachment of 6 MB', async () => {
  let chat = ''
  await using world = await friends(async ({ ada, bo }) => {
    chat = (await ada.call('chats.open', { who: bo.did })).id
    await ada.call('chats.send', { chat, text: 'Hello' })
  })
  const { ada, bo, visit } = world
  const file = randomBytes(6 * MB)
  const { id: message } = await visit(ada, async () => {
    const { blob } = await ada.client().upload('chats.upload', {}, uploadOf(file))
    return ada.call('chats.send', { chat, files: [{ blob, name: 'noise.bin' }] })
  })
  const read = async () => buffer((await bo.client().download('chats.file', { chat, message, index: 0 })).bytes)
  expect((await visit(bo, read)).equals(file)).toBe(true)
})

it('learns a stranger’s name, then their picture, and sends no more mail afterwards', async () => {
  await using ada = await nodeFor('ada')
  await using bo = await nodeFor('bo')
  await ada.client().upload('profile.set-avatar', {}, uploadOf(image))
  await bo.delivery.learn(bo.did, (await ada.delivery.card(ada.did)).bytes)
  const { visit, uploads } = mailboxesFor(ada, bo)
  for (const node of [ada, bo]) await node.stop()
  const person = () => bo.call('people.get', { person: ada.did })
  const avatar = async () => buffer((await bo.client().download('people.avatar', { person: ada.did })).bytes)

  await visit(bo, () => bo.call('people.lookup', { who: ada.did }))
  await visit(ada)
  await visit(bo, async () => {
    expect(JSON.stringify(await person())).toContain('"handle":"ada')
    await expect(avatar()).rejects.toMatchObject({ code: 'peer-unreachable' })
  })
  await visit(ada)
  expect(await visit(bo, avatar)).toEqual(image)
  uploads.length = 0
  await visit(bo, () => Promise.all([person(), avatar()]))
  await visit(ada)
  expect(uploads).toEqual([])
})

it('stops answering strangers’ mailed requests after 5 MiB in a day', async () => {
  await using ada = await nodeFor('ada')
  await using bo = await nodeFor('bo')
  await bo.delivery.learn(bo.did, (await ada.delivery.card(ada.did)).bytes)
  const id = await sharePicture(ada, noisyPicture(7 * MB), { public: true })
  const ref = (await ada.context.records(ada.did).get(shares, id))?.snapshot?.package
  const { visit, uploads } = mailboxesFor(ada, bo)
  await ada.stop()
  const requests = piecesOf(id, ref).map(({ kind, body }) => ({ type: kind.type, body: toCbor(body) }))
  await bo.context.records(bo.did).update((batch) => bo.delivery.send(batch, bo.did, askMessage, { requests }, [ada.did]))
  await bo.node.idle()
  await bo.stop()
  await visit(ada)
  expect(requests).toHaveLength(14)
  expect(uploads.filter(({ bytes }) => bytes.length > 100_000)).toHaveLength(9)
})

it('shows members each other’s replies and deletions while the post’s author is away, and lets the author delete one later', async () => {
  await using world = await friends()
  const { ada, bo, cy, circle, visit } = world
  const { id } = await visit(ada, () => ada.call('shares.create', { comment: 'Plans?', policy: { circles: [circle] } }))
  const [first, second] = await visit(bo, async () => [
    await bo.call('feed.reply', { id, text: 'Hiking' }),
    await bo.call('feed.reply', { id, text: 'Or not' }),
  ])
  await visit(cy, async () => {
    expect(await replyTexts(cy, id)).toEqual(['Hiking', 'Or not'])
    await cy.call('feed.reply', { id: first.id, text: 'Count me in' })
  })
  await visit(bo, () => bo.call('feed.delete-reply', { id: second.id }))
  expect(await visit(cy, () => replyTexts(cy, id))).toEqual(['Hiking', 'Count me in'])

  await visit(ada, () => ada.call('feed.delete-reply', { id: first.id }))
  for (const member of [bo, cy]) expect(await visit(member, () => replyTexts(member, id))).toEqual(['Count me in'])
})

it('mails no reply to a member who was left out of the post', async () => {
  await using world = await friends()
  const { ada, bo, cy, circle, visit, uploads } = world
  const policy = { circles: [circle], except: [cy.did] }
  const { id } = await visit(ada, () => ada.call('shares.create', { comment: 'A surprise for Cy', policy }))
  await visit(bo, () => bo.call('feed.reply', { id, text: 'A cake' }))
  expect(uploads.flatMap(({ to }) => to)).not.toContain(cy.did)
})

it('ignores a reply that a member sends directly when the post allows no replies', async () => {
  await using ada = await nodeFor('ada')
  await using bo = await nodeFor('bo')
  await using cy = await nodeFor('cy')
  const circle = await circleOf(ada, 'Friends', [bo, cy])
  for (const [comment, expected] of [
    [false, []],
    [true, ['Me first']],
  ] as const) {
    const id = await publish(ada, 'News', { circles: [circle], permissions: { comment } })
    await settled(ada, bo, cy)
    const post = { id, author: ada.did }
    const reply = { key: id, post, text: 'Me first', published: Date.now(), public: false }
    await send(bo, cy, memberReplyMessage, { post, proof: await bo.delivery.sign(bo.did, replyStatement, reply) })
    expect(await replyTexts(cy, id)).toEqual(expected)
  }
})

it.each([
  ['shows a reshared post once its author has answered by mail', false],
  ['does not show a reshared post whose reshare was taken back before its author answered', true],
])('%s', async (_, isTakenBack) => {
  let id = ''
  await using world = await friends(async ({ ada, bo, cy }) => {
    await follow(cy, bo)
    id = await publish(ada, 'For everyone')
  })
  const { ada, bo, cy, visit } = world
  await visit(bo, () => bo.call('feed.reshare', { id }))
  expect(await visit(cy, () => feedIds(cy))).not.toContain(id)
  if (isTakenBack) await visit(bo, () => bo.call('feed.unreshare', { id }))
  await visit(ada)
  expect((await visit(cy, () => feedIds(cy))).includes(id)).toBe(!isTakenBack)
})
