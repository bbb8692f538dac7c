import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { defineMessage, Parked } from '../../../node-core/network/delivery/index.ts'
import { longPoll } from '../../kit/nodes/paired-nodes.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { echo, type MessagingNode, text, withMessaging } from '../../kit/social/messaging.ts'

let alice: MessagingNode
let bob: MessagingNode
beforeAll(async () => {
  ;[alice, bob] = await Promise.all([
    socialNode({ handle: 'alice' }).then(withMessaging),
    socialNode({ handle: 'bob' }).then(withMessaging),
  ])
  await alice.resolve(await bob.invite())
})
beforeEach(() => {
  for (const { received } of [alice, bob]) received.length = 0
})
afterAll(async () => {
  await Promise.all([alice.close(), bob.close()])
  expect([...alice.errors, ...bob.errors]).toEqual([])
})

it('delivers 40 messages in sending order, both to an account on the same node and to one on another node', async () => {
  const texts = Array.from({ length: 40 }, (_, n) => `text ${n}`)
  await Promise.all(texts.map((one) => alice.send(one, bob.did, alice.did)))
  await settled(alice)
  await bob.send('answer', alice.did)
  await settled(bob)
  expect(bob.received).toEqual(texts)
  expect(alice.received).toEqual([...texts, 'answer'])
  expect(await alice.context.reader.all('SELECT 1 FROM delivery_queue')).toEqual([])
  expect(await alice.context.metrics.metrics()).toContain('vivim_delivery_sent_total{transport="https",result="ok"} 40')
})

it('retries a temporarily failed message before sending later ones, and skips a permanently rejected one', async () => {
  bob.failures.set('first', new VivimError('conflict')).set('second', new VivimError('not-found'))
  for (const one of ['first', 'second', 'third']) await alice.send(one, bob.did)
  await settled(alice)
  expect(bob.received).toEqual(['first', 'third'])
  expect(await alice.status()).toMatchObject({ failed: 1, items: [{ to: bob.did, host: bob.host, error: 'not-found' }] })
})

it('delivers an urgent message, and one from another queue, ahead of a message that the recipient has rate-limited', async () => {
  const send = (body: string, options: object) =>
    alice.context
      .records(alice.did)
      .update((batch) => alice.delivery.send(batch, alice.did, { ...text, ...options }, body, [bob.did]))
  bob.failures.set('stuck', new VivimError('too-many-requests'))
  await send('stuck', {})
  await send('behind it', {})
  await send('other stream', { stream: () => 'other' })
  await send('urgent', { urgent: true })
  await settled(alice)
  expect(bob.received.slice(2)).toEqual(['stuck', 'behind it'])
})

it('shows a sent message as “on-its-way” while the recipient has received it but lacks the decryption key', async () => {
  const locked = defineMessage('test.locked', 'person', text.schema, { tracked: true })
  let hasKey = false
  bob.delivery.on(locked, ({ body }) => {
    if (!hasKey) throw new Parked(body)
  })
  const id = await alice.context
    .records(alice.did)
    .update((batch) => alice.delivery.send(batch, alice.did, locked, 'key', [bob.did]))
  await alice.send('later', bob.did)
  const state = async () => (await alice.delivery.recipients(alice.did, [id])).states.get(bob.did)?.state
  await expect.poll(state, longPoll).toBe('on-its-way')
  await settled(alice)
  expect(bob.received).toEqual(['later'])
  hasKey = true
  bob.delivery.unpark(bob.did, 'key')
  await expect.poll(state, longPoll).toBe('delivered')
})

it('delivers messages queued for an offline recipient after both nodes restart, except a cancelled message', async () => {
  await bob.stop()
  await alice.send('kept', bob.did)
  const id = await alice.send('cancelled', bob.did)
  await expect
    .poll(async () => (await alice.status()).items[0], longPoll)
    .toMatchObject({ id, state: 'pending', error: 'peer-unreachable' })
  await alice.context.records(alice.did).update((batch) => alice.delivery.cancel(batch, id))
  await alice.stop()
  await Promise.all([alice.start(), bob.start()])
  await alice.call('delivery.retry', {})
  await settled(alice)
  expect(bob.received).toEqual(['kept'])
})

it('delivers a request of just under 700 KiB to another node, and fails with “too-large” at 700 KiB', async () => {
  const ask = (body: string) => alice.delivery.request(alice.did, bob.did, echo, body)
  expect((await ask('x'.repeat(700 * 1024 - 5))).length).toBe(700 * 1024 - 5)
  await expect(ask('x'.repeat(700 * 1024))).rejects.toMatchObject({ code: 'too-large' })
  await expect(ask('deny')).rejects.toMatchObject({ code: 'forbidden', detail: 'Not for you.' })
  await expect(alice.send('x'.repeat(200 * 1024), bob.did)).rejects.toMatchObject({ code: 'too-large' })
})

it('rejects a signed statement that was altered or is verified as a different message type', async () => {
  const statement = await alice.delivery.sign(alice.did, text, 'agreed')
  expect(await bob.delivery.verify(bob.did, text, statement)).toMatchObject({ from: alice.did, body: 'agreed' })
  const altered = Buffer.from(statement)
  altered.write('denied', altered.indexOf('agreed'))
  await expect(bob.delivery.verify(bob.did, text, altered)).rejects.toMatchObject({ code: 'proof-invalid' })
  await expect(bob.delivery.verify(bob.did, defineMessage('test.other', 'person', text.schema), statement)).rejects.toMatchObject(
    {
      code: 'proof-invalid',
    },
  )
})

it('updates the address that a contact has stored for the user when the user’s node changes its public URL', async () => {
  const url = alice.url.replace('127.0.0.1', 'localhost')
  alice.delivery.setPublicUrl(url)
  await expect.poll(async () => (await bob.delivery.contact(bob.did, alice.did))?.urls, longPoll).toEqual([url])
  expect(await bob.delivery.request(bob.did, alice.did, echo, 'moved')).toBe('moved')
})
