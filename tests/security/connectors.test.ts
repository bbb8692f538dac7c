/** Sign-in to `/mcp` by OAuth: the providers' apps as mocks, and everything that must be refused. */
import { UnauthorizedError } from '@modelcontextprotocol/client'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { ATTEMPTS_PER_MINUTE } from '../../node-core/assistants/connectors/authorization-server.ts'
import { oauthPaths } from '../../node-core/assistants/connectors/paths.ts'
import { DAY, HOUR, MINUTE } from '../../node-core/contract/durations.ts'
import { fakeClock } from '../kit/clock.ts'
import { type ConnectorNode, connectorNode, ORIGIN, RESOURCE } from '../kit/nodes/connector-node.ts'
import { httpCaller, redeem, signUp } from '../kit/nodes/hosting.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { clientDocuments } from '../kit/services/client-documents.ts'
import { mockApp } from '../kit/services/mock-app.ts'
import { plainDevice } from '../kit/sync/plain-device.ts'

const clock = fakeClock(Date.now())
let world: ConnectorNode
let call: ConnectorNode['node']['call']
beforeAll(async () => {
  world = await connectorNode({ handle: 'ada', clock, settings: { names: ['other.example'] } })
  call = world.node.call
  await call('library.capture', { text: 'The heron build needs a newer linker', withSessions: true })
  await call('library.capture', { text: 'A heron in my diary' })
})
afterEach(() => call('connectors.turn-off', {}))
afterAll(() => world[Symbol.asyncDispose]())

const refused = (error = 'invalid_grant') => ({ error })
const statusWith = async (token: string) => (await world.callTool(token)).status
const connections = async () => (await call('connectors.status', {})).connections
const register = (body: object, headers = {}) =>
  world.viaProxy('/oauth/register', {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
  })
async function requestWith(changes: object) {
  await call('connectors.open', {})
  return await world.pageAt(world.authorizeUrl(changes))()
}

describe('an app on the SDK’s OAuth client', () => {
  const registered = { client_name: 'Editor', redirect_uris: ['http://127.0.0.1:5555/back'] }
  it.each([
    ['Claude (claude.ai)', clientDocuments.Claude],
    ['ChatGPT (chatgpt.com)', clientDocuments.ChatGPT],
    ['Editor (127.0.0.1)', registered],
  ])('signs in as %s, recalls, refreshes, saves and drafts, and is refused after revocation', async (name, document) => {
    const { client, tool, tokens, signIn } = mockApp(document, RESOURCE, world.viaProxy)
    const family = await call('circles.create', { name: `Family of ${name}` })
    await call('connectors.open', {})
    const back = await signIn((url) => world.approve(url, { save: true, reads: 'all' }))
    expect([back.origin + back.pathname, back.searchParams.get('iss')]).toEqual([document.redirect_uris[0], ORIGIN])

    const { tools } = await client.listTools()
    expect(tools.filter(({ title }) => !title)).toEqual([])
    const writing = tools.filter(({ annotations }) => !annotations.readOnlyHint)
    expect(writing.map((one) => one.name)).toEqual(['save_snippet', 'draft_share'])
    expect((await tool('search', { query: 'heron' })).items).toContainEqual(
      expect.objectContaining({ text: expect.stringContaining('linker') }),
    )

    const before = tokens()
    clock.advance(16 * MINUTE)
    const messages = [
      { role: 'user', text: 'How long does rye rise?' },
      { role: 'assistant', text: 'About twelve hours.' },
    ]
    const { conversation } = await tool('save_snippet', { messages })
    expect(tokens().refresh_token).not.toBe(before.refresh_token)
    expect(await call('conversations.get', { conversation })).toMatchObject({
      title: messages[0].text,
      extra: { retoldBy: name },
    })
    const marked = [{ text: expect.stringContaining('Retold by the assistant') }, ...messages]
    expect(await tool('read_conversation', { conversation })).toMatchObject({ retoldByAssistant: true, items: marked })

    const { draft } = await tool('draft_share', { items: [conversation], circle: family.name.toUpperCase() })
    expect(await call('shares.get', { share: draft })).toMatchObject({
      state: 'draft',
      policy: { circles: [family.id] },
      content: { units: marked },
    })
    expect((await call('assistant.activity', {})).items).toContainEqual(expect.objectContaining({ client: name, subject: draft }))

    const [grant] = (await call('tokens.list', {})).items
    expect(grant).toMatchObject({ name, scopes: ['read', 'write'], reads: 'all', connector: { resource: RESOURCE } })
    expect(Object.keys(grant)).not.toContain('grant')
    await call('tokens.revoke', { token: grant.id })
    await expect(tool('search', { query: 'heron' })).rejects.toThrow(UnauthorizedError)
  })
})

