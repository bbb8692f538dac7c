/** A node keeps only the bytes that a post or a chat message names, and gives them only to those who were sent it. */

import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { NONCE_BYTES, openPackage, sealBox, sealPackage } from '../../../node-core/contract/social/share-package.ts'
import { messageRecords } from '../../../node-core/social/messages/collections.ts'
import { pieceRequest } from '../../../node-core/social/messages/wire.ts'
import { PIECE_BYTES, postDirect, postFetch, postIdOf, postPiece } from '../../../node-core/social/sharing/rules/messages.ts'
import { shares } from '../../../node-core/social/sharing/store/collections.ts'
import { codeOf } from '../../kit/error-code.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { recordsOf, sendDirectly } from '../../kit/social/crafted.ts'
import { feedIds, publicPost } from '../../kit/social/feed.ts'
import { clientOf, hasPicture, prepareVisits } from '../../kit/social/visiting-friends.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { group: chat, post, postPicture, start } = await prepareVisits()

async function startOnline() {
  const world = await start()
  for (const machine of world.machines) await machine.start()
  await world.settle()
  return world
}
const upload = (machine: Machine, text: string) =>
  clientOf(machine).upload('chats.upload', {}, Readable.from([Buffer.from(text)]))

describe('a post’s package', () => {
  async function packageOf(author: Machine, id: string) {
    const ref = (await recordsOf(author).get(shares, id))?.snapshot?.package ?? expect.unreachable()
    return { ref, bytes: await buffer(nodeOf(author).context.blobs.read(author.did, ref.blob)) }
  }
  const pieceOf = (bytes: Uint8Array, offset: number) => ({ bytes: bytes.subarray(offset, offset + PIECE_BYTES) })
  const askFor = (asker: Machine, { did }: Machine, id: string, blob: string) =>
    codeOf(nodeOf(asker).delivery.request(asker.did, did, postPiece, { id, blob, offset: 0 }))

  it('is refused when a piece has the wrong size', async () => {
    await using world = await startOnline()
    const { ada, bo } = world
    // The pieces add up to the right package, so only their sizes are wrong.
    nodeOf(ada).delivery.answer(postPiece, async ({ body: { id, offset } }) => {
      const { bytes } = await packageOf(ada, id)
      return { bytes: offset === 0 ? bytes.subarray(0, PIECE_BYTES + 1) : bytes.subarray(PIECE_BYTES + 1) }
    })
    const id = await postPicture(ada, { policy: { people: [bo.did] } })
    await world.settle()
    expect(await codeOf(hasPicture(bo, id))).toBe('package-invalid')
  })

  it('is refused when its author sends other content under the same key', async () => {
    await using world = await startOnline()
    const { ada, bo } = world
    const nonce = randomBytes(NONCE_BYTES)
    nodeOf(ada).delivery.answer(postPiece, async ({ body: { id, offset } }) => {
      const { ref, bytes } = await packageOf(ada, id)
      const opened = await openPackage(id, ref.key, bytes)
      const files = opened.files.map((file) => file.toReversed())
      return pieceOf(await sealPackage(id, ref.key, { ...opened, files }, nonce), offset)
    })
    const id = await postPicture(ada, { policy: { people: [bo.did] } })
    await world.settle()
    expect(await codeOf(hasPicture(bo, id))).toBe('package-invalid')
  })

  it('is not kept when it comes with a post that understates its size', async () => {
    await using world = await startOnline()
    const { ada, bo } = world
    const { blobs } = nodeOf(ada).context
    async function codeAfterSending(missingBytes: number) {
      const made = publicPost(ada.did, 'Hello', { truncated: true })
      const key = randomBytes(32).toString('base64url')
      const contents = { content: made.content, files: [], published: made.published }
      const inline = await sealPackage(made.id, key, contents, randomBytes(NONCE_BYTES))
      const { id: blob, size } = await blobs.put(ada.did, Readable.from([inline]))
      await sendDirectly(ada, bo, postDirect, { post: { ...made, package: { blob, key, size: size - missingBytes } }, inline })
      await world.settle()
      return await askFor(ada, bo, made.id, blob)
    }
    expect([await codeAfterSending(0), await codeAfterSending(1)]).toEqual(['none', 'not-found'])
  })

  it('comes from the next member when the first one sends other bytes', async () => {
    await using world = await startOnline()
    const { ada, bo, cy, di } = world
    await bo.stop()
    const id = await postPicture(ada)
    await world.settle()
    const { bytes } = await packageOf(ada, id)
    await ada.stop()
    // Only the post is left in the mailbox.
    bo.mailbox.splice(1)
    const asked = new Set<Machine>()
    for (const member of [cy, di])
      nodeOf(member).delivery.answer(postPiece, ({ body: { offset } }) => {
        const [first] = asked.add(member)
        return pieceOf(member === first ? Buffer.alloc(bytes.length) : bytes, offset)
      })
    expect(await world.visit(bo, () => hasPicture(bo, id))).toBe(true)
    expect(asked.size).toBe(2)
  })

  it('comes from a member when the author’s computer says that it is not the home node', async () => {
    await using world = await startOnline()
    const { ada, bo } = world
    nodeOf(ada).delivery.answer(postPiece, async ({ from, body: { id, offset } }) => {
      if (from === bo.did) throw new VivimError('not-home')
      return pieceOf((await packageOf(ada, id)).bytes, offset)
    })
    const id = await postPicture(ada)
    await world.settle()
    expect(await hasPicture(bo, id)).toBe(true)
  })

  it('is the only file that a recipient can fetch from the author', async () => {
    await using world = await startOnline()
    const { ada, bo } = world
    const id = await post(ada)
    const { blob: other } = await upload(ada, 'Diary')
    const { ref } = await packageOf(ada, id)
    expect([await askFor(bo, ada, id, ref.blob), await askFor(bo, ada, id, other)]).toEqual(['none', 'not-found'])
  })

  it('is not returned to its author when the post names one of the reader’s own files', async () => {
    await using world = await startOnline()
    const { ada, bo } = world
    const { blob, size } = await upload(bo, 'Diary')
    const key = randomBytes(32).toString('base64url')
    const made = publicPost(ada.did, 'Hello', { truncated: true, package: { blob, size, key } })
    const asked: string[] = []
    nodeOf(ada).delivery.answer(postPiece, ({ body }) => {
      asked.push(body.blob)
      throw new VivimError('not-found')
    })
    await sendDirectly(ada, bo, postDirect, { post: made })
    await world.settle()
    expect(await feedIds(bo)).toEqual([made.id])
    expect(await askFor(ada, bo, made.id, blob)).toBe('not-found')
    // A reader who did not fetch it would reveal that they have the file.
    expect(asked).toContain(blob)
  })
})

