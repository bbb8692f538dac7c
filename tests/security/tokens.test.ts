/** Forged, foreign, expired and replayed tokens and proofs are refused over HTTP. A token gets no more rights than its creator. */
import { generateKeyPairSync, sign } from 'node:crypto'
import { encode as dagCbor } from '@ipld/dag-cbor'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { sessionHandlers } from '../../node-core/account/sign-ins/index.ts'
import type { SessionId } from '../../node-core/contract/method.ts'
import { didOf } from '../../node-core/crypto/ed25519.ts'
import { type HttpServer, newDid, startHttpServer } from '../kit/nodes/http-server.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

let server: HttpServer
const { privateKey: deviceKey } = generateKeyPairSync('ed25519')
const hostOf = () => ({ device: didOf(deviceKey), deviceKey })
beforeAll(async () => {
  server = await startHttpServer()
})
afterAll(() => server[Symbol.asyncDispose]())

const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')

describe('the HTTP server', () => {
  it('answers 401 to an access token that is unsigned, altered or issued by another server', async () => {
    const [account] = server.accounts
    if (!account) throw new Error('an account is needed')
    const { accessToken } = await server.signIn(account)
    const stranger = await startHttpServer({ accounts: [account] })
    const foreign = (await stranger.signIn(account)).accessToken
    await stranger[Symbol.asyncDispose]()
    const [header, payload, signature] = accessToken.split('.')
    const other = encode({ ...JSON.parse(Buffer.from(payload ?? '', 'base64url').toString()), sub: server.accounts[1] })
    const tokens = [
      foreign,
      `${encode({ alg: 'none', typ: 'at+jwt' })}.${payload}.`,
      `${header}.${other}.${signature}`,
      `${header}.${payload}.`,
      `${header}.${payload}`,
    ]
    for (const token of tokens) expect((await server.ask('/api/v1/account', { token })).status).toBe(401)
    for (const authorization of [`Basic ${accessToken}`, accessToken, `Bearer  ${accessToken} x`, 'Bearer', '']) {
      expect((await server.ask('/api/v1/account', { headers: { authorization } })).status, authorization.slice(0, 10)).toBe(401)
    }
    // Only the header counts: an address ends in logs and histories.
    expect((await server.ask(`/api/v1/account?access_token=${accessToken}`)).status).toBe(401)
    expect((await server.ask('/api/v1/account', { headers: { cookie: `token=${accessToken}` } })).status).toBe(401)
    expect((await server.ask('/api/v1/account', { token: accessToken })).status).toBe(200)
  })

  it('refuses a reused sign-in link, a reused session renewal, and a renewal that was signed for another node', async () => {
    const { sessions, nodeKey } = server
    await using real = await startHttpServer({ handlers: sessionHandlers({ sessions, instance: nodeKey.did, hostOf }) })
    const post = async (path: string, body: object) => real.ask(path, { method: 'POST', body: JSON.stringify(body) })
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const secret = sessions.createLink(newDid(), ['read']).link.slice('/#link='.length)
    const link = { secret, publicKey: publicKey.export({ format: 'jwk' }), name: 'Browser' }
    const { session } = (await post('/api/v1/auth/link', link)).json()
    expect((await post('/api/v1/auth/link', link)).json()).toMatchObject({ code: 'link-invalid' })

    const proof = async (audience?: string) => {
      const asked = (await post('/api/v1/auth/renew/challenge', { session })).json()
      const bytes = Buffer.from(`vivim/v1/session\0${asked.challenge}\0${audience ?? asked.audience}\0${session}`)
      const signature = sign('sha256', bytes, { key: privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')
      return { session, challenge: asked.challenge, signature }
    }
    expect((await post('/api/v1/auth/renew', await proof(newDid()))).json()).toMatchObject({ code: 'unauthenticated' })
    const good = await proof()
    expect((await post('/api/v1/auth/renew', good)).json()).toMatchObject({ session, capabilities: ['read'] })
    expect((await post('/api/v1/auth/renew', good)).json()).toMatchObject({ code: 'unauthenticated' })
  })

  it('signs a device in only with a signature from its own key, and accepts a refresh token only once', async () => {
    const { sessions, nodeKey, grants } = server
    await using real = await startHttpServer({ handlers: sessionHandlers({ sessions, instance: nodeKey.did, hostOf }) })
    const post = async (path: string, body: object) => real.ask(path, { method: 'POST', body: JSON.stringify(body) })
    const { privateKey, publicKey } = generateKeyPairSync('ed25519')
    const device = didOf(publicKey)
    const did = newDid()
    grants.set(device, ['read'])
    const proof = async (change: { audience?: string; purpose?: string } = {}) => {
      const { challenge, audience } = (await post('/api/v1/auth/challenge', { did })).json()
      const signed = dagCbor([challenge, change.audience ?? audience, did])
      const bytes = Buffer.concat([Buffer.from(`${change.purpose ?? 'vivim/v1/challenge'}\0`), signed])
      return { did, device, challenge, signature: sign(null, bytes, privateKey).toString('base64url') }
    }
    const signIn = async (body: object) => (await post('/api/v1/auth/session', body)).json()
    expect(await signIn(await proof({ audience: newDid() }))).toMatchObject({ code: 'unauthenticated' })
    expect(await signIn(await proof({ purpose: 'vivim/v1/event' }))).toMatchObject({ code: 'unauthenticated' })
    const good = await proof()
    expect(await signIn({ ...good, device: newDid() })).toMatchObject({ code: 'unauthenticated' })
    const { refreshToken, capabilities } = await signIn(good)
    expect(capabilities).toEqual(['read'])
    expect(await signIn(good)).toMatchObject({ code: 'unauthenticated' })
    // A session's signature cannot be used to sign in as a device.
    const { session } = (await post('/api/v1/auth/refresh', { refreshToken })).json()
    expect((await post('/api/v1/auth/renew', { ...good, did: undefined, device: undefined, session })).status).toBe(400)
    expect((await post('/api/v1/auth/challenge', { session })).status).toBe(400)
    expect((await post('/api/v1/auth/refresh', { refreshToken })).json()).toMatchObject({ code: 'session-expired' })
    expect((await post('/api/v1/auth/refresh', { refreshToken: 'nonsense' })).status).toBe(400)
  })
})

describe('creating an API token', () => {
  let node: SocialNode
  beforeAll(async () => {
    node = await socialNode()
  })
  afterAll(() => node.close())
  const key = 'ab'.repeat(32)
  const tokenCount = async () => (await node.call('tokens.list', {})).items.length

  it.each([
    ['tokens.create', { name: 'a', scopes: ['write'] }],
    ['tokens.create', { name: 'a', scopes: ['add'] }],
    ['tokens.pair', { name: 'a', key }],
  ])('is refused to a session that may not write itself: %s %j', async (name, input) => {
    const caller = { kind: 'session', account: node.did, session: 'test' as SessionId, capabilities: ['read', 'admin'] } as const
    const answer = node.node.dispatch.call(name, input, caller, { signal: new AbortController().signal })
    await expect(answer).rejects.toMatchObject({ code: 'forbidden', detail: 'A token cannot grant more than you have.' })
    expect(await tokenCount()).toBe(0)
  })

  it('is refused when the token has already expired', async () => {
    await expect(node.call('tokens.create', { name: 'a', scopes: ['read'], expires: 1 })).rejects.toMatchObject({
      code: 'bad-request',
    })
  })

  it('is refused when another account has a token with that key', async () => {
    await node.call('tokens.pair', { name: 'a', key })
    const other = node.client((await node.call('accounts.create', {})).did)
    await expect(other.call('tokens.pair', { name: 'b', key })).rejects.toMatchObject({ code: 'already-there' })
    expect(await tokenCount()).toBe(1)
  })
})
