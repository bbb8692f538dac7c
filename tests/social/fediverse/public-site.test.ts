/** The pages and documents that need no sign-in. */
import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { DomUtils, parseDocument, parseFeed } from 'htmlparser2'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { blobIdOf } from '../../../node-core/crypto/blob-id.ts'
import { zipOf } from '../../kit/exports/zip.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { eventually, follow, itemWith } from '../../kit/social/federated.ts'
import { ACTIVITY_JSON, actorOf, getJson, post, signedHeaders, startFediverse } from '../../kit/social/fediverse.ts'

const alice = await socialNode({ handle: 'alice' })
const carol = await socialNode({ handle: 'carol' })
const server = await startFediverse()
const bob = server.actor('bob')
const me = actorOf(alice)
const hostile = '"><script>alert(1)</script>'
const get = (path: string, headers: Record<string, string> = {}): Promise<Response> =>
  fetch(new URL(path, alice.url), { headers })
const read = async (path: string): Promise<string> => (await get(path)).text()
const publish = async (comment: string, fields = {}): Promise<string> =>
  (await alice.call('shares.create', { comment, policy: { public: true }, ...fields })).id
const meta = (html: string, property: string): string | undefined =>
  DomUtils.findOne(({ attribs }) => attribs['property'] === property, parseDocument(html))?.attribs['content']

beforeAll(() => alice.call('profile.set', { name: hostile, bio: hostile }))
afterAll(async () => {
  await Promise.all([alice.close(), carol.close()])
  server.close()
})

describe('discovery', () => {
  it('answers WebFinger queries by address, DID or URL, and 404 for an account that is not on the node', async () => {
    const finger = (resource: string): string => `${alice.url}/.well-known/webfinger?${new URLSearchParams({ resource })}`
    for (const resource of [`acct:${alice.address}`, 'acct:ALICE@127.0.0.1', alice.did, me, `${alice.url}/@alice`])
      expect((await getJson(finger(resource))).links).toContainEqual({ rel: 'self', type: ACTIVITY_JSON, href: me })
    for (const resource of ['acct:alice@other.example', `acct:nobody@${alice.host}`, carol.did])
      expect((await get(finger(resource))).status).toBe(404)
    expect((await get(finger(''))).status).toBe(400)
  })

  it('serves the same DID, actor and outbox documents with and without the path prefix /api/v1/federation', async () => {
    for (const path of ['/.well-known/did', `/actor/${alice.did}`, '/outbox'])
      expect(await getJson(`${alice.url}/api/v1/federation${path}`)).toEqual({
        ...(await getJson(alice.url + path)),
        id: expect.any(String),
      })
  })

  it('answers 404 for the ActivityPub actor of an account that has no profile', async () => {
    await using node = await socialNode()
    expect((await fetch(actorOf(node))).status).toBe(404)
  })
})

