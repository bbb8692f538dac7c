/** The checks on messages that reach the inbox in another way than as an envelope, and on a node that has not opted in. */
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Did } from '../../../node-core/contract/ids.ts'
import { signFor } from '../../../node-core/crypto/signing.ts'
import { HANDSHAKE_PATH } from '../../../node-core/network/delivery/handshake.ts'
import { answerMessage, MAX_ENVELOPE_BYTES, toCbor } from '../../../node-core/network/delivery/index.ts'
import { type Payload, packPayload, pad } from '../../../node-core/network/delivery/wire/envelope.ts'
import type { Signer } from '../../../node-core/network/delivery/wire/proof.ts'
import { codeOf } from '../../kit/error-code.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { type MessagingNode, text, withMessaging } from '../../kit/social/messaging.ts'
import { stranger } from '../../kit/social/strangers.ts'

let node: MessagingNode
const [friend, blocked, onBlockedDomain] = [stranger(), stranger(), stranger({ urls: ['https://spam.example'] })]
beforeAll(async () => {
  node = await socialNode({ handle: 'ada' }).then(withMessaging)
  for (const { card } of [friend, blocked, onBlockedDomain]) await node.delivery.learn(node.did, card.bytes)
  await node.call('people.block', { who: blocked.card.account })
  await node.call('domains.set', { domain: 'spam.example', rule: 'block' })
})
afterAll(async () => {
  await node.close()
  expect(node.errors).toEqual([])
})

function sendParcel({ card, key }: Signer, { size = 1, type = answerMessage.type } = {}) {
  const body = toCbor({ request: randomUUID(), reply: new Uint8Array(size) })
  const statement = toCbor({ card: card.bytes, type, time: Date.now(), body })
  return codeOf(node.delivery.receiveParcel(node.did, pad(toCbor([statement, signFor('statement', statement, key)]))))
}

/** A message that is carried inside the use of an invite. */
function sendCarried(from: Did, changes: Partial<Payload> = {}) {
  const payload = { id: randomUUID(), type: text.type, time: Date.now(), body: toCbor('Hello'), ...changes }
  return codeOf(node.delivery.receiveCarried(node.did, from, packPayload(payload)))
}

it.each([
  ['a parcel', sendParcel],
  ['a carried message', ({ card }: Signer) => sendCarried(card.account)],
])('refuses %s from a blocked person or a blocked domain', async (_, send) => {
  expect([await send(friend), await send(blocked), await send(onBlockedDomain)]).toEqual(['none', 'forbidden', 'domain-blocked'])
})

it('refuses a parcel of more than 1 MiB', async () => {
  expect(await sendParcel(friend, { size: MAX_ENVELOPE_BYTES })).toBe('too-large')
})

it('refuses a parcel that was signed as another type of statement', async () => {
  expect(await sendParcel(friend, { type: text.type })).toBe('proof-invalid')
})

it('refuses a carried message from an unknown account', async () => {
  expect(await sendCarried(stranger().card.account)).toBe('envelope-invalid')
})

it('refuses a carried request, whose reply would have no way back', async () => {
  expect(await sendCarried(friend.card.account, { replyKey: new Uint8Array(32) })).toBe('envelope-invalid')
})

it('refuses a Fediverse activity that names a DID as its sender', async () => {
  const message = { account: node.did, from: friend.card.account, id: 'one', time: Date.now(), body: 'Forged' }
  expect(await codeOf(node.delivery.accept(text, message))).toBe('proof-invalid')
})

it('answers “not-home” to every POST while networking is off, so that senders keep their messages', async () => {
  await using closed = await socialNode({ handle: 'bo', settings: { allowLoopbackPeers: false } })
  for (const path of ['/inbox', `/actor/${closed.did}/inbox`, HANDSHAKE_PATH]) {
    const response = await fetch(closed.url + path, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{}',
    })
    expect(await response.json(), path).toMatchObject({ code: 'not-home', retryable: true })
  }
})
