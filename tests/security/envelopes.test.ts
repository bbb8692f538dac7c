/** A forged, replayed, oversized or malformed envelope gets a named 4xx error and changes nothing. */

import { randomBytes, randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import { z } from 'zod'
import { DAY } from '../../node-core/contract/durations.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { didOf } from '../../node-core/crypto/ed25519.ts'
import { chunkOf, encodeValue } from '../../node-core/log/encoding/chunk.ts'
import { type Envelope, signEnvelope } from '../../node-core/log/encoding/envelope.ts'
import { defineMessage } from '../../node-core/network/delivery/index.ts'
import { Parked, parkingLimits } from '../../node-core/network/delivery/parking.ts'
import { type CardFields, signCard } from '../../node-core/network/delivery/wire/card.ts'
import { fromText, sha256, toCbor, toText } from '../../node-core/network/delivery/wire/encoding.ts'
import { openReply, type Payload, sealEnvelope } from '../../node-core/network/delivery/wire/envelope.ts'
import { addProof, type Signer } from '../../node-core/network/delivery/wire/proof.ts'
import { type StubHost, stubHost } from '../kit/network/stub-host.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { sized, testSeed } from '../kit/soak.ts'
import { echo, type MessagingNode, text, withMessaging } from '../kit/social/messaging.ts'
import { newKey, stranger } from '../kit/social/strangers.ts'

let node: MessagingNode
let web: StubHost
const sender = stranger()
beforeAll(async () => {
  web = await stubHost()
  node = await socialNode({ handle: 'bob', outbound: web.outbound }).then(withMessaging)
})
beforeEach(() => void node.received.splice(0))
afterAll(async () => {
  await node.close()
  web.close()
  expect(node.errors).toEqual([])
})

async function envelope(from: Signer = sender, changes: Partial<Payload> = {}, now = Date.now()) {
  const payload = { id: randomUUID(), type: text.type, time: now, body: toCbor('secret words'), ...changes }
  return JSON.parse((await sealEnvelope(from, await node.delivery.card(node.did), payload, now)).toString())
}
const signedAgain = ({ proof: _, ...document }: Record<string, unknown>, by = sender) => addProof(document, by, Date.now())
const bytesOf = (json: unknown): Buffer => Buffer.from(JSON.stringify(json))
function flipped(bytes: Uint8Array, at: number): Uint8Array {
  return Uint8Array.from(bytes, (byte, n) => (n === at ? byte ^ (1 << (at % 8)) : byte))
}
async function post(body: unknown, type = 'application/activity+json', path = '/inbox'): Promise<string> {
  const response = await fetch(node.url + path, {
    method: 'POST',
    headers: { 'content-type': type },
    body: typeof body === 'string' ? body : JSON.stringify(body),
  })
  return response.ok ? `${response.status}` : `${response.status} ${((await response.json()) as { code: string }).code}`
}
const receive = (bytes: Uint8Array): Promise<unknown> =>
  node.delivery.receive(bytes).then(
    () => 'accepted',
    (error) => (isVivimError(error) && error.status < 500 ? 'refused' : error),
  )
const rowCounts = () =>
  Promise.all(
    ['event', 'delivery_seen', 'delivery_contact'].map((table) => node.context.reader.get(`SELECT count(*) FROM ${table}`)),
  )

it('accepts an incoming message once and rejects duplicates as replays, also when concurrent or after a restart', async () => {
  const message = await envelope(sender, {}, Date.now() - 20 * DAY)
  expect((await Promise.all([post(message), post(message)])).sort()).toEqual(['202', '409 envelope-replayed'])
  await node.stop()
  await node.start()
  await expect(node.delivery.receive(bytesOf(message))).rejects.toMatchObject({ code: 'envelope-replayed' })
  expect(node.received).toEqual(['secret words'])
})

it('an encrypted message between nodes reveals neither its content, its type nor its exact size', async () => {
  const [short, long] = [await envelope(), await envelope(sender, { body: toCbor('x'.repeat(800)) })]
  expect(JSON.stringify(short) + fromText(short.object.content.slice(10))).not.toMatch(/secret words|test\.text/)
  expect(short.object.content.length).toBe(long.object.content.length)
})

it('answers 4xx to a forged message from another node, without storing or fetching anything', async () => {
  const before = await rowCounts()
  const [valid, other] = [await envelope(), stranger()]
  const forgeries = {
    'added property': { ...valid, extension: 1 },
    'changed context': { ...valid, '@context': ['https://good.example/context'] },
    'stripped proof': { ...valid, proof: undefined },
    'linked data signature': { ...valid, proof: undefined, signature: { ...valid.proof, type: 'RsaSignature2017' } },
    'a value without a canonical form': { ...valid, extension: '\ud800' },
    'key URL': { ...valid, proof: { ...valid.proof, verificationMethod: 'https://good.example/key' } },
    'another account’s signature': signedAgain(valid, other),
    'a key that is not the card’s': await envelope({ ...sender, key: newKey() }),
    'a grant from another root': await envelope(stranger({ account: sender.card.account })),
    'a device that may not share': await envelope(stranger({}, { capabilities: ['read', 'write'] })),
    'a made-up revocation': await envelope(stranger({ revocations: [{ envelope: toCbor({}), chunk: toCbor({}) }] })),
  }
  for (const [name, forged] of Object.entries(forgeries)) expect(await post(forged), name).toBe('403 proof-invalid')
  expect(await post(signedAgain({ ...valid, actor: other.card.account }, other))).toBe('400 envelope-invalid')
  expect(await post(signedAgain({ ...valid, to: [other.card.account] }))).toBe('421 not-home')
  expect(await post(await envelope(stranger({}, { expires: 1 })))).toBe('422 record-expired')
  expect(await post(await envelope(stranger({ term: Date.now() + DAY })))).toBe('422 record-expired')
  for (const days of [-31, 1])
    expect(await post(await envelope(sender, {}, Date.now() + days * DAY))).toBe('400 envelope-expired')
  expect([await rowCounts(), node.received, web.dialed]).toEqual([before, [], []])
})

it('accepts a contact card only if each of its revocations is a signed revocation in that account', async () => {
  const [by, revoked] = [newKey(), didOf(newKey())]
  const chunkFor = (device: Did) => chunkOf(encodeValue({ device, seq: 0, id: null }), randomBytes)
  const chunk = chunkFor(revoked)
  async function answerTo(fields: Partial<Envelope>, signer = by, shown = chunk): Promise<string> {
    const { key, card } = stranger()
    const event: Envelope = {
      owner: card.account,
      device: didOf(by),
      seq: 1,
      prev: null,
      deps: [],
      time: [1, 0],
      type: 'device.revoked',
      chunks: [sha256(chunk)],
      ...fields,
    }
    const { bytes: _, ...rest } = card
    const revocations = [{ envelope: signEnvelope(event, signer).bytes, chunk: shown }]
    return await post(await envelope({ key, card: { ...card, bytes: signCard({ ...(rest as CardFields), revocations }, key) } }))
  }
  expect(await answerTo({})).toBe('202')
  expect(await answerTo({ owner: sender.card.account }), 'another account').toBe('403 proof-invalid')
  expect(await answerTo({ type: 'device.renamed' }), 'another type').toBe('403 proof-invalid')
  expect(await answerTo({}, newKey()), 'another signer').toBe('403 proof-invalid')
  expect(await answerTo({}, by, chunkFor(sender.card.device)), 'another device').toBe('403 proof-invalid')
})

it('rejects a message from another node when the message is malformed or larger than 1 MiB', async () => {
  for (const body of ['', '{', '[]', 'null', `{"a":${'['.repeat(50_000)}${']'.repeat(50_000)}}`])
    expect(await post(body)).toBe('400 bad-request')
  expect(await post('{}', 'text/plain')).toBe('415 unsupported-media-type')
  expect(await post('{}', 'application/json', '/.well-known/vivim/handshake')).toBe('400 bad-request')
  await expect(node.delivery.receive(Buffer.alloc(2 ** 20 + 1))).rejects.toMatchObject({ code: 'too-large' })
  for (const changes of [{ body: toCbor(7) }, { body: Buffer.alloc(100_000, 0x81) }, { type: 'test.unknown' }])
    expect(await post(await envelope(sender, changes))).toBe('400 envelope-invalid')
  expect(await post(await envelope(), 'application/ld+json; profile="https://www.w3.org/ns/activitystreams"')).toBe('202')
})

it('rejects an incoming message when one bit of its JSON, its sender’s contact details or its ciphertext is flipped', async () => {
  const valid = await envelope()
  const [whole, sealed, step] = [bytesOf(valid), fromText(valid.object.content.slice(10)), sized(13, 1)]
  const everyFlip = (bytes: Uint8Array) => [...bytes.keys()].filter((at) => at % step === 0).map((at) => flipped(bytes, at))
  const damaged = [
    ...everyFlip(whole),
    ...everyFlip(sender.card.bytes).map((bytes) => bytesOf(signedAgain(valid, { ...sender, card: { ...sender.card, bytes } }))),
    ...everyFlip(sealed).map((bytes) =>
      bytesOf(signedAgain({ ...valid, object: { ...valid.object, content: `encrypted:${toText(bytes)}` } })),
    ),
  ]
  for (const bytes of damaged) expect(await receive(bytes)).toBe('refused')
  expect(await receive(whole)).toBe('accepted')
})

it('answers an encrypted request with a tamper-proof reply, and rejects a replayed or expired request', async () => {
  const replyKey = Buffer.alloc(32, 1)
  const request = await envelope(sender, { type: echo.type, replyKey })
  const reply = (await node.delivery.receive(bytesOf(request))) ?? new Uint8Array()
  expect(openReply(replyKey, reply)).toHaveProperty('body')
  expect(() => openReply(replyKey, flipped(reply, 500))).toThrow('could not be decrypted')
  expect(await post(request)).toBe('409 envelope-replayed')
  expect(await post(await envelope(sender, { type: echo.type, replyKey }, Date.now() - DAY))).toBe('400 envelope-expired')
})

it('accepts or refuses an incoming message, never with an internal error, when one field holds an arbitrary value', async () => {
  // A long run uses up its sender's allowance of messages.
  const from = stranger()
  const valid = await envelope(from)
  const fields = fc.constantFrom(...Object.keys(valid), 'urls', 'grants', 'roots', 'key', 'revocations', 'time', 'replyKey')
  const values = fc.oneof(
    fc.jsonValue({ maxDepth: 2 }).map((value) => JSON.parse(JSON.stringify(value))),
    fc.uint8Array(),
  )
  await fc.assert(
    fc.property(fields, values, async (field, value) => {
      const changes = { [field]: value }
      const inputs = [
        { ...valid, ...changes },
        signedAgain({ ...valid, ...changes }, from),
        await envelope(stranger(changes)),
        await envelope(from, changes),
      ]
      for (const input of inputs) expect(['accepted', 'refused']).toContain(await receive(bytesOf(input)))
    }),
    { seed: testSeed, numRuns: sized(60, 3000) },
  )
})

it('tells the sender to keep a message when too many of theirs wait to be opened', async () => {
  const locked = defineMessage('test.locked', 'person', z.string())
  node.delivery.on(locked, () => {
    throw new Parked('a key')
  })
  const from = stranger()
  const send = async (by: Signer) => node.delivery.receive(bytesOf(await envelope(by, { type: locked.type })))
  for (let n = 0; n < parkingLimits.perSender; n++) await send(from)
  await expect(send(from)).rejects.toMatchObject({ code: 'unavailable' })
  await expect(send(stranger())).resolves.toBeUndefined()
})

it('rejects a message whose sender is blocked, is on a blocked domain, or falsely claims to be on an allowed domain', async () => {
  const refused = stranger()
  node.delivery.extend({ filter: ({ peer }) => peer !== refused.card.account })
  expect(await post(await envelope(refused))).toBe('403 forbidden')

  const [member, impostor] = [stranger({ urls: ['https://good.example'] }), stranger({ urls: ['https://good.example'] })]
  await node.call('domains.set', { domain: 'good.example', rule: 'block' })
  expect(await post(await envelope(member))).toBe('403 domain-blocked')
  await node.call('domains.set', { domain: 'good.example', rule: 'allow' })
  web.responses.set(`good.example/actor/${member.card.account}/did.json`, { json: { alsoKnownAs: [member.card.account] } })
  expect(await post(await envelope(member))).toBe('202')
  expect(await post(await envelope(sender))).toBe('403 domain-blocked')
  for (let n = 0; n < 3; n++) expect(await post(await envelope(impostor))).toBe('421 not-home')
  expect(web.requests.filter((target) => target.includes(impostor.card.account))).toHaveLength(1)
})