describe('the OAuth routes', () => {
  const statuses = (origin = ORIGIN) =>
    Promise.all(Object.values(oauthPaths).map(async ({ method, url }) => (await world.viaProxy(origin + url, { method })).status))
  const challenge = async () => (await world.viaProxy('/mcp', { method: 'POST' })).headers.get('www-authenticate')

  it('exist only while the owner has turned them on', async () => {
    expect([new Set(await statuses()), await challenge()]).toEqual([new Set([404]), 'Bearer'])
    const { access_token } = await world.signIn()
    await world.node.stop()
    await world.node.start()
    expect(await statuses()).not.toContain(404)
    expect(await challenge()).toBe(`Bearer resource_metadata="${ORIGIN}/.well-known/oauth-protected-resource/mcp", scope="mcp"`)
    expect(new Set(await statuses('https://other.example'))).toEqual(new Set([404]))
    expect(await statusWith(access_token)).toBe(200)
    await call('connectors.turn-off', {})
    expect([new Set(await statuses()), await statusWith(access_token)]).toEqual([new Set([404]), 401])
  })

  it('cannot be turned on by a hosted user, a token or a limited session', async () => {
    const user = await signUp(world.node.url, (await call('hosting.create-invite', {})).code)
    const { id, token } = await call('tokens.create', { name: 'script', scopes: ['write', 'share'] })
    const limited = await redeem(world.node.url, (await call('links.create', { capabilities: ['read', 'share'] })).link)
    for (const caller of [user, world.node.client(user.did), httpCaller(world.node.url, token), limited])
      await expect(caller.call('connectors.open', {})).rejects.toMatchObject({ code: 'forbidden' })
    await call('tokens.revoke', { token: id })
  })
})

