/** Signalling between three nodes. Bo follows Ada and Cy, so both may call Bo. Nobody may call Cy. */
import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { toBase32 } from '../../../node-core/contract/ids.ts'
import { signFingerprints } from '../../../node-core/social/calls/fingerprints.ts'
import { answerRequest, endRequest, iceRequest, missedMessage, offerRequest } from '../../../node-core/social/calls/messages.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { follow, send } from '../../kit/social/feed.ts'
import { liveOf, sdpWith } from '../../kit/social/realtime.ts'

let ada: SocialNode
let bo: SocialNode
let cy: SocialNode
beforeAll(async () => {
  ;[ada, bo, cy] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), socialNode({ handle: 'cy' })])
  await follow(bo, ada)
  await follow(bo, cy)
  await ada.call('chats.open', { who: bo.did })
})
afterAll(async () => {
  await Promise.all([ada, bo, cy].map((node) => node.close()))
  expect([ada, bo, cy].flatMap(({ errors }) => errors)).toEqual([])
})

const sdp = sdpWith('AA')
const ice = [{ candidate: 'candidate:1 1 udp 1 127.0.0.1 9 typ host', sdpMid: '0', sdpMLineIndex: 0, usernameFragment: null }]
const newId = () => toBase32(randomBytes(16))
const ring = async (from: SocialNode, to: SocialNode) => (await from.call('calls.offer', { peer: to.did, sdp })).id
const signalsOf = async (node: SocialNode, peer: SocialNode, id: string) =>
  (await node.call('calls.poll', { peer: peer.did })).items.filter((signal) => signal.id === id)
const missedCalls = async () => (await bo.call('notifications.list', {})).items.filter(({ kind }) => kind === 'call').length
const codeOf = (work: Promise<unknown>) =>
  work.then(
    () => 'accepted',
    ({ code }) => code,
  )

it('relays a call’s offer, answer, ICE candidates and hang-up over WebSocket', async () => {
  using caller = await liveOf(ada, ['signal'])
  using callee = await liveOf(bo, ['signal'])
  const id = newId()
  caller.send('signal', { peer: bo.did, id, kind: 'video', offer: { type: 'offer', sdp }, ice })
  const fingerprints = [expect.stringMatching(/^sha-256 AA:AA/)]
  expect((await callee.next()).payload).toEqual({ id, peer: ada.did, kind: 'video', offer: { type: 'offer', sdp, fingerprints } })
  expect((await callee.next()).payload).toMatchObject({ id, ice })
  expect(await codeOf(bo.call('calls.ice', { id, ice }))).toBe('conflict')

  callee.send('signal', { id, answer: { sdp: sdpWith('BB') } })
  expect((await caller.next()).payload).toMatchObject({ peer: bo.did, answer: { sdp: sdpWith('BB') } })
  expect((await callee.next()).payload).toMatchObject({ accepted: true })
  expect(await codeOf(bo.call('calls.answer', { id, sdp }))).toBe('conflict')
  caller.send('signal', { id, end: 'ended' })
  expect((await callee.next()).payload).toMatchObject({ id, end: 'ended' })
  expect(await codeOf(ada.call('calls.ice', { id, ice }))).toBe('conflict')
  await expect.poll(missedCalls).toBe(0)
})

it('delivers a ringing call’s offer when the callee’s WebSocket connects only after the call was placed', async () => {
  const id = await ring(ada, bo)
  using late = await liveOf(bo, ['signal'])
  const { payload, eventId } = await late.next()
  expect(payload).toMatchObject({ id, offer: { sdp } })
  await ada.call('calls.end', { id, reason: 'unanswered' })
  using resumed = await liveOf(bo)
  resumed.send('subscribe', { topic: 'signal', lastEventId: eventId })
  expect((await resumed.nextOf('signal')).payload).toMatchObject({ id, end: 'unanswered' })

  const declined = await ring(ada, bo)
  await bo.call('calls.end', { id: declined, reason: 'declined' })
  expect(await signalsOf(ada, bo, declined)).toMatchObject([{ end: 'declined' }])
  expect(await missedCalls()).toBe(1)
})

