import { randomBytes } from 'node:crypto'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { testScheduler } from '../../../tests/kit/clock.ts'
import { newKey, stranger } from '../../../tests/kit/social/strangers.ts'
import { contextOf } from '../../../tests/kit/store/context.ts'
import { testStore } from '../../../tests/kit/store/store.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { type ErrorCode, VivimError } from '../../contract/errors.ts'
import { didOf } from '../../crypto/ed25519.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { createFarewells } from './farewells.ts'
import { type Message, outboxMessages } from './outbound/outbox-records.ts'
import type { Transport } from './types.ts'
import { parseCard } from './wire/card.ts'
import { parseObject } from './wire/encoding.ts'
import { verifyEnvelope } from './wire/envelope.ts'

const RETRY_MS = 10 * MINUTE
const friendKeys = x25519Of(randomBytes(32))
const friendCard = parseCard(stranger({ key: new Uint8Array(friendKeys.publicKey) }).card.bytes)
const signer = stranger()

/** The friend's node takes `perMinute` envelopes, and counts a repeated one too, as the inbox does. */
async function setUp(perMinute = 100) {
  const store = await testStore()
  const { clock, account, reader } = store
  const { context, records } = contextOf(store)
  const { scheduler, errors, advance } = testScheduler(clock)
  onTestFinished(async () => {
    await scheduler.stop()
    await store[Symbol.asyncDispose]()
    expect(errors).toEqual([])
  })
  const friend = { error: undefined as ErrorCode | undefined, received: [] as string[], mailed: 0 }
  const mayReceive = createRateLimiter(clock, perMinute, MINUTE)
  const direct: Transport = {
    name: 'direct',
    reaches: () => true,
    async send(_, envelope) {
      if (friend.error) throw new VivimError(friend.error)
      if (!mayReceive('')) throw new VivimError('too-many-requests')
      const { id } = await verifyEnvelope(parseObject(envelope), clock.now()).open([friendKeys])
      if (friend.received.includes(id)) throw new VivimError('envelope-replayed')
      friend.received.push(id)
      return undefined
    },
  }
  const mailbox: Transport = { name: 'mailbox', mailbox: true, reaches: () => true, send: async () => void friend.mailed++ }
  const nodeWith = (privateKey = newKey()) =>
    createFarewells(
      {
        ...context,
        random: randomBytes,
        host: { first: account.did } as never,
        instance: { did: didOf(privateKey), privateKey },
      },
      {
        identities: { signer: async () => signer as never },
        contacts: { get: async () => friendCard },
        gate: { checkHost: async () => {} },
        transports: [direct, mailbox],
        tasks: scheduler,
      },
    )
  const farewells = nodeWith()
  return {
    friend,
    farewells,
    nodeWith,
    /** Deletes the account while these messages are unconfirmed. They are withdrawals unless they say otherwise. */
    async deleteWith(...messages: (Partial<Message> & { id: string })[]): Promise<void> {
      const usual = { type: 'test', time: clock.now(), body: new Uint8Array(1), to: [friendCard.account], lasting: true }
      await records.update((batch) => {
        for (const message of messages) batch.put(outboxMessages, message.id, { ...usual, ...message })
      })
      await farewells.keep(account.did, clock.now())
    },
    async wait(milliseconds = RETRY_MS): Promise<void> {
      advance(milliseconds)
      await scheduler.idle()
    },
    isKept: async () => (await reader.get('SELECT 1 FROM farewell')) !== undefined,
  }
}

it.each(['peer-unreachable', 'not-home', 'network-off'] as const)('tries again ten minutes after “%s”', async (error) => {
  const { friend, deleteWith, wait, isKept } = await setUp()
  await deleteWith({ id: 'withdrawal' })
  friend.error = error
  await wait()
  friend.error = undefined
  await wait()
  expect([friend.received, friend.mailed, await isKept()]).toEqual([['withdrawal'], 0, false])
})

it.each(['forbidden', 'message-parked'] as const)('stops trying once the recipient answers “%s”', async (error) => {
  const { friend, deleteWith, wait, isKept } = await setUp()
  await deleteWith({ id: 'withdrawal' })
  friend.error = error
  await wait()
  expect(await isKept()).toBe(false)
})

it('delivers all withdrawals to a recipient whose rate limit admits only some at a time', async () => {
  const { friend, deleteWith, wait, isKept } = await setUp(2)
  await deleteWith(...[...'abcde'].map((id, time) => ({ id, time })))
  for (let attempts = 0; attempts < 3; attempts++) await wait()
  expect([friend.received, await isKept()]).toEqual([[...'abcde'], false])
})

it('drops the content that was queued before the deletion began', async () => {
  const { friend, deleteWith, wait } = await setUp()
  await deleteWith({ id: 'post', time: 1, lasting: false }, { id: 'unfollow', lasting: false }, { id: 'withdrawal', time: 2 })
  await wait()
  expect(friend.received).toEqual(['withdrawal', 'unfollow'])
})

it.each([
  [86, ['withdrawal']],
  [87, []],
])('reaches a recipient for 87 days, and then keeps nothing (back after %i days)', async (days, received) => {
  const { friend, deleteWith, wait, isKept } = await setUp()
  await deleteWith({ id: 'withdrawal' })
  await wait(days * DAY)
  expect([friend.received, await isKept()]).toEqual([received, false])
})

it('discards the farewells that a restored node cannot decrypt', async () => {
  const { friend, deleteWith, nodeWith, wait, isKept } = await setUp()
  await deleteWith({ id: 'withdrawal' })
  nodeWith(newKey()).start()
  await wait(0)
  expect([friend.received, await isKept()]).toEqual([[], false])
})

it('repeats the deletion of an upload until it is confirmed', async () => {
  const { farewells, deleteWith, wait, isKept } = await setUp()
  const attempts: string[] = []
  farewells.add({
    type: 'upload',
    schema: z.string(),
    unconfirmed: async () => ['token'],
    retry: async (token) => attempts.push(token) === 2,
  })
  await deleteWith()
  for (let rounds = 0; rounds < 3; rounds++) await wait()
  expect([attempts, await isKept()]).toEqual([['token', 'token'], false])
})