describe('a request to sign in', () => {
  it('waits only for ten minutes after the owner asked for one', async () => {
    const { number } = await requestWith({})
    clock.advance(10 * MINUTE)
    world.fetched.length = 0
    expect(await world.pageAt(world.authorizeUrl({ client_id: 'https://app.example/late' }))()).toEqual({ state: 'closed' })
    expect(world.fetched).toEqual([])
    await expect(call('connectors.answer', { number, approve: true })).rejects.toMatchObject({ code: 'not-found' })
  })

  it('of a stranger’s Claude gets nothing when the owner approves their own number', async () => {
    await call('connectors.open', {})
    // Even the same URL, which the stranger may have sent to the owner.
    const [stranger, owner] = [world.pageAt(world.authorizeUrl()), world.pageAt(world.authorizeUrl())]
    const [theirs, { number }] = [await stranger(), await owner()]
    expect(theirs.number).not.toBe(number)
    expect(await call('connectors.find', { number })).toEqual({ name: 'Claude', host: 'claude.ai', local: false })
    await call('connectors.answer', { number, approve: true })
    expect([await stranger(), (await owner()).state]).toEqual([{ state: 'closed' }, 'answered'])
  })

  it('goes back to the app without a code if the owner refuses it', async () => {
    await call('connectors.open', {})
    const page = world.pageAt(world.authorizeUrl())
    expect((await call('connectors.answer', { number: (await page()).number, approve: false })).openUntil).not.toBeNull()
    const { searchParams } = new URL((await page()).redirect)
    expect(Object.fromEntries(searchParams)).toEqual({ error: 'access_denied', state: 'mine', iss: ORIGIN })
  })

  it.each([
    { redirect_uri: 'https://app.example/api/mcp/auth_callback' },
    { redirect_uri: 'https://claude.ai/api/mcp/auth_callback/more' },
    { redirect_uri: 'https://claude.ai:8443/api/mcp/auth_callback' },
    { client_id: clientDocuments['Claude Code'].client_id, redirect_uri: 'http://localhost:80@app.example/callback' },
    { resource: 'https://other.example/mcp' },
    { resource: ORIGIN },
    { code_challenge_method: 'plain' },
    { code_challenge: undefined },
    { response_type: 'token' },
    { state: 's'.repeat(2001) },
  ])('is refused without a redirect if it has a wrong parameter (%#)', async (changes) => {
    expect(Object.keys(await requestWith(changes))).toEqual(['error', 'error_description'])
  })

  it('may use any port of a loopback redirect', async () => {
    const changes = { client_id: clientDocuments['Claude Code'].client_id, redirect_uri: 'http://localhost:51234/callback' }
    const { number } = await requestWith(changes)
    expect(await call('connectors.find', { number })).toEqual({ name: 'Claude Code', host: 'localhost', local: true })
  })

  it('shows a claimed name as one short line, with the redirect’s host', async () => {
    const redirect_uri = 'https://claudé.example/back'
    const client_name = `Claude\u202e\n(claude.ai)${' '.repeat(200)}${'x'.repeat(200)}`
    await call('connectors.open', {})
    const { client_id } = await (await register({ client_name, redirect_uris: [redirect_uri] })).json()
    const shown = { name: `Claude (claude.ai) ${'x'.repeat(41)}`, host: 'xn--claud-fsa.example' }
    expect(await requestWith({ client_id, redirect_uri })).toMatchObject(shown)
    const page = await world.viaProxy(world.authorizeUrl({ client_id, state: '<b>marker' }))
    expect(await page.text()).not.toMatch(/marker|<input|innerHTML/)
  })

  it('cannot register a redirect that runs script or travels unencrypted', async () => {
    await call('connectors.open', {})
    for (const uri of ['javascript:alert(1)', 'data:text/html,x', 'http://app.example/back', 'https://app.example/#x', 'back'])
      expect(await (await register({ redirect_uris: [uri] })).json(), uri).toMatchObject(refused('invalid_redirect_uri'))
    expect((await register({ redirect_uris: ['https://app.example/'], logo_uri: 'x'.repeat(20_000) })).status).toBe(413)
  })

  it('is limited for each address, and a flood neither grows the log nor ends the owner’s ten minutes', async () => {
    const { openUntil } = await call('connectors.open', {})
    const stored = async () => [await call('sync.heads', {}), await call('assistant.activity', {}), [...world.node.errors]]
    const before = await stored()
    const from = { 'x-forwarded-for': '12.0.0.1' }
    const answers = []
    for (let count = 0; count <= ATTEMPTS_PER_MINUTE; count++) {
      const registration = await register({ redirect_uris: ['https://app.example/back'] }, from)
      const { state, code } = await world.pageAt(world.authorizeUrl(), from)()
      await world.post('/oauth/token', { grant_type: 'authorization_code', client_id: 'x', code: 'x', code_verifier: 'x' }, from)
      await statusWith('vivim_guess')
      answers.push([registration.status, state ?? code])
    }
    expect(answers.slice(-2)).toEqual([
      [201, 'waiting'],
      [429, 'too-many-requests'],
    ])
    expect(await stored()).toEqual(before)
    expect(await call('connectors.status', {})).toMatchObject({ openUntil })
    expect(await world.pageAt(world.authorizeUrl())()).toMatchObject({ state: 'waiting' })
  })
})