it('stores no post that an author returns in place of the one that was asked for', async () => {
  await using world = await startOnline()
  const { bo, cy } = world
  await post(bo, { policy: { public: true } })
  await world.settle()
  const other = publicPost(bo.did, 'Another post')
  nodeOf(bo).delivery.answer(postFetch, () => other, { groupOf: async () => null, refuse: () => other })
  await cy.call('feed.fetch-recent', { person: bo.did })
  expect(await codeOf(cy.call('feed.thread', { id: postIdOf(bo.did, other.key), stored: true }))).toBe('not-found')
})

describe('a chat message’s file', () => {
  async function sendFile(sender: Machine, to = chat): Promise<string> {
    const { blob } = await upload(sender, 'Tickets')
    return (await sender.call('chats.send', { chat: to, files: [{ blob, name: 'tickets.txt' }] })).id
  }
  const read = async (reader: Machine, message: string, from = chat) =>
    String(await buffer((await clientOf(reader).download('chats.file', { chat: from, message, index: 0 })).bytes))
  const askFor = (asker: Machine, { did }: Machine, message: string, named = chat) =>
    codeOf(nodeOf(asker).delivery.request(asker.did, did, pieceRequest, { chat: named, message, index: 0, piece: 0 }))
  /** The sender's reply to a request for the only piece of a file, with `text` as its content. */
  async function pieceWith(sender: Machine, message: string, text: string) {
    const { key } = (await recordsOf(sender).get(messageRecords, message))?.files[0] ?? expect.unreachable()
    return { box: await sealBox(key, `chat-file/${message}/0/0`, Buffer.from(text), randomBytes(NONCE_BYTES)) }
  }

  it('is refused when it is longer or shorter than the message says', async () => {
    await using world = await startOnline()
    const { ada, bo } = world
    const codes: string[] = []
    for (const text of ['Tickets', 'Tickets and more', 'Tick']) {
      nodeOf(ada).delivery.answer(pieceRequest, ({ body }) => pieceWith(ada, body.message, text))
      const message = await sendFile(ada)
      await world.settle()
      codes.push(await codeOf(read(bo, message)))
    }
    expect(codes).toEqual(['none', 'package-invalid', 'package-invalid'])
  })

  it('is not found when the message is deleted during the download', async () => {
    await using world = await startOnline()
    const { ada, bo } = world
    nodeOf(ada).delivery.answer(pieceRequest, async ({ from, body: { message } }) => {
      if (from === bo.did) await bo.call('chats.delete-message', { chat, message })
      return await pieceWith(ada, message, 'Tickets')
    })
    const message = await sendFile(ada)
    await world.settle()
    expect(await codeOf(read(bo, message))).toBe('not-found')
  })

  it('is refused to a member who was added later or has been removed', async () => {
    await using world = await startOnline()
    const { ada, bo, cy, di } = world
    const message = await sendFile(ada)
    await world.settle()
    await ada.call('chats.add', { chat, who: di.did })
    await ada.call('chats.remove', { chat, who: cy.did })
    await world.settle()
    expect(await Promise.all([bo, cy, di].map((asker) => askFor(asker, ada, message)))).toEqual([
      'none',
      'not-found',
      'not-found',
    ])
  })

  it('is refused to someone who names a chat of their own with another chat’s message', async () => {
    await using world = await startOnline()
    const { ada, cy, di } = world
    const { id: direct } = await ada.call('chats.open', { who: di.did })
    const message = await sendFile(ada, direct)
    await world.settle()
    expect([await askFor(di, ada, message, direct), await askFor(cy, ada, message)]).toEqual(['none', 'not-found'])
  })

  it('is served only by its sender', async () => {
    await using world = await startOnline()
    const { ada, bo, cy } = world
    const message = await sendFile(ada)
    await world.settle()
    expect(await read(bo, message)).toBe('Tickets')
    expect(await askFor(cy, bo, message)).toBe('not-found')
  })
})
