/** The actions of Ada and Bo while a release's fixtures are recorded. */
import { execFileSync } from 'node:child_process'
import { setTimeout } from 'node:timers/promises'
import { verifyCard } from '../../node-core/network/delivery/wire/card.ts'
import type { ProcessNode } from '../kit/nodes/process-node.ts'

/** A PNG of one pixel, without metadata. */
export const image = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
)

/** Archives a stopped node's data folder. The reserve is 4 MiB of random bytes, which a node writes again when it starts. */
export function saveStore({ machine }: Pick<ProcessNode, 'machine'>, file: string): void {
  execFileSync('tar', ['-czf', file, '--numeric-owner', '--exclude=./reserve', '-C', machine.data, '.'])
}

/** Waits for an action, then until neither node has anything left to deliver. */
export async function delivered<T>(nodes: ProcessNode[], action: Promise<T>): Promise<T> {
  const result = await action
  const deadline = performance.now() + 60_000
  for (let quiet = 0; quiet < 5; await setTimeout(50)) {
    const all = await Promise.all(nodes.map(({ call }) => call('delivery.status', {})))
    quiet = all.every(({ pending }) => pending === 0) ? quiet + 1 : 0
    if (performance.now() > deadline) throw new Error(`Still undelivered: ${JSON.stringify(all)}`)
  }
  return result
}

/** Makes the data that the recorded stores hold. `conversation` is Ada's, and has the image. */
export async function fillStores(ada: ProcessNode, bo: ProcessNode, conversation: string) {
  const done = <T>(action: Promise<T>): Promise<T> => delivered([ada, bo], action)
  await ada.upload('profile.set-avatar', {}, image)
  await done(bo.call('people.follow', { who: await ada.invite() }))
  await done(ada.call('people.follow', { who: await bo.invite() }))
  const { id: circle } = await ada.call('circles.create', { name: 'Bakers' })
  await done(ada.call('circles.invite', { circle, who: bo.did }))
  await done(bo.call('circles.accept', { circle }))

  const items = [conversation]
  const inCircle = await done(ada.call('shares.create', { items, comment: 'For the circle', policy: { circles: [circle] } }))
  await done(ada.call('shares.create', { items, comment: 'For Bo', policy: { people: [bo.did] } }))
  const forAll = await done(ada.call('shares.create', { items, comment: 'For everyone', policy: { public: true } }))
  const byLink = await done(ada.call('shares.create', { items, comment: 'For the link', policy: { link: true } }))
  await done(bo.call('shares.create', { comment: 'From Bo', policy: { circles: [circle] } }))
  await done(bo.call('feed.reply', { id: inCircle.id, text: 'Mine too' }))
  await done(bo.call('feed.like', { id: inCircle.id }))
  await bo.download('posts.file', { post: inCircle.id, index: 0 })

  const { id: chat } = await done(ada.call('chats.open', { who: bo.did }))
  await done(ada.call('chats.send', { chat, text: 'Hello Bo' }))
  await done(bo.call('chats.send', { chat, text: 'Hello Ada' }))
  return { circle, chat, circlePost: inCircle.id, publicPost: forAll.id, linkPost: byLink.id, link: byLink.link ?? '' }
}
export type Made = Awaited<ReturnType<typeof fillStores>>

/** Makes the nodes send the other kinds of message that two users can cause. */
export async function sendOtherKinds(ada: ProcessNode, bo: ProcessNode, { circle, chat, publicPost }: Made): Promise<void> {
  const done = <T>(action: Promise<T>): Promise<T> => delivered([ada, bo], action)
  await done(ada.call('profile.set', { name: 'Ada' }))
  await done(bo.call('invites.accept', { text: (await ada.call('invites.create', {})).link }))
  await done(bo.call('reconcile.run', {}))
  await bo.download('people.avatar', { person: ada.did })
  await done(bo.call('feed.reshare', { id: publicPost }))
  const reply = await done(bo.call('feed.reply', { id: publicPost, text: 'Soon deleted' }))
  await done(bo.call('feed.delete-reply', { id: reply.id }))
  await done(ada.call('shares.edit', { share: publicPost, comment: 'Edited' }))
  await done(ada.call('shares.revoke', { share: publicPost }))
  const limited = await done(ada.call('shares.create', { comment: 'Once', policy: { people: [bo.did], maxViews: 1 } }))
  await bo.call('posts.open', { post: limited.id })
  const joint = await done(ada.call('shares.create', { comment: 'Ours', stakeholders: [bo.did], policy: { public: true } }))
  await done(bo.call('consents.answer', { share: joint.id, answer: 'granted' }))
  await done(ada.call('shares.revoke', { share: joint.id }))

  const { blob } = await ada.upload('chats.upload', {}, image)
  const sent = await done(ada.call('chats.send', { chat, files: [{ blob, name: 'loaf.png' }] }))
  await bo.download('chats.file', { chat, message: sent.id, index: 0 })
  await done(ada.call('chats.typing', { chat }))
  const group = await done(ada.call('chats.create', { name: 'Plans', members: [bo.did] }))
  await done(bo.call('chats.leave', { chat: group.id }))

  for (const { call } of [ada, bo]) await done(call('presence.set', { circles: [circle] }))
  const sdp = `v=0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=fingerprint:sha-256 ${Array(32).fill('AA').join(':')}\r\n`
  const { id } = await ada.call('calls.offer', { peer: bo.did, sdp })
  await bo.call('calls.answer', { id, sdp })
  await ada.call('calls.ice', { id, ice: [{ candidate: 'candidate:1 1 udp 1 127.0.0.1 9 typ host' }] })
  await ada.call('calls.end', { id })

  await done(bo.call('reports.create', { who: ada.did, comment: 'A test' }))
  await done(ada.call('circles.remove', { circle, who: bo.did }))
  await done(ada.call('people.remove-follower', { who: bo.did }))
  await done(ada.call('people.unfollow', { who: bo.did }))
}

