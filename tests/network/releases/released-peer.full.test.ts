/** A released node and a current node, as two processes, on each transport. */

import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { LOOPBACK } from '../../kit/network/bare-peer.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine } from '../../kit/nodes/released-node.ts'
import { requires } from '../../kit/requires.ts'
import { claudeSession } from '../../kit/social/sessions.ts'

const transports = { https: ['--allow-loopback-peers'], libp2p: ['--p2p-listen', LOOPBACK] }

const feedOf = async ({ call }: Pick<ProcessNode, 'call'>) => (await call('feed.list', {})).items.map(({ id }) => id)
const messagesOf = async ({ call }: Pick<ProcessNode, 'call'>) => (await call('chats.messages', {})).items

async function shareInCircle(owner: ProcessNode, member: ProcessNode) {
  const { id: circle } = await owner.call('circles.create', { name: `Circle of ${owner.did.slice(-6)}` })
  await owner.call('circles.invite', { circle, who: member.did })
  const state = async () => (await member.call('circles.list', {})).items.find(({ id }) => id === circle)?.state
  await expect.poll(state).toBe('invited')
  await member.call('circles.accept', { circle })
  await expect.poll(state).toBe('active')

  for (const [author, reader] of [
    [owner, member],
    [member, owner],
  ] as const) {
    // Longer than a post's excerpt, so the reader needs the package.
    const text = `Tides ${'rise and fall '.repeat(4000)}twice a day`
    const { id: conversation } = await author.call('library.capture', { text })
    const { id } = await author.call('shares.create', { items: [conversation], policy: { circles: [circle] } })
    await expect.poll(() => feedOf(reader)).toContain(id)
    expect(JSON.stringify(await reader.call('posts.open', { post: id })).includes(text)).toBe(true)

    await reader.call('feed.reply', { id, text: 'Well put' })
    await reader.call('feed.like', { id })
    await expect
      .poll(() => author.call('feed.thread', { id }))
      .toMatchObject({ post: { likes: 1 }, replies: [{ text: 'Well put' }] })

    await author.call('shares.revoke', { share: id })
    await expect.poll(() => feedOf(reader)).not.toContain(id)
  }
}

/** A growing share travels as additions. */
async function growShare(author: ProcessNode, old: ProcessNode) {
  const session = claudeSession(join(author.machine.folder, 'home'))
  session.turn('Why are there tides?', 'The moon pulls. '.repeat(4000))
  await author.machine.done(['import', session.path])
  const items = (await author.call('conversations.list', { source: ['claude-code'] })).items.map(({ id }) => id)
  const { id } = await author.call('shares.create', { items, policy: { people: [old.did] } })
  const lastText = async () => (await old.call('posts.open', { post: id })).units.at(-1)?.text
  async function add(answer: string) {
    session.turn('And then?', answer)
    return (await author.machine.done(['share', 'update', id, '--yes'])).stdout
  }
  expect(await add('Two.')).toContain('Added 2 messages.')
  await expect.poll(lastText).toBe('Two.')
  await add('Three.')
  await expect.poll(lastText).toBe('Three.')
}

async function chatInGroup(owner: ProcessNode, member: ProcessNode) {
  const { id: chat } = await owner.call('chats.create', { name: 'Plans', members: [member.did] })
  for (const [sender, reader] of [
    [owner, member],
    [member, owner],
  ] as const) {
    const file = randomBytes(600_000)
    const { blob } = await sender.upload('chats.upload', {}, file)
    const { id } = await sender.call('chats.send', { chat, text: 'Hello', files: [{ blob, name: 'noise.bin' }] })
    await expect.poll(() => messagesOf(reader)).toContainEqual(expect.objectContaining({ id, text: 'Hello' }))
    expect((await reader.download('chats.file', { chat, message: id, index: 0 })).equals(file)).toBe(true)
  }
  return chat
}

async function changeMessages(one: ProcessNode, other: ProcessNode, chat: string) {
  const { id: question } = await other.call('chats.send', { chat, text: 'Lunch?' })
  await expect.poll(async () => (await messagesOf(one))[0]?.id).toBe(question)
  const { id: message } = await one.call('chats.send', { chat, text: 'At one', replyTo: question })
  await one.call('chats.react', { chat, message: question, emoji: '👍' })
  await one.call('chats.edit', { chat, message, text: 'At two' })
  const latest = async () => (await messagesOf(other)).slice(0, 2)
  await expect.poll(latest).toMatchObject([{ id: message, text: 'At two' }, { reactions: [{ emoji: '👍' }] }])
  await one.call('chats.delete-message', { chat, message, everyone: true })
  await expect.poll(latest).toMatchObject([{ id: message, text: '' }, { id: question }])
}

it.for(['https', 'libp2p'] as const)(
  'exchanges follows, shares, replies, revocations and chats with the release over the transport %s',
  async (transport, context) => {
    const flags = transports[transport]
    await requires(context, 'release')
    await using old = await userOn(await releasedMachine(), 'old', flags)
    await using current = await userOn(await newMachine(), 'current', flags)

    // The release must be able to read the invite that it is given.
    await old.call('people.follow', { who: await current.invite() })
    await current.call('people.follow', { who: await old.invite() })
    const pairs = [
      [old, current],
      [current, old],
    ] as const
    for (const [one, other] of pairs) {
      await expect
        .poll(() => one.call('people.get', { person: other.did }))
        .toMatchObject({ following: 'accepted', follower: 'accepted' })
    }
    for (const [one, other] of pairs) {
      await shareInCircle(one, other)
      await growShare(one, other)
      await changeMessages(one, other, await chatInGroup(one, other))
    }
    expect(await current.call('reconcile.run', {})).toEqual({ asked: 1, answered: 1 })
    expect((await current.call('reconcile.status', {})).problems).toEqual([])
    await expect
      .poll(async () => new Set((await messagesOf(current)).flatMap(({ delivery }) => delivery?.state ?? [])))
      .toEqual(new Set(['delivered']))
    for (const node of [old, current])
      await expect.poll(() => node.call('delivery.status', {})).toMatchObject({ pending: 0, failed: 0 })
  },
)