it('lists each call, with its direction and outcome, in the chat of both the caller and the callee', async () => {
  await settled(ada, bo)
  for (const [node, outgoing] of [
    [ada, true],
    [bo, false],
  ] as const)
    expect((await node.call('chats.messages', {})).items.map(({ call }) => call)).toEqual([
      { video: false, outgoing, outcome: 'declined' },
      { video: false, outgoing, outcome: 'unanswered' },
      { video: true, outgoing, outcome: 'answered', seconds: expect.any(Number) },
    ])
})

it('refuses a call offer or answer whose DTLS fingerprints the sender did not sign for that call', async () => {
  const id = newId()
  const offer = async (proof: Promise<Uint8Array>, sent = sdp) =>
    codeOf(ada.delivery.request(ada.did, bo.did, offerRequest, { id, kind: 'audio', file: null, sdp: sent, proof: await proof }))
  const proof = (signer = ada, to = bo, fields = {}) =>
    signFingerprints(signer.delivery, signer.did, to.did, { id, type: 'offer', sdp, ...fields })
  const refusals = [
    await offer(proof(), sdpWith('CC')),
    await offer(proof(), sdp + sdpWith('CC')),
    await offer(proof(cy)),
    await offer(proof(ada, cy)),
    await offer(proof(ada, bo, { id: newId() })),
    await offer(proof(ada, bo, { type: 'answer' })),
    await offer(Promise.resolve(randomBytes(100))),
  ]
  expect(refusals).toEqual(Array(7).fill('proof-invalid'))
  expect(await signalsOf(bo, ada, id)).toEqual([])
  expect([await offer(proof()), await offer(proof())]).toEqual(['accepted', 'already-there'])
  await bo.call('calls.end', { id })

  const outgoing = await ring(ada, bo)
  const signed = await signFingerprints(bo.delivery, bo.did, ada.did, { id: outgoing, type: 'answer', sdp })
  const swapped = { id: outgoing, sdp: sdpWith('CC'), proof: signed }
  expect(await codeOf(bo.delivery.request(bo.did, ada.did, answerRequest, swapped))).toBe('proof-invalid')
  expect(await codeOf(bo.call('calls.answer', { id: outgoing, sdp }))).toBe('accepted')
})

it.each([
  ['no fingerprint', { sdp: 'v=0\r\n' }],
  ['a SHA-1 fingerprint', { sdp: `${sdp}a=fingerprint:sha-1 ${Array(20).fill('AA').join(':')}\r\n` }],
  ['an SDES key', { sdp: `${sdp}a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:AAAA\r\n` }],
  ['an oversized description', { sdp: sdp + 'a=x\r\n'.repeat(10_000) }],
  ['a transfer without a file', { kind: 'file' as const }],
  ['an oversized file', { kind: 'file' as const, file: { name: 'a', size: 2 ** 31 } }],
])('fails with “bad-request” for a call offer that has the defect “%s”', async (_, fields) => {
  expect(await codeOf(ada.call('calls.offer', { peer: bo.did, sdp, ...fields }))).toBe('bad-request')
})

it('does not let a caller accept their own call for the callee', async () => {
  const id = await ring(ada, bo)
  const proof = await signFingerprints(ada.delivery, ada.did, bo.did, { id, type: 'answer', sdp })
  expect(await codeOf(ada.delivery.request(ada.did, bo.did, answerRequest, { id, sdp, proof }))).toBe('conflict')
  await bo.call('calls.end', { id })
})

it('lists a call as ringing until it ends', async () => {
  const latest = async () => (await bo.call('chats.messages', {})).items[0]?.call
  const id = await ring(ada, bo)
  await expect.poll(latest).toMatchObject({ outcome: 'unanswered', ringsUntil: expect.any(Number) })
  await ada.call('calls.end', { id, reason: 'unanswered' })
  await expect.poll(latest).toEqual({ video: false, outgoing: false, outcome: 'unanswered' })
})

