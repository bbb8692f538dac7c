/** Forged and malformed activities. Every server here is the test's own, on loopback. */
import type { ServerResponse } from 'node:http'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Dialer, directDialer } from '../../node-core/adapters/web/connections.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { sized, testSeed } from '../kit/soak.ts'
import { follow, next, relation, textsOf } from '../kit/social/federated.ts'
import {
  actorOf,
  type Json,
  newKeys,
  PUBLIC,
  post,
  type Signing,
  signedHeaders,
  startFediverse,
} from '../kit/social/fediverse.ts'

const [server, hostile, bystander] = [await startFediverse(), await startFediverse(), await startFediverse()]
const alice = await socialNode({ handle: 'alice' })
const me = actorOf(alice)
const inbox = `${alice.url}/inbox`
const bob = server.actor('bob')
const neighbour = server.actor('neighbour', newKeys())
const mallory = hostile.actor('mallory')
const genuine = bob.note('Genuine')
const forged = (): Json => bob.activity('Create', bob.note('Forged'))
const expectUnchanged = async (): Promise<void> => expect(await textsOf(alice)).toEqual(['Genuine'])

beforeAll(async () => {
  await follow(alice, server, bob)
  await follow(alice, server, neighbour)
  await follow(alice, hostile, mallory)
  await bob.send(alice, bob.activity('Create', genuine))
})
afterAll(async () => {
  await alice.close()
  for (const one of [server, hostile, bystander]) one.close()
})

describe('the ActivityPub inbox’s HTTP signature check', () => {
  it.each<readonly [string, Partial<Signing>]>([
    ['another server’s key', mallory.signing],
    ['the key of another user of the same server', neighbour.signing],
    ['another key under the actor’s keyId', { key: mallory.signing.key }],
    ['another user’s acct: keyId', { ...neighbour.signing, keyId: `acct:${neighbour.address}` }],
    ['another key under the actor’s acct: keyId', { ...mallory.signing, keyId: `acct:${bob.address}` }],
    ['an old date', { date: new Date(Date.now() - 2 * 3_600_000) }],
    ['a future date', { date: new Date(Date.now() + 2 * 3_600_000) }],
    ...['digest', 'date', 'host', '(request-target)'].map((omit) => [`an unsigned ${omit}`, { omit }] as const),
  ])('answers 401 to an activity whose signature has the defect “%s”', async (_name, signing) => {
    expect(await bob.send(alice, forged(), signing)).toBe(401)
    await expectUnchanged()
  })

  it('answers 401 when the body was changed, another host was signed for, or only a Linked Data signature is present', async () => {
    const body = JSON.stringify({
      ...forged(),
      signature: { type: 'RsaSignature2017', creator: bob.signing.keyId, signatureValue: 'AA' },
    })
    for (const headers of [
      signedHeaders(inbox, '{}', bob.signing),
      signedHeaders(`${hostile.origin}/inbox`, body, bob.signing),
      {},
    ])
      expect(await post(inbox, body, headers)).toMatchObject({ status: 401, code: 'signature-invalid' })
    await expectUnchanged()
  })

  it('adds no follower when a Follow that was already undone is replayed', async () => {
    const activity = bob.activity('Follow', me)
    await bob.send(alice, activity, { keyId: `acct:${bob.address}` })
    expect(await relation(alice, 'followers')).toEqual([bob.id])
    await bob.send(alice, bob.activity('Undo', activity))
    expect(await bob.send(alice, activity)).toBe(202)
    expect(await relation(alice, 'followers')).toEqual([])
  })
})