/**
 * Bodies and replies that two nodes do not exchange in the steps above. They need a third account, a relay, a Fediverse server,
 * a large file or lost data. `sent` looks up a recorded body.
 */
export function constructedSamples(
  { circle, chat, circlePost }: Made,
  card: Uint8Array,
  sent: (type: string) => Record<string, unknown>,
): Record<string, { body: unknown; reply?: unknown }> {
  const bytes = (length: number): Uint8Array => new Uint8Array(length).fill(7)
  const { nonce } = sent('circle.invite')
  const { post } = sent('feed.reply')
  const { epoch } = sent('post.group')
  const { package: ref } = sent('consent.ask')
  const { blob } = ref as { blob: string }
  const { mls: sealed, ...header } = sent('chats.data')
  const actor = 'https://social.example/users/ada'
  return {
    'calls.missed': { body: { id: chat, kind: 'audio' } },
    'catch-up.get-page': { body: bytes(200), reply: bytes(200) },
    'catch-up.page': { body: bytes(200) },
    'catch-up.summary': { body: bytes(200) },
    'chats.delete': { body: { chat, message: chat } },
    'chats.first': { body: { ...header, roster: sent('chats.roster'), sealed } },
    'chats.phone': { body: { key: 'key', text: 'To a phone', files: [], replyTo: 'other' } },
    'chats.resend': { body: { chat, after: 0, at: sent('chats.data')['at'] } },
    'circle.anonymous-post': { body: { nonce, id: circle, time: 1_750_000_000_000, text: 'From a member' } },
    'circle.cards': { body: { nonce, cards: [card] } },
    'circle.credential': { body: { nonce, epoch, number: 1, publicKey: bytes(96), signature: bytes(80) } },
    'circle.pins': { body: { circle, signed: bytes(200) } },
    'circle.pins-statement': { body: { circle, version: 1, posts: [circlePost] } },
    'circle.removing': { body: { circle, who: verifyCard(card, Date.now()).account, epoch: 1, version: 1 } },
    'delivery.answer': { body: { request: 'A'.repeat(43), reply: bytes(200) } },
    'delivery.ask': { body: { requests: [{ type: 'post.fetch', body: bytes(20) }] } },
    'delta-chat.again': { body: { kind: 'reply', id: 'id', post: circlePost, isDeletion: true } },
    'delta-chat.own-phone': { body: { id: 'id', text: 'Saved', quote: { id: 'other', text: 'Link' }, deletes: ['third'] } },
    'invites.granted': { body: { profile: sent('invites.redeem')['profile'], circle, moreCircles: [circle] } },
    'meeting.offer': { body: { id: 'meeting', sdp: 'v=0' } },
    'meeting.answer': { body: { id: 'meeting', sdp: 'v=0' } },
    'delivery.card': { body: {} },
    'delivery.receipt': { body: { results: [{ id: chat }, { id: circle, error: 'forbidden' }] } },
    'federation.account-delete': { body: {} },
    'federation.approval-delete': { body: { post: circlePost, actor, quote: `${actor}/1`, url: `${actor}/3` } },
    'federation.forward': { body: { activity: '{"type":"Create"}' } },
    'federation.quote-approved': { body: { key: 'key' } },
    'federation.quote-request': { body: { key: 'key' } },
    'feed.recent': { body: {}, reply: [circlePost] },
    'feed.reply-update': { body: sent('feed.reply') },
    'feed.member-reply': { body: { post, proof: bytes(200) } },
    'feed.member-reply-delete': { body: { post, key: 'key' } },
    'federation.moved': { body: { from: 'https://old.example' } },
    'federation.quote-answer': { body: { post: circlePost, actor, quote: `${actor}/1`, request: `${actor}/2`, allowed: true } },
    'people.block': { body: { active: true } },
    'people.move': { body: { target: actor } },
    'post.fetch': { body: { id: circlePost }, reply: sent('post.publish') },
    'post.ticket': { body: { id: circlePost, blob }, reply: 'ticket' },
  }
}