describe('a client’s document', () => {
  const redirect_uri = 'https://app.example/back'
  function withDocument(client_id: string, fields: object | ((response) => void) = {}) {
    const document = { client_id, client_name: 'App', redirect_uris: [redirect_uri], ...fields }
    world.documents.set(client_id, typeof fields === 'function' ? fields : document)
    return requestWith({ client_id, redirect_uri })
  }

  it('is fetched only from a public HTTPS address', async () => {
    world.fetched.length = 0
    for (const url of ['https://private.example/client', 'https://192.168.1.1/client', 'http://app.example/client'])
      expect(await withDocument(url), url).toMatchObject(refused('invalid_client'))
    expect(world.fetched).toEqual([])
    expect(await withDocument('https://app.example/client')).toMatchObject({ state: 'waiting' })
  })

  it('is refused if it is too large, never ends, has moved or names another client', async () => {
    const moved = 'https://app.example/moved'
    world.documents.set('https://app.example/there', { client_id: moved, redirect_uris: [redirect_uri] })
    const answers = await Promise.all([
      withDocument('https://app.example/large', { logo_uri: 'x'.repeat(20_000) }),
      withDocument('https://app.example/endless', (response) => response.write('{')),
      withDocument(moved, (response) => response.writeHead(302, { location: '/there' }).end()),
      withDocument('https://app.example/other', { client_id: clientDocuments.Claude.client_id }),
      withDocument('https://app.example/secret', { token_endpoint_auth_method: 'private_key_jwt' }),
      withDocument('https://app.example/text', (response) => response.end('<html>')),
    ])
    expect(answers.map(({ error }) => error)).toEqual(answers.map(() => 'invalid_client'))
  })

  it('is taken from the last good copy while its server fails', async () => {
    await withDocument('https://app.example/outage')
    clock.advance(2 * HOUR)
    const failing = (response) => response.writeHead(503).end()
    expect(await withDocument('https://app.example/outage', failing)).toMatchObject({ state: 'waiting' })
    expect(await withDocument('https://app.example/outage', { client_name: 'Renamed' })).toMatchObject({ name: 'Renamed' })
  })
})

describe('an authorization code', () => {
  it('is refused with a wrong code, verifier, client, redirect or resource', async () => {
    const back = await world.approve()
    const wrong = [
      { code: 'a'.repeat(52) },
      { code_verifier: 'w'.repeat(43) },
      { client_id: clientDocuments.ChatGPT.client_id },
      { redirect_uri: 'https://claude.ai/other' },
    ]
    for (const changes of wrong) expect(await world.redeem(back, changes)).toMatchObject(refused())
    expect(await world.redeem(back, { code_verifier: undefined })).toMatchObject(refused('invalid_request'))
    expect(await world.redeem(back, { resource: 'https://other.example/mcp' })).toMatchObject(refused('invalid_target'))
    expect(await connections()).toEqual([])
    expect(await world.redeem(back)).toMatchObject({ token_type: 'Bearer', expires_in: 900 })
  })

  it('ends its grant when it is used again', async () => {
    const back = await world.approve()
    const answers = await Promise.all([world.redeem(back), world.redeem(back)])
    expect(answers.filter(({ error }) => error)).toMatchObject([refused()])
    expect(await connections()).toEqual([])
  })

  it('is void after five minutes, and after signing out everywhere', async () => {
    const late = await world.approve()
    clock.advance(5 * MINUTE)
    expect(await world.redeem(late)).toMatchObject(refused())
    const withdrawn = await world.approve()
    await call('sessions.end-all', {})
    expect(await world.redeem(withdrawn)).toMatchObject(refused())
  })
})

describe('a refresh token', () => {
  it('works until its successor is used, and after that ends its grant', async () => {
    const { refresh_token: first } = await world.signIn()
    await world.refresh(first)
    // The answer was lost, so the app asks again.
    const second = await world.refresh(first)
    const third = await world.refresh(second.refresh_token)
    expect(await statusWith(third.access_token)).toBe(200)
    expect(await world.refresh(first)).toMatchObject(refused())
    expect([await statusWith(third.access_token), await connections()]).toEqual([401, []])
    expect(await world.refresh(third.refresh_token)).toMatchObject(refused())
  })

  it('ends its grant when two holders continue from one copy', async () => {
    const { refresh_token } = await world.signIn()
    const [own, stolen] = [await world.refresh(refresh_token), await world.refresh(refresh_token)]
    await world.refresh(stolen.refresh_token)
    expect(await world.refresh(own.refresh_token)).toMatchObject(refused())
    expect(await connections()).toEqual([])
  })

  it('is refused without harm if it is altered or sent by another client', async () => {
    const { refresh_token, access_token } = await world.signIn()
    const altered = refresh_token.replace('__', `_${'a'.repeat(16)}_`)
    for (const token of [altered, access_token]) expect(await world.refresh(token)).toMatchObject(refused())
    expect(await world.refresh(refresh_token, { client_id: clientDocuments.ChatGPT.client_id })).toMatchObject(refused())
    expect(await world.refresh(refresh_token, { resource: ORIGIN })).toMatchObject(refused('invalid_target'))
    await world.post('/oauth/revoke', { token: altered })
    expect(await statusWith(access_token)).toBe(200)
  })

  it('lets the app end its own grant', async () => {
    await world.post('/oauth/revoke', { token: (await world.signIn()).refresh_token })
    expect(await connections()).toEqual([])
  })

  it('expires after 90 days without use', async () => {
    const { refresh_token } = await world.signIn()
    clock.advance(90 * DAY)
    expect(await world.refresh(refresh_token)).toMatchObject(refused())
  })
})