it('gives a call that was missed while the node was off the time of the call', async () => {
  await bo.stop()
  expect(await codeOf(ada.call('calls.offer', { peer: bo.did, sdp, kind: 'video' }))).not.toBe('accepted')
  const called = Date.now()
  await bo.start()
  await settled(ada, bo)
  const latest = async () => (await bo.call('chats.messages', {})).items[0]
  await expect.poll(latest).toMatchObject({ call: { video: true, outcome: 'unanswered' } })
  expect((await latest())?.time).toBeLessThanOrEqual(called)
  expect((await bo.call('notifications.list', {})).items[0]?.written).toBeLessThanOrEqual(called)
})

it('shows no missed call from a stranger', async () => {
  await send(bo, cy, missedMessage, { id: newId(), kind: 'video' })
  expect((await cy.call('notifications.list', {})).items.map(({ kind }) => kind)).not.toContain('call')
})

it('returns “not-found” when a third person tries to answer or end a call between two other people', async () => {
  const id = await ring(ada, bo)
  expect(await codeOf(cy.delivery.request(cy.did, bo.did, iceRequest, { id, ice }))).toBe('not-found')
  expect(await codeOf(cy.delivery.request(cy.did, bo.did, endRequest, { id, reason: 'ended' }))).toBe('not-found')
  expect(await codeOf(cy.call('calls.answer', { id, sdp }))).toBe('not-found')
  const outcomes = []
  for (let attempt = 0; attempt < 5; attempt++) outcomes.push(await codeOf(ring(cy, bo)))
  expect(outcomes).toEqual([...Array(4).fill('accepted'), 'too-many-requests'])
  expect(await codeOf(bo.call('calls.answer', { id, sdp }))).toBe('accepted')
})

it('returns the same error to a caller who is a stranger, is blocked, or calls a user who turned calls off', async () => {
  const refusal = { code: 'forbidden', detail: 'This person does not accept calls or files from you.' }
  await expect(ring(bo, cy)).rejects.toMatchObject(refusal)
  await bo.call('calls.configure', { enabled: false })
  await expect(ring(ada, bo)).rejects.toMatchObject(refusal)
  await bo.call('calls.configure', { enabled: true })

  await bo.call('people.mute', { who: ada.did })
  const muted = await ring(ada, bo)
  expect(await signalsOf(bo, ada, muted)).toEqual([])

  await bo.call('people.block', { who: ada.did })
  await settled(bo)
  await expect(ring(ada, bo)).rejects.toMatchObject(refusal)
  expect(await codeOf(ada.call('calls.ice', { id: muted, ice }))).toBe('forbidden')
  expect(await codeOf(ring(bo, ada))).toBe('forbidden')
})

it('refuses a call from a stranger whose chat request is still pending, but lets the user call that stranger', async () => {
  const { id: chat } = await cy.call('chats.open', { who: ada.address })
  await cy.call('chats.send', { chat, text: 'Hello' })
  await expect.poll(async () => (await ada.call('chats.get', { chat }).catch(() => undefined))?.state).toBe('request')
  expect([await codeOf(ring(cy, ada)), await codeOf(ring(ada, cy))]).toEqual(['forbidden', 'accepted'])
})

it('fails a call with “peer-unreachable” when the callee’s node is down', async () => {
  await bo.stop()
  expect(await codeOf(ring(cy, bo))).toBe('peer-unreachable')
  expect(await cy.call('calls.ice-servers', {})).toEqual({ iceServers: [], iceTransportPolicy: 'all' })
})

it('neither places nor accepts calls in Tor-only mode', async () => {
  await using node = await socialNode({ handle: 'private', settings: { torOnly: true } })
  const { did: peer } = await node.call('accounts.create', { name: 'Other' })
  await node.client(peer).call('profile.set', { handle: 'other' })
  await node.call('people.follow', { who: peer })
  expect(await node.call('calls.settings', {})).toMatchObject({ available: false })
  expect(await codeOf(node.call('calls.ice-servers', {}))).toBe('forbidden')
  await expect(node.call('calls.offer', { peer, sdp })).rejects.toMatchObject({ detail: expect.stringContaining('Tor') })
  const id = newId()
  const proof = await signFingerprints(node.delivery, peer, node.did, { id, type: 'offer', sdp })
  const offer = { id, kind: 'audio' as const, file: null, sdp, proof }
  expect(await codeOf(node.delivery.request(peer, node.did, offerRequest, offer))).toBe('forbidden')
})