describe('authorization of incoming ActivityPub activities', () => {
  it.each([mallory, neighbour])(
    'leaves a post unchanged when a non-author (actor $document.preferredUsername) tries to edit or delete the post',
    async (actor) => {
      const edited = { ...genuine, content: 'Forged' }
      for (const nested of [bob.activity('Update', edited), bob.activity('Delete', genuine.id), forged()])
        expect(await actor.send(alice, actor.activity('Announce', nested, { to: PUBLIC }))).toBe(202)
      for (const type of ['Create', 'Update']) expect(await actor.send(alice, actor.activity(type, edited))).toBe(403)
      expect(await actor.send(alice, actor.activity('Undo', bob.activity('Follow', me)))).toBe(403)
      for (const id of [genuine.id, bob.id]) await actor.send(alice, actor.activity('Delete', id))
      await expectUnchanged()
    },
  )

  it.each<[string, () => Json]>([
    ['accepts a Follow of another actor', () => mallory.activity('Accept', { type: 'Follow', actor: me, object: bob.id })],
    ['restores another server’s post', () => mallory.activity('Undo', mallory.activity('Delete', genuine.id))],
  ])('answers 403 to an activity that %s', async (_name, activity) => {
    expect(await mallory.send(alice, activity())).toBe(403)
    await expectUnchanged()
  })

  it('answers 403 to an activity from a blocked domain, without a request to that domain', async () => {
    const unwanted = await startFediverse()
    const actor = unwanted.actor('unwanted')
    await alice.call('domains.set', { domain: unwanted.host, rule: 'block' })
    const status = await actor.send(alice, actor.activity('Follow', me)).finally(unwanted.close)
    await alice.call('domains.remove', { domain: unwanted.host })
    expect([status, unwanted.requests]).toEqual([403, []])
  })

  it('ignores an Accept with no matching Follow, and a direct post addressed to someone else', async () => {
    const stranger = hostile.actor('stranger')
    await stranger.send(alice, stranger.activity('Accept', { type: 'Follow', actor: me, object: stranger.id }))
    await stranger.send(alice, stranger.activity('Create', stranger.note('Unwanted')))
    await bob.send(alice, bob.activity('Create', bob.note('Not for this node', { to: mallory.id })))
    await expectUnchanged()
  })

  it('neither stores posts from nor sends posts to a remote actor while a follow request is awaiting approval', async () => {
    const actor = hostile.actor('pending')
    await alice.call('people.follow', { who: actor.id })
    await next(hostile, 'Follow')
    await actor.send(alice, actor.activity('Create', actor.note('Followers only', { to: actor.document.followers })))
    await expectUnchanged()
    await alice.call('profile.set', { approveFollowers: true })
    expect(await mallory.send(alice, mallory.activity('Follow', me))).toBe(202)
    const { id } = await alice.call('shares.create', { comment: 'For followers', policy: { public: true } })
    await settled(alice)
    expect(hostile.received.filter(({ type }) => type !== 'Update')).toEqual([])
    await alice.call('shares.revoke', { share: id })
  })
})

