/** Discovery, domain rules, rate limits and diagnosis, on a node that is set up as on the internet. */
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import type { Contact } from '../../../node-core/network/delivery/index.ts'
import { toText } from '../../../node-core/network/delivery/wire/encoding.ts'
import { type StubHost, stubHost } from '../../kit/network/stub-host.ts'
import { longPoll } from '../../kit/nodes/paired-nodes.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { echo, type MessagingNode, text, withMessaging } from '../../kit/social/messaging.ts'
import { stranger } from '../../kit/social/strangers.ts'

let node: MessagingNode
let web: StubHost
beforeAll(async () => {
  web = await stubHost()
  const settings = {
    allowLoopbackPeers: false,
    directories: ['https://other.example'],
    rateLimit: 3,
    trustedProxies: ['127.0.0.1'],
  }
  node = await socialNode({ handle: 'alice', outbound: web.outbound, settings }).then(withMessaging)
})
beforeEach(() => {
  web.responses.clear()
  web.requests.length = 0
  web.dialed.length = 0
  node.delivery.setPublicUrl('https://self.example')
})
afterAll(async () => {
  await node.close()
  web.close()
})

const serveLink = (href: string) =>
  web.responses.set('good.example/.well-known/webfinger', {
    json: { links: [7, { rel: 'self', type: 'application/activity+json', href }] },
  })
const serveCard = (host: string, account: string, { bytes }: Contact) =>
  web.responses.set(`${host}/.well-known/vivim/contacts/${account}`, { json: { card: toText(bytes) } })
const codeOf = (work: Promise<unknown>) =>
  work.then(
    () => 'ok',
    ({ code }) => code,
  )

it('sends no message, and answers 404 at /.well-known/vivim, when the node has no public URL and networking is off', async () => {
  node.delivery.setPublicUrl(undefined)
  const { account } = await node.delivery.learn(node.did, stranger({ urls: ['https://good.example'] }).card.bytes)
  const id = await node.send('waits', account)
  await expect.poll(async () => (await node.status()).items, longPoll).toMatchObject([{ state: 'pending', error: 'network-off' }])
  for (const who of ['bob@good.example', 'good.example', stranger().card.account])
    expect(await codeOf(node.resolve(who))).toBe('network-off')
  for (const path of ['', `/contacts/${node.did}`])
    expect((await fetch(`${node.url}/.well-known/vivim${path}`, { headers: { 'x-forwarded-for': '192.0.2.98' } })).status).toBe(
      404,
    )
  expect((await fetch(`${node.url}/inbox`, { method: 'POST', headers: { 'x-forwarded-for': '192.0.2.99' } })).status).toBe(421)
  expect(web.dialed).toEqual([])
  await node.context.records(node.did).update((batch) => node.delivery.cancel(batch, id))
})

it('resolves user@host to a DID only if the contact card that the host serves is for that DID and lists that host', async () => {
  const [{ card }, { card: elsewhere }] = [
    stranger({ urls: ['https://good.example'] }),
    stranger({ urls: ['https://other.example'] }),
  ]
  serveLink(`https://good.example/actor/${elsewhere.account}`)
  for (const served of [card, elsewhere]) {
    serveCard('good.example', elsewhere.account, served)
    expect(await codeOf(node.resolve('bob@good.example'))).toBe('not-found')
    expect(await node.delivery.contact(node.did, served.account)).toBeUndefined()
  }
  serveLink(`https://good.example/actor/${card.account}`)
  serveCard('good.example', card.account, card)
  for (const who of ['@bob@GOOD.example', 'https://good.example/@bob'])
    expect(await node.resolve(who)).toEqual({ id: card.account, handle: 'bob@good.example' })
  serveLink('https://good.example/users/bob')
  expect((await node.resolve('bob@good.example')).id).toBe('https://good.example/users/bob')
})

it('fails to resolve a handle when its WebFinger link points to a private address or is not an HTTPS URL', async () => {
  for (const [href, code] of [
    ['https://private.example/a', 'forbidden'],
    ['data:application/json,{}', 'bad-request'],
    [node.url, 'bad-request'],
  ] as const) {
    serveLink(href)
    expect(await codeOf(node.resolve('bob@good.example'))).toBe(code)
  }
  // The node may still be asking its directory about the first test's unreachable contact.
  expect(web.dialed.filter((host) => !['good.example', 'other.example'].includes(host))).toEqual([])
  for (const who of ['', 'bob', 'a@b@good.example', 'did:key:z6', (await node.invite()).slice(0, -20)])
    expect(await codeOf(node.resolve(who)), who).toBe('bad-request')
})

it('resolves a bare DID only once a configured directory server has that account’s contact card', async () => {
  const { card } = stranger()
  expect(await codeOf(node.resolve(card.account))).toBe('not-found')
  serveCard('other.example', card.account, card)
  expect(await node.resolve(card.account)).toEqual({ id: card.account })
})

