/** Anonymous circle posts between real nodes and relays, with real BBS proofs. */
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { createHost } from '../../../node-core/app/network/relay.ts'
import { toBase32 } from '../../../node-core/contract/ids.ts'
import { type Credential, proveMembership } from '../../../node-core/crypto/bbs.ts'
import { didOf } from '../../../node-core/crypto/ed25519.ts'
import { peerIdOf } from '../../../node-core/crypto/peer-id.ts'
import { bytes, callRpc, defineRpc, serveRpc } from '../../../node-core/network/p2p/index.ts'
import { createAnonymousRoute } from '../../../node-core/network/relay/anonymous-route.ts'
import { openMail } from '../../../node-core/network/relay/mail-cipher.ts'
import type { Peer } from '../../../node-core/ports/p2p.ts'
import { type Submission, scopeOf, sealRequest, subjectOf } from '../../../node-core/social/circles/anonymous/request.ts'
import { credentials } from '../../../node-core/social/circles/anonymous/store.ts'
import { circles, epochKeys, epochName } from '../../../node-core/social/circles/store.ts'
import { type BarePeer, barePeer } from '../../kit/network/bare-peer.ts'
import { socksProxy } from '../../kit/network/socks.ts'
import { loopbackRelay, peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { eventually } from '../../kit/social/federated.ts'

const MESSAGE_BYTES = 16_384 + 48
const receive = defineRpc('anonymous/receive', bytes, z.null())
const cleanup = new AsyncDisposableStack()
let ownersRelay: Awaited<ReturnType<typeof loopbackRelay>>
let membersRelay: typeof ownersRelay
let tor: Awaited<ReturnType<typeof socksProxy>>
let owner: SocialNode
let bob: SocialNode
let carol: SocialNode
let dan: SocialNode
let circle: string
let anonymousRoute: ReturnType<typeof createAnonymousRoute>

const stateOf = async (node: SocialNode) => (await node.call('anonymous-posts.status', { circle })).state
const ready = (...nodes: SocialNode[]) =>
  eventually(async () => {
    await settled(owner, bob, carol, dan)
    for (const node of nodes) expect(await stateOf(node)).toBe('ready')
  })
const textsAt = async (node: SocialNode) => (await node.call('anonymous-posts.list', { circle })).items.map(({ text }) => text)
const post = (node: SocialNode, text: string) => node.call('anonymous-posts.create', { circle, text })
async function join(member: SocialNode): Promise<void> {
  await owner.call('circles.invite', { circle, who: await member.invite() })
  await settled(owner, member)
  await member.call('circles.accept', { circle })
  await settled(owner, member)
}

const credentialOf = async ({ context, did }: SocialNode) =>
  (await context.records(did).get(credentials, circle)) ?? expect.unreachable()
async function submissionBy({ did }: SocialNode, credential: Credential, epoch: string, text: string): Promise<Submission> {
  const content = { salt: toBase32(randomBytes(16)), text }
  return { ...content, proof: await proveMembership(credential, scopeOf(circle, epoch), did, subjectOf(content)) }
}
/** Sends a submission under the circle's current key, as if a member had passed that key on. Only the proof can stop it. */
async function submit(submission: Submission, otherKey?: string): Promise<void> {
  const records = owner.context.records(owner.did)
  const stored = (await records.get(circles, circle)) ?? expect.unreachable()
  const { key } = (await records.get(epochKeys, epochName(circle, stored.epoch.id))) ?? expect.unreachable()
  const request = await sealRequest(stored, otherKey ?? key, submission, randomBytes(12))
  await anonymousRoute.send(await owner.delivery.card(owner.did), request)
}

beforeAll(async () => {
  ownersRelay = cleanup.use(await loopbackRelay())
  membersRelay = cleanup.use(await loopbackRelay())
  owner = cleanup.use(
    await socialNode({
      handle: 'owner',
      settings: { ...peerSettings, relays: [ownersRelay.address], publicUrl: `http://${'a'.repeat(56)}.onion` },
    }),
  )
  tor = cleanup.use(await socksProxy(Number(new URL(owner.url).port)))
  bob = cleanup.use(await socialNode({ handle: 'bob', settings: { ...peerSettings, relays: [membersRelay.address] } }))
  carol = cleanup.use(await socialNode({ handle: 'carol', settings: { ...peerSettings, torSocks: tor.address } }))
  dan = cleanup.use(await socialNode({ handle: 'dan', settings: peerSettings }))
  circle = (await owner.call('circles.create', { name: 'Team' })).id
  await join(bob)

  const { privateKey } = generateKeyPairSync('ed25519')
  const stranger = { ...bob.context, instance: { did: didOf(privateKey), privateKey } }
  const host = cleanup.adopt(createHost(stranger), ({ stop }) => stop())
  anonymousRoute = createAnonymousRoute(stranger, host, {
    reaches: () => false,
    send: () => expect.unreachable(),
    onRequest() {},
  })
  await host.start()
})
afterAll(() => cleanup.disposeAsync())

it('allows anonymous posts only when a circle has them enabled and enough members, and the poster has a relay or Tor', async () => {
  await expect(post(bob, 'Early')).rejects.toMatchObject({ code: 'forbidden' })
  await owner.call('circles.edit', { circle, anonymous: true })
  await settled(owner)
  expect(await stateOf(bob)).toBe('too-few')
  await join(carol)
  await join(dan)
  await ready(owner, bob, carol)
  await expect(post(dan, 'Direct')).rejects.toMatchObject({ code: 'network-off' })
  await dan.call('network.configure', { relays: (await owner.call('network.status', {})).addresses.slice(0, 1) })
  expect(await stateOf(dan)).toBe('needs-relay')
  await dan.call('network.configure', { relays: [] })
  expect(await textsAt(owner)).toEqual([])
})

it('delivers an anonymous post to every circle member through a relay or Tor, with no signed message from the author', async () => {
  // Nodes compare with their contacts 20 seconds after they start or meet, and then hourly. That must not fall into this test.
  for (const node of [bob, owner, carol, dan]) await node.call('reconcile.run', {})
  await settled(owner, bob, carol, dan)
  using request = vi.spyOn(bob.delivery, 'request')
  using send = vi.spyOn(bob.delivery, 'send')
  await post(bob, 'First')
  await post(carol, 'Second')
  await settled(owner)
  for (const node of [owner, bob, carol, dan]) expect(await textsAt(node)).toEqual(['Second', 'First'])
  expect([...request.mock.calls, ...send.mock.calls]).toEqual([])
  const [connection, ...others] = tor.connections.filter(({ sent }) => sent.includes('/vivim/anonymous'))
  expect(others).toEqual([])
  expect(connection?.sent.match(/ HTTP\/1\.1\r\n/g)).toHaveLength(1)
  expect(connection?.sent).toContain(`: ${MESSAGE_BYTES}\r\n`)
  expect(connection?.sent).not.toMatch(/did:|signature|authorization|Second/i)
  expect(tor.connections.filter(({ user }) => user === connection?.user)).toHaveLength(1)
})

it('refuses an anonymous post whose proof of circle membership was copied from a different post', async () => {
  const credential = await credentialOf(bob)
  const submission = await submissionBy(bob, credential, credential.epoch, 'Proved')
  await expect(submit({ ...submission, text: 'Moved' })).rejects.toMatchObject({ code: 'proof-invalid' })
  await expect(submit({ ...submission, salt: toBase32(randomBytes(16)) })).rejects.toMatchObject({ code: 'proof-invalid' })
  await submit(submission)
  expect((await textsAt(owner))[0]).toBe('Proved')
})

it('includes nothing about the author or their credential in an anonymous post’s membership proof', async () => {
  const credential = await credentialOf(bob)
  const make = async () => Buffer.from((await submissionBy(bob, credential, credential.epoch, 'Same')).proof)
  const [first, second] = [await make(), await make()]
  const known = Buffer.concat([second, credential.signature, Buffer.from(bob.did + peerIdOf(bob.context.instance.did))])
  for (let at = 0; at + 8 <= first.length; at++) expect(known.includes(first.subarray(at, at + 8))).toBe(false)
})

it('lets only a circle’s owner delete an anonymous post, which stays deleted when it is submitted again', async () => {
  const credential = await credentialOf(bob)
  const submission = await submissionBy(bob, credential, credential.epoch, 'Unkind')
  await submit(submission)
  const id = (await owner.call('anonymous-posts.list', { circle })).items[0]?.id ?? expect.unreachable()
  await expect(bob.call('anonymous-posts.delete', { circle, post: id })).rejects.toMatchObject({ code: 'forbidden' })
  await owner.call('anonymous-posts.delete', { circle, post: id })
  await submit(submission)
  await settled(owner)
  for (const node of [owner, carol]) expect(await textsAt(node)).not.toContain('Unkind')
})

it('refuses an anonymous post from a removed circle member, and issues no new posting credential to a read-only member', async () => {
  const viewers = await credentialOf(dan)
  await owner.call('circles.set-role', { circle, who: dan.did, role: 'viewer' })
  await ready(owner, bob, carol)
  expect([await stateOf(dan), await credentialOf(dan)]).toEqual(['not-allowed', viewers])
  await owner.call('circles.set-role', { circle, who: dan.did, role: 'member' })
  await ready(carol)

  const old = await credentialOf(carol)
  await owner.call('circles.remove', { circle, who: carol.did })
  await ready(owner, bob)
  const { epoch, publicKey } = await credentialOf(bob)
  for (const submission of [
    await submissionBy(carol, old, old.epoch, 'Removed'),
    await submissionBy(carol, { ...old, publicKey }, epoch, 'Removed'),
  ])
    await expect(submit(submission)).rejects.toMatchObject({ code: 'proof-invalid' })
  await post(bob, 'Still a member')
  await post(owner, 'From the owner')
  expect((await textsAt(owner)).slice(0, 3)).toEqual(['From the owner', 'Still a member', 'Proved'])
})

it('answers “too-many-requests” to a sender of many invalid anonymous posts only if the sender has the circle’s key', async () => {
  const junk = { salt: toBase32(randomBytes(16)), text: 'Junk', proof: new Uint8Array(1) }
  const codeOf = (key?: string) =>
    submit(junk, key).then(
      () => 'accepted',
      ({ code }) => code,
    )
  for (let n = 0; n < 120 && (await codeOf()) === 'proof-invalid';) n++
  expect([await codeOf(), await codeOf(randomBytes(32).toString('base64url'))]).toEqual(['too-many-requests', 'proof-invalid'])
})

it('a relay with an access list forwards an anonymous post only if the sender or the recipient is on the list', async () => {
  await using member = await barePeer()
  await using sender = await barePeer()
  await using recipient = await barePeer()
  await using relay = await loopbackRelay({ relayAllow: [member.id] })
  await member.connect(relay.target)
  for (const peer of [member, recipient]) await serveRpc(peer, receive, () => null)
  const forward = (from: Peer, to: BarePeer, size = MESSAGE_BYTES) =>
    callRpc(from, relay.target, defineRpc('anonymous/forward', z.unknown(), z.null()), {
      to: to.target,
      via: null,
      message: new Uint8Array(size),
    })
  await expect(forward(sender, recipient)).rejects.toMatchObject({ code: 'peer-unreachable' })
  await expect(forward(member, recipient, 100)).rejects.toMatchObject({ code: 'bad-request' })
  expect([await forward(sender, member), await forward(member, recipient)]).toEqual([null, null])
})

it('refuses an anonymous post after the circle’s owner turns anonymous posting off', async () => {
  const credential = await credentialOf(bob)
  await owner.call('circles.edit', { circle, anonymous: false })
  await expect(submit(await submissionBy(bob, credential, credential.epoch, 'Late'))).rejects.toMatchObject({
    code: 'proof-invalid',
  })
})

it('the circle owner’s node receives an anonymous post padded to a fixed size and with no identifier of the author', async () => {
  await dan.call('network.configure', { relays: [ownersRelay.address] })
  await owner.call('circles.edit', { circle, anonymous: true })
  await ready(bob, dan)
  const key = owner.context.instance.privateKey
  await owner.stop()
  await expect(post(bob, 'Unheard')).rejects.toMatchObject({ code: 'peer-unreachable' })

  // This peer takes the place of the owner's node, and records all that it can learn.
  await using observer = await barePeer({ key })
  const seen: { from: string; size: number; plain: Buffer }[] = []
  await serveRpc(observer, receive, async (message, from) => {
    seen.push({ from, size: message.length, plain: Buffer.from(await openMail(message, key)) })
    return null
  })
  await observer.reserve(ownersRelay.address)
  await post(bob, 'Short')
  await post(dan, '長'.repeat(4000))
  const expected = { from: ownersRelay.target.id, size: MESSAGE_BYTES }
  expect(seen).toMatchObject([expected, expected])
  const names = [bob, dan].flatMap(({ did, context }) => {
    const instance = context.instance.did
    return [did, context.accountOf(did).device, instance, peerIdOf(instance)]
  })
  for (const { plain } of seen) expect([circle, ...names].filter((name) => plain.includes(name))).toEqual([circle])
  expect([owner, bob, carol, dan].flatMap(({ errors }) => errors)).toEqual([])
})