describe('fetching remote ActivityPub documents', () => {
  const serving = (type: string, document: Json) => (response: ServerResponse) =>
    response.writeHead(200, { 'content-type': type }).end(JSON.stringify(document))
  const redirecting = (location: string) => (response: ServerResponse) => response.writeHead(302, { location }).end()

  it.each<[string, (document: Json) => Json]>([
    ['foreign-id', (document) => ({ ...document, id: bob.id })],
    ['foreign-owner', (document) => ({ ...document, publicKey: { ...document.publicKey, owner: bob.id } })],
    ['foreign-key', (document) => ({ ...document, publicKey: `${bystander.origin}/key` })],
    ['uploaded-file', (document) => serving('application/json', document)],
    ['redirect-loop', (document) => redirecting(document.id)],
    [
      'open-redirect',
      (document) => {
        server.documents.set(`${server.origin}/copy`, document)
        return redirecting(`${server.origin}/copy`)
      },
    ],
  ])(
    'answers 401 when the sender’s actor document has the defect “%s”, and fetches that document only once',
    async (name, change) => {
      const actor = hostile.actor(name)
      hostile.documents.set(actor.id, change(actor.document))
      for (let attempt = 0; attempt < 3; attempt++) expect(await actor.send(alice, actor.activity('Follow', me))).toBe(401)
      expect(hostile.requests.filter(({ url }) => url === actor.id)).toHaveLength(1)
      expect(await bob.send(alice, forged(), { key: actor.signing.key })).toBe(401)
    },
  )

  it('does not fetch URLs named in an activity’s keyId, @context or collection header, or an unsigned request’s actor', async () => {
    const bait = `${bystander.origin}/bait`
    expect(await bob.send(alice, forged(), { keyId: bait })).toBe(401)
    expect(await post(inbox, JSON.stringify(bystander.actor('unsigned').activity('Follow', me)))).toMatchObject({ status: 401 })
    for (const context of [bait, [{ '@import': bait }], undefined]) {
      const body = JSON.stringify(bob.activity('Create', { ...genuine, cc: bait }, { '@context': context }))
      const headers = {
        ...signedHeaders(inbox, body, bob.signing),
        'collection-synchronization': `collectionId="${bait}", url="${bait}", digest="0"`,
      }
      expect(await post(inbox, body, headers)).toEqual({ status: 202 })
    }
    expect(bystander.requests).toEqual([])
  })

  it('refuses to follow an account whose WebFinger link is a data: URL', async () => {
    const actor = hostile.actor('inline')
    hostile.documents.get(`acct:${actor.address}`).links[0].href =
      `data:application/activity+json,${JSON.stringify(actor.document)}`
    await expect(alice.call('people.follow', { who: actor.address })).rejects.toMatchObject({
      code: expect.stringMatching(/not-found|bad-request/),
    })
  })

  it('does not connect to a private IP address that an activity or a WebFinger link points to', async () => {
    const dialled: string[] = []
    const dial: Dialer = async (target, signal) => {
      dialled.push(...target.addresses)
      if (target.addresses.join() === '127.0.0.1') return directDialer(target, signal)
      throw new Error('not dialled')
    }
    const names = { addressesOf: async () => ['10.0.0.7'] }
    await using node = await socialNode({ handle: 'guarded', outbound: { dial, names } })
    for (const id of ['https://internal.example/a', 'https://192.168.0.7/a'])
      expect(await mallory.send(node, mallory.activity('Follow', actorOf(node), { id, actor: id }), { keyId: id })).toBe(401)
    const linked = hostile.actor('linked')
    hostile.documents.get(`acct:${linked.address}`).links[0].href = 'https://internal.example/b'
    await expect(node.call('people.follow', { who: linked.address })).rejects.toThrow()
    expect([...new Set(dialled)]).toEqual(['127.0.0.1'])
  })
})

describe('validation of incoming ActivityPub activities', () => {
  it('refuses documents that are oversized, deeply nested or wrongly structured', async () => {
    expect(await bob.send(alice, { ...forged(), padding: 'x'.repeat(300_000) })).toBe(413)
    expect(await bob.send(alice, { ...forged(), nested: JSON.parse('['.repeat(28) + ']'.repeat(28)) })).toBe(400)
    for (const keyword of ['@graph', '@included', '@reverse'])
      expect(await bob.send(alice, { ...forged(), [keyword]: [] })).toBe(400)
    await expectUnchanged()
  })

  it('answers every randomly mutated activity with 202 or a 4xx error code, never with a server error', async () => {
    const { id } = await alice.call('shares.create', { comment: 'Target', policy: { public: true } })
    const urls = fc.constantFrom(
      me,
      `${me}/posts/${id}`,
      `${me}/posts/x`,
      `${me}/replies/${id}`,
      genuine.id,
      `${bob.id}/${'x'.repeat(2000)}`,
    )
    const value = fc.oneof(
      urls,
      fc.jsonValue({ maxDepth: 2 }),
      fc.constantFrom('\ud800', '\0', '-1', '9999-01-01', 'x'.repeat(30_000), [{}]),
    )
    const names =
      'id type object target to cc tag content contentMap summary name url attachment inReplyTo published updated proof oneOf'
    const changes = fc.dictionary(fc.constantFrom(...names.split(' ')), value, { maxKeys: 2 })
    const types = fc.constantFrom(
      ...'Create Create Update Delete Like Announce Undo Follow Accept Flag Move constructor'.split(' '),
    )
    await fc.assert(
      fc.property(types, changes, fc.oneof(urls, changes), async (type, outer, inner) => {
        const body = JSON.stringify(bob.activity(type, typeof inner === 'string' ? inner : bob.note('Fuzz', inner), outer))
        const { status, code } = await post(inbox, body, signedHeaders(inbox, body, bob.signing))
        expect(`${status} ${code}`).toMatch(/^202|^4(?!29)\d\d (?!undefined)/)
      }),
      { seed: testSeed, numRuns: sized(250, 500) },
    )
    expect(await textsOf(alice)).toContain('Fuzz')
  })
})
