import { randomUUID } from 'node:crypto'
import type { ServerResponse } from 'node:http'
import { parseNodeInfo, signRequest, verifyObject } from '@fedify/fedify'
import { Accept, type Activity, Create, Follow, Note, Person, PUBLIC_COLLECTION } from '@fedify/vocab'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { eventually, itemWith, relation, textsOf } from '../../kit/social/federated.ts'
import { loaders, startFedify } from '../../kit/social/fedify.ts'
import { ACTIVITY_JSON, actorOf, getJson, type Json, post, startFediverse } from '../../kit/social/fediverse.ts'

const received: Activity[] = []
const fedify = await startFedify('bob', async (_context, activity) => void received.push(activity))
const alice = await socialNode({ handle: 'alice' })
afterAll(async () => {
  await alice.close()
  fedify.close()
})
const { context } = fedify
const actor = context.getActorUri('bob')
const person = await Person.fromJsonLd(await getJson(actorOf(alice)), loaders)
const [rsa] = await context.getActorKeyPairs('bob')
if (!rsa) throw new Error('Fedify has no keys.')
const inbox = `${alice.url}/inbox`
const newId = (): URL => new URL(`/objects/${randomUUID()}`, actor)
const send = (activity: Activity): Promise<void> => context.sendActivity({ identifier: 'bob' }, person, activity)
const arrival = (type: typeof Accept | typeof Follow | typeof Create): Promise<Activity> =>
  eventually(() => received.find((activity) => activity instanceof type) ?? expect.unreachable(`No ${type.name} arrived.`))
const create = (content: string, replyTarget: URL | null = null): Create =>
  new Create({
    id: newId(),
    actor,
    object: new Note({ id: newId(), attribution: actor, to: PUBLIC_COLLECTION, cc: person.id, content, replyTarget }),
  })

it('shows the posts in a Fedify server’s outbox before a follow', async () => {
  fedify.outbox.push(create('<p>Before any follow</p>'))
  expect(await alice.call('feed.fetch-recent', { person: actor.href })).toEqual({ answered: true })
  expect((await alice.call('feed.list', { person: actor.href })).items).toMatchObject([{ text: 'Before any follow' }])
})

it('exchanges follows, posts and replies with a Fedify (ActivityPub) server', async () => {
  const follow = new Follow({ id: newId(), actor, object: person.id })
  await send(follow)
  expect((await arrival(Accept)).objectId).toEqual(follow.id)
  await alice.call('people.follow', { who: `bob@${actor.host}` })
  await send(new Accept({ id: newId(), actor, object: await arrival(Follow) }))
  expect(await relation(alice, 'following')).toEqual([actor.href])

  const { id } = await alice.call('shares.create', { comment: 'Why **tides** lag', policy: { public: true } })
  const note = await (await arrival(Create)).getObject(loaders)
  expect(note?.content).toContain('<strong>tides</strong>')
  await send(create('<p>Friction</p>', note?.id))
  expect((await alice.call('feed.thread', { id })).replies).toMatchObject([{ text: 'Friction' }])
  await send(create('<p>Hello from Fedify</p>'))
  expect((await itemWith(alice, 'Hello from Fedify')).author.id).toBe(actor.href)
})

it.each(['rfc9421', 'draft-cavage-http-signatures-12'] as const)(
  'accepts an activity that Fedify signed only with an HTTP signature in the format %s',
  async (spec) => {
    const body = JSON.stringify(await create(spec).toJsonLd(loaders))
    const request = new Request(inbox, { method: 'POST', body, headers: { 'content-type': ACTIVITY_JSON } })
    const headers = Object.fromEntries((await signRequest(request, rsa.privateKey, rsa.keyId, { spec })).headers)
    expect(await post(inbox, body.replace(spec, 'forged'), headers)).toMatchObject({ status: 401 })
    expect(await post(`${actorOf(alice)}/inbox`, body, headers)).toMatchObject({ status: 401 })
    expect(await post(inbox, body, headers)).toEqual({ status: 202 })
    expect(await textsOf(alice)).toContain(spec)
  },
)

it('Fedify verifies a signed VIVIM activity, and fails to verify it after a VIVIM-specific property is changed', async () => {
  const { id } = await alice.call('shares.create', { comment: 'Proved ✓', policy: { public: true } })
  const activity = await getJson(`${actorOf(alice)}/posts/${id}/activity`)
  expect(await verifyObject(Create, activity, loaders)).toBeInstanceOf(Create)
  activity.object.aiChatUnit.permissions.save = !activity.object.aiChatUnit.permissions.save
  expect(await verifyObject(Create, activity, loaders)).toBeNull()
})

it('accepts a forwarded activity with a valid embedded Fedify signature, but answers 401 if a property was changed', async () => {
  const forwarder = await startFediverse()
  onTestFinished(forwarder.close)
  const inboxId = new URL('/inbox', forwarder.origin)
  forwarder.documents.set(inboxId.href, (response: ServerResponse) => response.writeHead(202).end())
  await context.sendActivity({ identifier: 'bob' }, { id: inboxId, inboxId }, create('Forwarded'))
  // Fedify adds a Linked Data signature after the proof. It must neither break the proof nor replace it.
  const activity: Json = JSON.parse(forwarder.requests[0]?.body ?? '')
  expect(activity.signature.type).toBe('RsaSignature2017')
  for (const change of [
    { object: { ...activity.object, content: 'Forged' } },
    { object: { ...activity.object, aiChatUnit: {} } },
    { '@context': [...activity['@context'], { content: 'as:summary' }] },
    { id: newId() },
    { proof: undefined },
  ])
    expect(await post(inbox, JSON.stringify({ ...activity, ...change }))).toMatchObject({ status: 401 })
  expect(await textsOf(alice)).not.toContain('Forwarded')
  expect(await post(inbox, JSON.stringify(activity))).toEqual({ status: 202 })
  expect(await textsOf(alice)).toContain('Forwarded')
})

it('serves a NodeInfo document that Fedify’s strict parser accepts', async () => {
  const { links } = await getJson(`${alice.url}/.well-known/nodeinfo`)
  expect(parseNodeInfo(await getJson(links.at(-1).href))).toMatchObject({
    software: { name: 'vivim' },
    usage: { users: { total: 1 } },
  })
})