describe('posts', () => {
  it('renders a public post’s web page with link preview tags, and escapes HTML in the post’s text', async () => {
    const id = await publish(`**Bold** #tides ${hostile} [x](javascript:alert(1)) ![x](https://a.example/x.png)`, {
      title: hostile,
    })
    for (const path of [`/acu/${id}`, '/@alice', '/public', '/hashtag/Tides']) {
      const html = await read(path)
      expect(html).toContain('<strong>Bold</strong>')
      expect(html).not.toMatch(/<script|<img|javascript:/)
    }
    expect(meta(await read(`/acu/${id}`), 'og:title')).toBe(hostile)
    expect((await getJson(`${alice.url}/@alice/${id}`)).id).toBe(`${me}/posts/${id}`)
    expect(parseFeed(await read(`${me}/feed.atom`))).toMatchObject({
      type: 'atom',
      items: [{ id: `${me}/posts/${id}`, title: hostile }],
    })
  })

  it('leaves a post’s text out of link previews and the Atom feed when the post has a content warning', async () => {
    const html = await read(`/acu/${await publish('The butler', { title: 'The butler', warning: 'Spoiler' })}`)
    expect(html.split('<details').map((part) => part.includes('butler'))).toEqual([false, true])
    expect(await read(`${me}/feed.atom`)).not.toContain('butler')
  })

  it('still answers 304 for a post’s page after a private reply, and serves the updated page after a public reply', async () => {
    const id = await publish('Cached')
    const { headers } = await get(`/@alice/${id}`)
    expect(headers.get('cache-control')).toBe('public, max-age=60, must-revalidate')
    const again = () => get(`/@alice/${id}`, { 'if-none-match': `W/${headers.get('etag')}` })
    const inReplyTo = `${me}/posts/${id}`
    expect(await bob.send(alice, bob.activity('Create', bob.note('Whispered', { inReplyTo, to: me })))).toBe(202)
    expect((await again()).status).toBe(304)
    await bob.send(alice, bob.activity('Create', bob.note('Spoken', { inReplyTo })))
    expect(await (await again()).text()).toContain('Spoken')
  })

  it('sets a Cache-Control max-age that ends before the post does when a public post has an expiry time', async () => {
    const id = await publish('Brief', { policy: { public: true, expires: Date.now() + 50_000 } })
    for (const path of [`/@alice/${id}`, '/@alice', `${me}/posts/${id}`])
      expect((await get(path)).headers.get('cache-control')).toMatch(/max-age=[1-4]?\d,/)
    await alice.call('shares.revoke', { share: id })
  })

  it('links a public post to a signed policy with its permissions', async () => {
    const id = await publish('Open', { policy: { public: true, permissions: { save: false } } })
    const { aiChatUnit } = JSON.parse(await read(`${me}/posts/${id}`))
    const text = await read(aiChatUnit.sharingPolicy)
    const allowed = Object.keys(aiChatUnit.permissions).filter((action) => aiChatUnit.permissions[action])
    expect(JSON.parse(text)).toMatchObject({ id: aiChatUnit.sharingPolicy, proof: { type: 'DataIntegrityProof' } })
    expect(JSON.parse(text)['vivim:allows'].sort()).toEqual(allowed.sort())
    expect(allowed).not.toContain('save')
  })

  it('publishes no link share, direct share, draft or revoked share on the public site', async () => {
    const revoked = await publish('Hidden')
    const lists = ['/@alice', '/public', '/outbox', '/feed', `${me}/outbox?page=first`, `${me}/feed.atom`]
    for (const path of [...lists, `/acu/${revoked}`]) expect(await read(path)).toContain('Hidden')
    await alice.call('shares.revoke', { share: revoked })
    const others = [{ policy: { link: true } }, { policy: { people: [carol.address] } }, { draft: true }]
    for (const id of [revoked, ...(await Promise.all(others.map((fields) => publish('Hidden', fields))))])
      for (const path of [`/acu/${id}`, `/@alice/${id}`, `${me}/posts/${id}`, `${me}/posts/${id}/policy`])
        expect((await get(path)).status).toBe(404)
    for (const path of lists) expect(await read(path)).not.toContain('Hidden')
    expect((await get('/inbox')).status).toBe(401)
    expect((await get('/feed', { accept: 'text/html' })).headers.get('content-type')).not.toContain(ACTIVITY_JSON)
  })

  it('publishes a long conversation as an excerpt under 64 KiB over ActivityPub, and in full on its web page', async () => {
    const picture = await readFile('resources/package/icons/32x32.png')
    const blob = blobIdOf(hash('sha256', picture, 'buffer'))
    const image = { type: 'attachment', kind: 'image', name: 'chart.png', mime: 'image/png', pointer: 'chart', blob }
    const text = `\`\`\`js\na < b\n\`\`\`\n\n${`${'潮汐 "tide" '.repeat(50)}\n\n`.repeat(120)}The end`
    const messages = [
      { id: 'q', parent: null, role: 'user', parts: [image, { type: 'text', text: 'Explain' }] },
      { id: 'a', parent: 'q', role: 'assistant', parts: [{ type: 'text', text }] },
    ]
    const counts = { conversations: 1, documents: 0, messages: 2, notes: 0, blobs: 1 }
    const archive = await zipOf({
      'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
      'conversations/long.json': { source: 'chatgpt', key: 'long', messages },
      [`blobs/${blob}.png`]: picture,
    })
    await alice.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([archive]))
    const items = [
      await eventually(async () => (await alice.call('conversations.list', {})).items[0]?.id ?? expect.unreachable()),
    ]
    const { files } = await alice.call('shares.preview', { items })
    const id = await publish('Long', {
      items,
      cardUnit: files[0].unit,
      alt: files.map(({ unit }) => ({ unit, text: 'A chart' })),
    })

    const activity = await read(`${me}/posts/${id}/activity`)
    expect(Buffer.byteLength(activity)).toBeLessThan(64 * 1024)
    const { content, attachment } = JSON.parse(activity).object
    expect(content).not.toContain('ChatGPT:')
    const withPassage = await publish('Long', { items })
    const { object } = await getJson(`${me}/posts/${withPassage}/activity`)
    await alice.call('shares.revoke', { share: withPassage })
    expect(object.content).toMatch(/Read the whole conversation.*Explain.*<pre><code class="language-js">a &lt; b/s)
    expect(attachment).toMatchObject([{ type: 'Image', name: 'A chart' }])
    const html = await read(`/acu/${id}`)
    expect(html).toContain('The end')
    expect(meta(html, 'og:image')).toBe(attachment[0].url)
    await alice.client().upload('profile.set-avatar', {}, Readable.from([picture]))
    for (const url of [attachment[0].url, (await getJson(me)).icon.url]) expect(await read(url)).toMatch(/^.PNG/)
    await alice.call('shares.revoke', { share: id })
    expect((await get(attachment[0].url)).status).toBe(404)
  })

  it('splits the ActivityPub outbox into pages that together list every post when there are over 20 posts', async () => {
    await Promise.all(Array.from({ length: 21 }, (_, n) => publish(`Post ${n}`)))
    const { first, totalItems } = await getJson(`${me}/outbox`)
    const page = await getJson(first)
    const items = [...page.orderedItems, ...(await getJson(page.next)).orderedItems]
    expect(new Set(items.map(({ id }) => id)).size).toBe(totalItems)
    expect((await get(`${me}/outbox?page=%00`)).status).toBe(400)
  })

  it('attributes a VIVIM post to its author’s DID when it arrives as a Fediverse account’s boost', async () => {
    const id = await publish('Boosted across')
    await using reader = await socialNode({ handle: 'reader' })
    await follow(reader, server, bob)
    expect(await bob.send(reader, bob.activity('Announce', `${me}/posts/${id}`, { to: 'as:Public' }))).toBe(202)
    expect(await itemWith(reader, 'Boosted across')).toMatchObject({ id, author: { id: alice.did } })
  })
})