it('sends no message to a server that fails to prove in the handshake that it holds the recipient node’s key', async () => {
  const { account, instance } = await node.delivery.learn(node.did, stranger({ urls: ['https://good.example'] }).card.bytes)
  web.responses.set('good.example/.well-known/vivim', { json: { instance, nonce: 'n' } })
  web.responses.set('good.example/.well-known/vivim/handshake', { json: { signature: 'A'.repeat(86) } })
  expect(await codeOf(node.delivery.request(node.did, account, echo, 'private'))).toBe('peer-unreachable')
  expect(web.requests).toContain('good.example/.well-known/vivim/handshake')
  expect(web.requests).not.toContain('good.example/inbox')
})

it('blocks the domains of an imported Mastodon block list, including their subdomains and redirects to those domains', async () => {
  const csv = [
    '\ufeff#domain,#severity,#reject_media,#reject_reports,#public_comment,#obfuscate',
    'Spam.example,suspend,true,true,"spam, ""lots""",false',
    'quiet.example,silence,false,false,,false',
    'hi**en.example,suspend,false,false,,true',
  ].join('\r\n')
  expect(await node.call('domains.import', { csv })).toEqual({ imported: 1, skipped: 2 })
  expect(await node.call('domains.import', { csv: 'bücher.example\n' })).toEqual({ imported: 1, skipped: 0 })
  for (const saved of [
    'Blocked domains\n\n#domain,#severity\nzz.example,suspend\nloud.example,silence',
    '\ufeffsep=;\r\n#domain;#severity\r\nzz.example;Suspend\r\nloud.example;silence\r\n;\r\n',
    '"#domain"\t"#severity"\nzz.example\tsuspend\nloud.example\tsilence',
    'zz.example;suspend\nloud.example;silence',
  ])
    expect(await node.call('domains.import', { csv: saved }), saved).toEqual({ imported: 1, skipped: 1 })
  await node.call('domains.remove', { domain: 'zz.example' })
  expect(await codeOf(node.call('domains.import', { csv: 'name,age\nAda,36' }))).toBe('bad-request')
  expect(await codeOf(node.call('domains.import', { csv: 'new.example\n"open' }))).toBe('bad-request')
  const { items, next } = await node.call('domains.list', { limit: 1 })
  expect(items).toEqual([{ domain: 'spam.example', rule: 'block', comment: 'spam, "lots"' }])
  expect((await node.call('domains.list', { cursor: next ?? undefined })).items).toMatchObject([
    { domain: 'xn--bcher-kva.example' },
  ])
  expect(['a.SPAM.example:8443', 'spam.example.', 'notspam.example'].map(node.delivery.allowsHost)).toEqual([false, false, true])
  web.responses.set('good.example/.well-known/webfinger', { status: 302, headers: { location: 'https://spam.example/' } })
  expect(await codeOf(node.resolve('bob@good.example'))).toBe('domain-blocked')
})

it('rate-limits proxied requests per client address and incoming messages per sending host, but not local requests', async () => {
  await using unproxied = await socialNode({ handle: 'bo', settings: { rateLimit: 3 } })
  const get = (from?: string) =>
    fetch(`${node.url}/.well-known/vivim/contacts/${node.did}`, { headers: from ? { 'x-forwarded-for': from } : {} })
  const accept = (from: string) => codeOf(node.delivery.accept(text, { account: node.did, from, id: 'id', time: 1, body: '' }))
  for (const n of [1, 2, 3, 4]) {
    const response = await get(`192.0.2.${n}, 2001:db8::${n}`)
    expect([response.status, Number(response.headers.get('retry-after')) > 1]).toEqual(n > 3 ? [429, true] : [200, false])
    // Without a header, a request from the proxy's address may still be the proxy's.
    if (n > 3) expect((await Promise.all([get(), get(), get(), get()])).map(({ status }) => status)).toContain(429)
    expect((await fetch(`${unproxied.url}/.well-known/vivim/contacts/${unproxied.did}`)).status).toBe(200)
    const signIn = await fetch(`${node.url}/api/v1/auth/link`, { method: 'POST', headers: { 'x-forwarded-for': '2001:db8::1' } })
    expect(signIn.status).toBe(n > 3 ? 429 : 400)
    expect(await accept(`https://good.example/users/${n}`)).toBe(n > 3 ? 'too-many-requests' : 'ok')
  }
  expect([(await get('192.0.2.1')).status, await accept('https://other.example/users/1')]).toEqual([200, 'ok'])
})

it('names each failed check, such as certificate or clock, with a remedy when diagnosing delivery to a host', async () => {
  const faults = async (host: string) =>
    (await node.call('delivery.diagnose', { host })).checks.filter(({ remedy }) => remedy).map(({ name }) => name)
  await node.call('domains.set', { domain: 'blocked.example', rule: 'block' })
  expect(await faults('blocked.example')).toEqual(['domain'])
  expect(await faults('unknown.example')).toEqual(['connection'])
  expect(await faults('wrong-name.example')).toEqual(['certificate'])
  serveLink('https://good.example/bob')
  web.responses.set('good.example/inbox', { status: 401 })
  expect(await faults('bob@good.example')).toEqual([])
  web.responses.set('good.example/.well-known/vivim', {
    status: 404,
    headers: { date: new Date(Date.now() - 600_000).toUTCString() },
  })
  web.responses.set('good.example/.well-known/webfinger', { json: '<html>' }).set('good.example/inbox', { status: 502 })
  expect(await faults('good.example')).toEqual(['clock', 'webfinger', 'inbox'])
})
