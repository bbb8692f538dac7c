/** A phone whose copy of the app is tied to an IP address of the node. */
import 'fake-indexeddb/auto'
import { afterEach, expect, it, vi } from 'vitest'
import { phoneOf } from '../../kit/nodes/phone-layer.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

afterEach(() => vi.unstubAllGlobals())

it('is listed as a problem once the node has lost that address, until it is revoked', async () => {
  await using node = await socialNode({ settings: { publicUrl: 'https://192.168.1.6:4747' } })
  const listed = async () => (await node.call('problems.list', {})).items.filter(({ kind }) => kind === 'address-gone')
  vi.stubGlobal('location', { hostname: '192.168.1.6' })
  await phoneOf(node)
  expect(await listed()).toEqual([])

  vi.stubGlobal('location', { hostname: '192.168.1.5' })
  const stranded = await phoneOf(node)
  await node.stop()
  await node.start()
  expect(await listed()).toMatchObject([{ subject: 'Phone' }])
  await node.call('devices.revoke', { device: stranded.device.did })
  await expect.poll(listed).toEqual([])
})
