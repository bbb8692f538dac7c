/** A desktop without a public profile looks up people on a server that refuses unsigned requests, as large Mastodon servers do. */
import { afterAll, beforeEach, expect, it } from 'vitest'
import { stubHost } from '../../kit/network/stub-host.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

const web = await stubHost()
// With loopback peers allowed, the node would take its own port for a public address, and sign.
const node = await socialNode({ handle: 'alice', outbound: web.outbound, settings: { allowLoopbackPeers: false } })
node.delivery.setPublicUrl('https://self.example', { withProfile: false })
beforeEach(() => web.responses.clear())
afterAll(async () => {
  await node.close()
  web.close()
})

const serve = (path: string, response: { status?: number; json?: unknown }) => web.responses.set(`good.example${path}`, response)

function person(name: string, path = `/users/${name}`) {
  const uri = `https://good.example${path}`
  const url = `https://good.example/@${name}`
  const account = { id: '77', uri, url, username: name, display_name: 'Bob Baker', note: '<p>Bakes &amp; walks</p>' }
  const links = [{ rel: 'self', type: 'application/activity+json', href: uri }]
  serve('/.well-known/webfinger', { json: { subject: `acct:${name}@good.example`, links } })
  for (const refused of [path, `${path}/outbox`, `/@${name}`]) serve(refused, { status: 401 })
  serve(path.startsWith('/ap/') ? '/api/v1/accounts/77' : '/api/v1/accounts/lookup', { json: account })
  const status = (id: number, content: string, more = {}) => ({
    id: String(id),
    uri: `${uri}/statuses/${id}`,
    account,
    content,
    created_at: new Date(Date.now() - 60_000).toISOString(),
    in_reply_to_id: null,
    reblog: null,
    visibility: 'public',
    spoiler_text: '',
    sensitive: false,
    media_attachments: [],
    ...more,
  })
  return { uri, url, path, account, status, address: `${name}@good.example` }
}

async function recentPosts(id: string) {
  await node.call('feed.fetch-recent', { person: id })
  return (await node.call('feed.list', { person: id })).items
}

it.for([
  ['a name', 'bob', '/users/bob'],
  ['a number', 'bea', '/ap/users/77'],
] as const)('finds a person whose id has %s', async ([, name, path]) => {
  const { address, uri } = person(name, path)
  expect(await node.call('people.lookup', { who: address })).toMatchObject({ id: uri, name: 'Bob Baker', bio: 'Bakes & walks' })
})

it('finds a person by the address of their page', async () => {
  const { url, uri } = person('cy')
  expect(await node.call('people.lookup', { who: url })).toMatchObject({ id: uri })
})

it('counts the posts that it cannot read', async () => {
  const { address, uri, status } = person('dee')
  const json = [status(1, 'Read'), status(2, 'A boost', { reblog: {} }), status(3, 'Undated', { created_at: 'today' })]
  serve('/api/v1/accounts/77/statuses', { json })
  await node.call('people.lookup', { who: address })
  expect(await node.call('feed.fetch-recent', { person: uri })).toEqual({ answered: true, skipped: 1 })
})

it('shows only the person’s own public posts', async () => {
  const { address, uri, status } = person('di')
  const json = [
    status(1, '<p>Rye needs time.</p>'),
    status(2, 'a reply', { in_reply_to_id: '1' }),
    status(3, 'for followers', { visibility: 'private' }),
    status(4, 'a boost', { reblog: {} }),
    status(5, 'of another server', { uri: 'https://other.example/users/di/statuses/5' }),
    { id: '6' },
  ]
  serve('/api/v1/accounts/77/statuses', { json })
  await node.call('people.lookup', { who: address })
  expect((await recentPosts(uri)).map(({ text }) => text)).toEqual(['Rye needs time.'])
})

it('does not believe a profile that names an actor of another server', async () => {
  const { address, account } = person('ed')
  serve('/api/v1/accounts/lookup', { json: { ...account, uri: 'https://other.example/users/ed' } })
  await expect(node.call('people.lookup', { who: address })).rejects.toMatchObject({ code: 'not-found' })
  expect(web.requests).toContain('other.example/users/ed')
})

it.for([
  ['fay', { status: 401 }],
  ['gil', { status: 404 }],
  ['hal', { json: 'no account' }],
] as const)('says that a public profile is needed if the API does not give %s either', async ([name, response]) => {
  const { address } = person(name)
  serve('/api/v1/accounts/lookup', response)
  await expect(node.call('people.lookup', { who: address })).rejects.toMatchObject({ code: 'signature-needed' })
})

it('never falls back to the API once it signs, because the server has then refused this node', async () => {
  const { address } = person('ivy')
  node.delivery.setPublicUrl('https://self.example')
  web.requests.length = 0
  await expect(node.call('people.lookup', { who: address })).rejects.toMatchObject({ code: 'peer-failed' })
  expect(web.requests.filter((target) => target.includes('/api/'))).toEqual([])
})
