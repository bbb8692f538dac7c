/** Blob streams and circle gossip between nodes that have no URL. */
import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { targetOf } from '../../../node-core/contract/multiaddr.ts'
import { fetchBlob } from '../../../node-core/network/p2p/blob-stream.ts'
import { postTicket } from '../../../node-core/social/sharing/rules/messages.ts'
import { shares } from '../../../node-core/social/sharing/store/collections.ts'
import { barePeer } from '../../kit/network/bare-peer.ts'
import { eventually } from '../../kit/network/peers.ts'
import { peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'

let alice: SocialNode
let bob: SocialNode
let circle: string

beforeAll(async () => {
  alice = await socialNode({ handle: 'alice', settings: peerSettings })
  bob = await socialNode({ handle: 'bob', settings: peerSettings })
  circle = (await alice.call('circles.create', { name: 'Friends' })).id
  await alice.call('circles.invite', { circle, who: await bob.invite() })
  await settled(alice, bob)
  await bob.call('circles.accept', { circle })
  await settled(alice, bob)
})
afterAll(async () => {
  await Promise.all([alice.close(), bob.close()])
  expect([...alice.errors, ...bob.errors]).toEqual([])
})

it('when a circle member’s network address changes, another member’s node receives the updated contact details', async () => {
  using learn = vi.spyOn(alice.delivery, 'learn')
  // Any change restarts the peer, here on a new port.
  await bob.call('network.configure', { listed: true })
  const card = Buffer.from((await bob.delivery.card(bob.did)).bytes)
  await eventually(() => learn.mock.calls.some(([, bytes]) => card.equals(bytes))).toBe(true)
})

it('streams a large share to a peer that has a valid download ticket, and rejects the ticket once the share is revoked', async () => {
  using request = vi.spyOn(bob.delivery, 'request')
  const texts = Array.from({ length: 20 }, () =>
    randomBytes(30_000)
      .toString('base64')
      .replaceAll(/[\d+/]/g, ' '),
  )
  const items = await Promise.all(texts.map(async (text) => (await alice.call('library.capture', { text })).id))
  const { id } = await alice.call('shares.create', { items, policy: { circles: [circle] } })
  await eventually(async () => JSON.stringify(await bob.call('posts.open', { post: id })).length).toBeGreaterThan(700_000)
  expect(request.mock.calls.map(([, , kind]) => kind.type).filter((type) => type.startsWith('post.'))).toEqual(['post.ticket'])

  const ref = (await alice.context.records(alice.did).get(shares, id))?.snapshot?.package ?? expect.unreachable()
  const granted = await bob.delivery.request(bob.did, alice.did, postTicket, { id, blob: ref.blob })
  const source = (await alice.call('network.status', {})).addresses.map(targetOf)
  await using peer = await barePeer()
  const download = (ticket: string) => buffer(fetchBlob(peer, { id: ref.blob, size: ref.size, ticket }, source))
  expect(await download(granted)).toHaveLength(ref.size)
  await expect(download('guess')).rejects.toMatchObject({ code: 'blob-not-found' })
  await alice.call('shares.revoke', { share: id })
  await expect(download(granted)).rejects.toMatchObject({ code: 'not-found' })
})
