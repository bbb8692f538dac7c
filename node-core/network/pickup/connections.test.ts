import { randomBytes } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { timers } from '../../../tests/kit/clock.ts'
import type { Did } from '../../contract/ids.ts'
import { createConnections } from './connections.ts'
import type { Item, Result } from './wire.ts'

const [friend, stranger] = ['did:key:friend', 'did:key:stranger'] as [Did, Did]

function setUp() {
  const time = timers()
  const connections = createConnections({ after: time.after, random: randomBytes }, () => {})
  function poll(instance: Did, results: Result[] = []) {
    const items: Item[] = []
    const close = connections.poll(
      { instance, results, origin: '', nonce: '', time: 0, first: false, waitMs: 600_000 },
      (batch) => void items.push(...batch),
    )
    return { items, close }
  }
  return { time, poll, send: connections.send }
}

it('gives an envelope only to its node, and ignores another node’s result for it', async () => {
  const { poll, send } = setUp()
  const [own, other] = [poll(friend), poll(stranger)]
  const sending = send(friend, 'envelope')
  expect(other.items).toEqual([])
  const id = own.items[0]?.id ?? ''
  poll(stranger, [{ id }])
  poll(friend, [{ id, error: 'forbidden' }])
  expect(await sending).toEqual({ id, error: 'forbidden' })
})

it('reports no result if the node’s connection has closed, or if it takes an envelope and does not poll again', async () => {
  const { time, poll, send } = setUp()
  poll(friend).close()
  expect(await send(friend, 'envelope')).toBeUndefined()
  poll(friend)
  const sending = send(friend, 'envelope')
  time.advance(11_000)
  expect(await sending).toBeUndefined()
})

it('splits the waiting envelopes into batches that fit a response, in order', () => {
  const { poll, send } = setUp()
  poll(friend)
  for (const letter of 'abcd') void send(friend, letter.repeat(400_000))
  const letters = () => poll(friend).items.map(({ envelope }) => envelope[0])
  expect([letters(), letters()]).toEqual([['b', 'c'], ['d']])
})

it('refuses further envelopes for a node that has left 128 unanswered', async () => {
  const { poll, send } = setUp()
  poll(friend)
  for (let count = 0; count < 128; count++) void send(friend, 'envelope')
  expect(await Promise.race([send(friend, 'one more'), setImmediate('waiting')])).toBeUndefined()
})

it('refuses further envelopes for any node while it holds more than 128 MiB', async () => {
  const { poll, send } = setUp()
  for (const node of [friend, stranger]) poll(node)
  const envelope = 'x'.repeat(2 << 20)
  for (let count = 0; count < 65; count++) void send(stranger, envelope)
  expect(await Promise.race([send(friend, 'one more'), setImmediate('waiting')])).toBeUndefined()
})