describe('a grant', () => {
  it('works only at the MCP address for which it was issued, and for 15 minutes', async () => {
    const { access_token, refresh_token } = await world.signIn({ reads: 'all', save: true })
    const headers = { authorization: `Bearer ${access_token}` }
    expect((await world.viaProxy('/api/v1/conversations', { headers })).status).toBe(401)
    expect((await world.callTool(access_token, 'search', { query: 'x' }, 'https://other.example/mcp')).status).toBe(401)
    expect([await statusWith(refresh_token), await statusWith(access_token)]).toEqual([401, 200])
    clock.advance(15 * MINUTE)
    const prolonged = access_token.replace(/_[a-z\d]+___/, '_zzzzzzzzz___')
    expect([await statusWith(access_token), await statusWith(prolonged)]).toEqual([401, 401])
  })

  it('reads only coding sessions and saves nothing, whatever scope the app asks for', async () => {
    const { access_token } = await world.redeem(await world.approve(world.authorizeUrl({ scope: 'read write share admin' })))
    expect(await (await world.callTool(access_token)).text()).toMatch(/^(?!.*diary).*linker/)
    expect((await (await world.callTool(access_token, 'save_snippet', { text: 'x' })).json()).error.message).toContain(
      'not found',
    )
  })

  it('that reads only sessions can draft what it saved, which stays closed to coding agents', async () => {
    const [own, other] = [await world.signIn({ save: true }), await world.signIn({ save: true })]
    async function tool({ access_token }, name: string, input: object) {
      const { result } = await (await world.callTool(access_token, name, input)).json()
      return result.isError ? 'refused' : JSON.parse(result.content[0].text)
    }
    const { conversation } = await tool(own, 'save_snippet', { messages: [{ role: 'user', text: 'A stork for grandma' }] })
    const search = { name: 'agent', reads: 'sessions', tool: 'search', input: { query: 'stork' } }
    expect(await call('assistant.call', search)).toMatchObject({ items: [] })
    const diary = (await call('library.capture', { text: 'Another page of my diary' })).id
    expect(await tool(own, 'draft_share', { items: [conversation, diary] })).toBe('refused')
    expect(await tool(other, 'draft_share', { items: [conversation] })).toBe('refused')
    expect(await tool(own, 'draft_share', { items: [conversation] })).toHaveProperty('draft')
    await call('projects.set-private', { conversations: [conversation], private: true })
    expect(await tool(own, 'draft_share', { items: [conversation] })).toBe('refused')
  })

  it('saves plain text as retold, not as the user’s own writing', async () => {
    const { access_token } = await world.signIn({ save: true })
    const { result } = await (await world.callTool(access_token, 'save_snippet', { text: 'Me: Does rye rise?' })).json()
    const { conversation } = JSON.parse(result.content[0].text)
    expect(await call('conversations.get', { conversation })).toMatchObject({ extra: { retoldBy: 'Claude (claude.ai)' } })
    const { items } = await call('conversations.units', { conversation })
    expect(items.map(({ writtenBy }) => writtenBy)).toEqual(['model', 'model'])
  })

  it('ends when the phone that approved it is revoked', async () => {
    const phone = plainDevice(await signIn(world.node.url + world.node.node.link()))
    const { pairing, code } = await call('pairings.create', {})
    await phone.claim(code)
    await call('pairings.confirm', { pairing, fingerprint: (await call('pairings.list', {})).items[0].device.fingerprint })
    const onPhone = httpCaller(world.node.url, (await phone.signIn(world.node.did)).accessToken)
    const { access_token, refresh_token } = await world.signIn({ save: true }, onPhone.call)
    expect(await statusWith(access_token)).toBe(200)
    await call('devices.revoke', { device: phone.did })
    expect([await statusWith(access_token), await connections()]).toEqual([401, []])
    expect(await world.refresh(refresh_token)).toMatchObject(refused())
  })
})
