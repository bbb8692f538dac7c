/** The size of private content on the wire reveals only its size class. */
import { expect, it, vi } from 'vitest'
import { type Dialer, directDialer } from '../../node-core/adapters/web/connections.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, publish } from '../kit/social/feed.ts'

/** Two lengths in the smallest class of packages, then one in the next. */
const comments = [1, 1500, 4900].map((length) => 'a'.repeat(length))

it('pads the encrypted content of a share-by-link to 4 or 8 KiB, so that its exact size is hidden', async () => {
  await using alice = await socialNode({ handle: 'alice' })
  const sizes: number[] = []
  for (const comment of comments) {
    const response = await fetch(`${alice.url}/s/${await publish(alice, comment, { link: true })}/package`)
    sizes.push((await response.arrayBuffer()).byteLength)
  }
  const wrappedKey = 60
  expect(sizes.map((size) => size - wrappedKey)).toEqual([4096, 4096, 8192])
})

it('pads the encrypted messages for circle shares, direct shares and replies to a power of two of at least 1 KiB', async () => {
  let sent = ''
  const dial: Dialer = async (target, signal) => {
    expect(target.addresses).toEqual(['127.0.0.1'])
    const socket = await directDialer(target, signal)
    const write = socket.write.bind(socket)
    vi.spyOn(socket, 'write').mockImplementation((chunk, ...rest) => {
      sent += Buffer.from(chunk).toString()
      return write(chunk, ...rest)
    })
    return socket
  }
  await using alice = await socialNode({ handle: 'alice', outbound: { dial } })
  await using bob = await socialNode({ handle: 'bob' })
  const circle = await circleOf(alice, 'Friends', [bob])
  for (const comment of comments)
    for (const policy of [{ circles: [circle] }, { people: [bob.address] }])
      await alice.call('feed.reply', { id: await publish(alice, comment, policy), text: comment })
  await publish(alice, 'Last', { circles: [circle] })

  const keyHintAndHpke = 8 + 48
  const sizes = [...sent.matchAll(/"encrypted:([\w-]+)"/g)].map(
    ([, text = '']) => Buffer.from(text, 'base64url').length - keyHintAndHpke,
  )
  expect(sizes.length).toBeGreaterThan(12)
  expect(sizes.filter((size) => size < 1024 || !Number.isInteger(Math.log2(size)))).toEqual([])
})
