/** Another node says that this node's device key is invalid, and asks it to take a new one. */
import { expect, it } from 'vitest'
import { forTest } from '../../../../tests/kit/cleanup.ts'
import { codeOf } from '../../../../tests/kit/error-code.ts'
import { testStore } from '../../../../tests/kit/store/store.ts'
import { otherDevice } from '../../../../tests/kit/sync/other-device.ts'
import { transportOf } from '../../../../tests/kit/sync/synced-stores.ts'
import { createNodeAuthorizer } from './authorize-node.ts'

it('accepts that its device key is invalid only when the other node’s log proves it', async () => {
  const peer = forTest(await testStore())
  const own = forTest(await testStore({ replicaOf: peer }))
  const { bringProof } = createNodeAuthorizer({
    ...own.accountDeps,
    keysOf: own.keyring.keysOf,
    accept: (...call) => own.writer.accept(...call),
    authorizationOf: () => expect.unreachable(),
  })
  const address = {
    post: () => expect.unreachable(),
    transport: () => ({ ...transportOf(peer), connect: () => expect.unreachable() }),
  }
  const { did, device } = own.account
  const identity = { ...own.account, account: did, instance: did }
  const ask = () => codeOf(bringProof(address, own.account, identity, new AbortController().signal))
  expect(await ask()).toBe('conflict')
  const { root } = await otherDevice(peer, 1)
  await peer.writer.append(1, [{ type: 'device.revoked', parts: [{ device, seq: 0, id: null }] }], { did, key: root })
  expect(await ask()).toBe('none')
})