describe('circles', () => {
  const as = (node: SocialNode, url: string, body?: string, keyId = node.did) =>
    signedHeaders(url, body, { keyId, key: node.context.accountOf(node.did).deviceKey, algorithm: 'hs2019' })

  it('shows non-members a 404 for a secret circle, only the name of a private circle, and a visible circle’s members', async () => {
    const view = async (visibility: 'secret' | 'private' | 'visible') =>
      getJson(`${alice.url}/circle/${(await alice.call('circles.create', { name: visibility, visibility })).id}`)
    expect(await view('secret')).toMatchObject({ status: 404 })
    expect({ items: null, ...(await view('private')) }).toMatchObject({ name: 'private', items: null })
    expect(await view('visible')).toMatchObject({ items: [alice.did] })
  })

  it('lets a member read a secret circle, and lets only an admin invite people to it', async () => {
    await using dave = await socialNode({ handle: 'dave' })
    await carol.call('people.follow', { who: alice.address })
    const { id: circle } = await alice.call('circles.create', { name: 'Team' })
    await alice.call('circles.invite', { circle, who: carol.address })
    await settled(alice, carol)
    await carol.call('circles.accept', { circle })
    await settled(alice, carol)
    const url = `${alice.url}/circle/${circle}`
    expect(await (await get(url, as(carol, url))).json()).toMatchObject({ totalItems: 2 })
    expect((await get(url, as(dave, url, undefined, carol.did))).status).toBe(404)

    const body = JSON.stringify({ id: `${actorOf(carol)}/activities/add`, type: 'Add', object: dave.address })
    const add = async (signer: SocialNode) =>
      (await post(`${url}/members`, body, as(signer, `${url}/members`, body, carol.did))).status
    expect(await add(carol)).toBe(403)
    await alice.call('circles.set-role', { circle, who: carol.did, role: 'admin' })
    expect([await add(dave), await add(carol), await add(carol)]).toEqual([401, 202, 409])
    expect(JSON.stringify(await alice.call('circles.get', { circle }))).toContain(dave.did)
    await alice.call('circles.remove', { circle, who: carol.did })
    expect(await add(carol)).toBe(404)
  })
})
