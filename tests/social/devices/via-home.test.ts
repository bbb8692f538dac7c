/** Ada's laptop while her server is the home node. The server opened their connection. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { codeOf } from '../../kit/error-code.ts'
import { until } from '../../kit/mail/nodes.ts'
import { longPoll } from '../../kit/nodes/paired-nodes.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { follow } from '../../kit/social/feed.ts'
import { sdpWith } from '../../kit/social/realtime.ts'

let laptop: SocialNode
let server: SocialNode
let bo: SocialNode
async function moveHome(to: SocialNode, from: SocialNode): Promise<void> {
  await to.call('delivery.set-home', {})
  await until(async () => !(await from.delivery.isHome(from.did)))
  await settled(to, from, bo)
}
beforeAll(async () => {
  ;[laptop, bo] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' })])
  await follow(bo, laptop)
  await follow(laptop, bo)
  server = await socialNode({ prepare: pairedWith(laptop, { name: 'server', kind: 'server' }) })
  await moveHome(server, laptop)
})
afterAll(async () => {
  await Promise.all([laptop, server, bo].map((node) => node.close()))
  expect([laptop, server, bo].flatMap(({ errors }) => errors)).toEqual([])
})

const sdp = sdpWith('AA')
const ice = [{ candidate: 'candidate:1 1 udp 1 127.0.0.1 9 typ host' }]
async function talk(caller: SocialNode, callee: SocialNode): Promise<void> {
  const { id } = await caller.call('calls.offer', { peer: callee.did, sdp })
  const seen = (node: SocialNode, peer: SocialNode) =>
    expect.poll(async () => (await node.call('calls.poll', { peer: peer.did })).items.filter((one) => one.id === id), longPoll)
  await seen(callee, caller).toMatchObject([{ offer: { sdp } }])
  await expect(callee.call('calls.ice', { id, ice })).rejects.toMatchObject({ code: 'conflict' })
  await callee.call('calls.answer', { id, sdp })
  await callee.call('calls.ice', { id, ice })
  await caller.call('calls.end', { id })
  await seen(caller, callee).toMatchObject([{ answer: { sdp } }, { ice }, { end: 'ended' }])
  await seen(callee, caller).toMatchObject([{}, { accepted: true }, { end: 'ended' }])
}

it('rings on the laptop', () => talk(bo, laptop))
it('calls from the laptop', () => talk(laptop, bo))

it('tells a link that it cannot serve from one that was revoked', async () => {
  const { id: share } = await laptop.call('shares.create', { comment: 'Hi', policy: { link: true } })
  const status = async () => (await fetch(`${laptop.url}/s/${share}/package`)).status
  expect(await status()).toBe(421)
  await laptop.call('shares.revoke', { share })
  expect(await status()).toBe(404)
})

it('catches up with contacts only on the home node', async () => {
  await expect(laptop.call('reconcile.run', {})).rejects.toMatchObject({ code: 'not-home' })
  expect(await server.call('reconcile.run', {})).toEqual({ asked: 1, answered: 1 })
})

it('refuses a call when the home node changes while the call is on its way there', async () => {
  const reading = Promise.withResolvers<void>()
  // The server reads the other computers' mail before it decides whether it is the home node.
  const ownMailRead = () => reading.promise
  server.delivery.addTransport({ name: 'slow mailbox', reaches: () => false, send: () => Promise.reject(), ownMailRead })
  // The repeated offer is refused as soon as the laptop has passed the other one to the server.
  const offers = [1, 2].map(() => codeOf(laptop.call('calls.offer', { id: 'a'.repeat(26), peer: bo.did, sdp })))
  expect(await Promise.race(offers)).toBe('already-there')
  await laptop.call('delivery.set-home', {})
  await until(async () => !(await server.delivery.holdsHomeRole(server.did)))
  reading.resolve()
  expect(await Promise.all(offers)).toContain('not-home')
})

it('passes a call to the computer that opened the connection', async () => {
  await moveHome(laptop, server)
  await talk(bo, server)
})

it('refuses a call while the home node is off', async () => {
  await laptop.stop()
  const code = () => server.call('calls.offer', { peer: bo.did, sdp }).catch((error) => error.code)
  await expect.poll(code, longPoll).toBe('not-home')
})
