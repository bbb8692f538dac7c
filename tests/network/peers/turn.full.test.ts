/** Where a node gets its TURN credentials. tests/network/peers/calls.test.ts uses such credentials with coturn. */
import { createHmac } from 'node:crypto'
import { expect, it } from 'vitest'
import type { IceServer } from '../../../node-core/contract/api/social/calls.ts'
import { peerIdOf } from '../../../node-core/crypto/peer-id.ts'
import { loopbackRelay, peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

const turnSecret = 'a secret that only coturn and its relay know'

function expectValid({ username = '', credential }: IceServer): void {
  expect(credential).toBe(createHmac('sha1', turnSecret).update(username).digest('base64'))
  expect((Number.parseInt(username, 10) * 1000 - Date.now()) / 3_600_000).toBeCloseTo(6, 1)
}

it('derives six-hour TURN credentials from the configured shared secret, without including the account’s DID', async () => {
  await using node = await socialNode({
    settings: { stunServers: ['127.0.0.1:3478'], turnServers: ['turn:127.0.0.1:3478'], turnSecret },
  })
  const { iceServers } = await node.call('calls.ice-servers', {})
  expect(iceServers.map(({ urls }) => urls)).toEqual([['stun:127.0.0.1:3478'], ['turn:127.0.0.1:3478']])
  expectValid(iceServers[1] as IceServer)
  expect(JSON.stringify(iceServers)).not.toContain(node.did.slice(-20))
})

it('gets TURN credentials from a relay only when the node is on the relay’s access list', async () => {
  await using member = await socialNode({ handle: 'member', settings: peerSettings })
  await using relay = await loopbackRelay({ stunPort: 3478, turnSecret, relayAllow: [peerIdOf(member.context.instance.did)] })
  await using stranger = await socialNode({ handle: 'stranger', settings: { ...peerSettings, relays: [relay.address] } })
  await member.call('network.configure', { relays: [relay.address] })
  const serversOf = async (node = member) => (await node.call('calls.ice-servers', {})).iceServers
  await expect
    .poll(() => serversOf())
    .toMatchObject([{ urls: ['stun:127.0.0.1:3478'] }, { urls: ['turn:127.0.0.1:3478', 'turn:127.0.0.1:3478?transport=tcp'] }])
  expectValid((await serversOf())[1] as IceServer)
  await expect.poll(async () => (await stranger.call('network.status', {})).relays[0]?.state).toBe('refused')
  expect(await serversOf(stranger)).toEqual([])
})
