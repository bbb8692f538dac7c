import { describe, expect, it } from 'vitest'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Fetch } from '../../client.ts'
import { makeDeviceKeys, type PairedDevice } from '../../device/key.ts'
import type { PendingPairing } from '../../device/pairing.ts'
import { storeInMemory } from '../../stored-value.ts'
import { createSession, type SessionDeps } from './session.ts'
import type { StoredSession } from './session-key.ts'

const node = 'did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK'
const otherNode = 'did:key:z6Mkfriq1MqLBoPWecGoDLjguo1sB9brj6wT3qZ5BxkKpuP6'
const secret = 's'.repeat(43)
const session = 'a'.repeat(26)
const challenge = 'c'.repeat(43)
const problem = (code: string, status: number): Response => new Response(JSON.stringify({ code }), { status })

/** The node's half of signing in, as the contract says it. */
function server() {
  const state = {
    links: new Set([secret]),
    key: undefined as JsonWebKey | undefined,
    audience: node,
    online: true,
    proofs: 0,
    tokens: 0,
    /** Tokens are refused until the next proof. */
    tired: false,
    /** The device's key was in use twice. */
    forked: false,
  }
  const token = () =>
    new Response(
      JSON.stringify({
        accessToken: `token ${++state.tokens}`,
        expiresAt: 1,
        session,
        account: node,
        capabilities: ['read'],
        instance: node,
      }),
    )
  const fetch: Fetch = async (input, init) => {
    if (!state.online) throw new TypeError('offline')
    const body = JSON.parse(String(init?.body ?? '{}'))
    switch (String(input)) {
      case '/api/v1/auth/link':
        if (!state.links.delete(body.secret)) return problem('link-invalid', 401)
        state.key = body.publicKey
        return token()
      case '/api/v1/auth/challenge':
        return new Response(JSON.stringify({ challenge: 'c'.repeat(64), audience: state.audience, expiresAt: 1 }))
      case '/api/v1/auth/renew/challenge':
        return new Response(JSON.stringify({ challenge, audience: state.audience, expiresAt: 1 }))
      case '/api/v1/auth/renew': {
        state.proofs++
        state.tired = false
        if (!state.key) return problem('session-expired', 401)
        const key = await crypto.subtle.importKey('jwk', state.key, { name: 'ECDSA', namedCurve: 'P-256' }, false, ['verify'])
        const signature = Uint8Array.from(atob(body.signature.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0))
        const signed = new TextEncoder().encode(`vivim/v1/session\0${challenge}\0${node}\0${session}`)
        const good = await crypto.subtle.verify({ name: 'ECDSA', hash: 'SHA-256' }, key, signature, signed)
        return good ? token() : problem('unauthenticated', 401)
      }
      case '/api/v1/auth/session': {
        if (state.forked) return problem('device-forked', 403)
        const current = new Headers(init?.headers).get('authorization') === `Bearer token ${state.tokens}`
        if (!state.key || !current || state.tired) return problem('unauthenticated', 401)
        state.key = undefined
        return new Response('{}')
      }
      default:
        return problem('not-found', 404)
    }
  }
  return { state, fetch }
}

/** A page with a browser of its own, as far as nothing is given. */
const pageOf = (fetch: Fetch, kept: Partial<SessionDeps> = {}) =>
  createSession({
    fetch,
    store: storeInMemory<StoredSession>(),
    device: storeInMemory<PairedDevice>(),
    pending: storeInMemory<PendingPairing>(),
    name: 'test',
    ...kept,
  })

describe('the browser’s sign-in session', () => {
  it('is created from a one-time link, and restored on the next page load with a stored non-extractable key', async () => {
    const { state, fetch } = server()
    const store = storeInMemory<StoredSession>()
    const first = pageOf(fetch, { store })
    await first.start({ link: secret })
    expect(first.currentState).toEqual({ state: 'signed-in' })
    expect(first.token()).toBe('token 1')
    expect((await store.load())?.key.extractable).toBe(false)
    expect(state.key).toMatchObject({ kty: 'EC', crv: 'P-256' })
    expect(state.key).not.toHaveProperty('d')

    const next = pageOf(fetch, { store })
    await next.start()
    expect(next.currentState).toEqual({ state: 'signed-in' })
    expect(next.token()).toBe('token 2')
  })

  it('is signed out with the reason “no-session” when none is stored, and “link-invalid” for a wrong sign-in link', async () => {
    const { fetch } = server()
    const none = pageOf(fetch)
    await none.start()
    expect(none.currentState).toEqual({ state: 'signed-out', why: 'no-session' })
    await none.start({ link: 'x'.repeat(43) })
    expect(none.currentState).toEqual({ state: 'signed-out', why: 'link-invalid' })
  })

  it('stays signed in when a sign-in link that was already used is opened again', async () => {
    const { fetch } = server()
    const store = storeInMemory<StoredSession>()
    await pageOf(fetch, { store }).start({ link: secret })
    const again = pageOf(fetch, { store })
    await again.start({ link: secret })
    expect(again.currentState).toEqual({ state: 'signed-in' })
  })

  it('signs in on a retry when the node was offline while the user first opened a sign-in link', async () => {
    const { state, fetch } = server()
    state.online = false
    const page = pageOf(fetch)
    await page.start({ link: secret })
    expect(page.currentState).toEqual({ state: 'offline' })
    state.online = true
    await page.start()
    expect(page.currentState).toEqual({ state: 'signed-in' })
  })

  it('renews its token only once when several requests ask for a renewal at the same time', async () => {
    const { state, fetch } = server()
    const page = pageOf(fetch)
    await page.start({ link: secret })
    expect(await Promise.all([page.renew(), page.renew(), page.renew()])).toEqual([true, true, true])
    expect(state.proofs).toBe(1)
  })

  it('still renews its token for a second waiting request when the request that began the renewal is aborted', async () => {
    const { state, fetch } = server()
    const page = pageOf(fetch)
    await page.start({ link: secret })
    const given = new AbortController()
    const [first, other] = [page.renew(given.signal), page.renew()]
    given.abort(new Error('given up'))
    await expect(first).rejects.toThrow('given up')
    expect(await other).toBe(true)
    expect(state.proofs).toBe(1)
  })

  it('is signed out and deleted from browser storage when a token renewal finds that the node ended the session', async () => {
    const { state, fetch } = server()
    const store = storeInMemory<StoredSession>()
    const page = pageOf(fetch, { store })
    await page.start({ link: secret })
    state.key = undefined
    expect(await page.renew()).toBe(false)
    expect(page.currentState).toEqual({ state: 'signed-out', why: 'ended' })
    expect(page.token()).toBeUndefined()
    expect(await store.load()).toBeUndefined()
  })

  it('refuses to sign a token renewal challenge from a node other than the node that issued the session', async () => {
    const { state, fetch } = server()
    const page = pageOf(fetch)
    await page.start({ link: secret })
    state.audience = otherNode
    expect(await page.renew()).toBe(false)
    expect(page.token()).toBeUndefined()
    expect(state.proofs).toBe(0)
    state.audience = node
    await page.start()
    expect(page.currentState).toEqual({ state: 'signed-in' })
  })

  it('is signed out with the reason “other-node” when the answering node is not the node the browser was paired with', async () => {
    const { state, fetch } = server()
    const device = storeInMemory<PairedDevice>()
    const keys = await makeDeviceKeys(crypto)
    if (!keys) throw new Error('no Ed25519 here')
    const account = otherNode as Did
    await device.save({ ...keys, name: 'Laptop', account, instance: node as Did, grant: undefined })
    state.audience = otherNode
    const page = pageOf(fetch, { device })
    await page.start()
    expect(page.currentState).toEqual({ state: 'signed-out', why: 'other-node' })
    expect(await page.renew()).toBe(false)
    expect(page.currentState).toEqual({ state: 'signed-out', why: 'other-node' })
    expect([state.proofs, (await device.load())?.did]).toEqual([0, keys.did])
    // The page also stays on the pairing screen.
    page.pair()
    expect(await page.renew()).toBe(false)
    expect(page.currentState).toEqual({ state: 'pairing', secret: undefined })
    await page.forget()
    expect(page.currentState).toEqual({ state: 'signed-out', why: 'forgotten' })
    expect(await device.load()).toBeUndefined()
  })

  it('is signed out with the reason “forked” when the node says that the browser’s device key signed conflicting events', async () => {
    const { state, fetch } = server()
    const device = storeInMemory<PairedDevice>()
    const keys = await makeDeviceKeys(crypto)
    if (!keys) throw new Error('no Ed25519 here')
    await device.save({ ...keys, name: 'Phone', account: otherNode as Did, instance: node as Did, grant: undefined })
    state.forked = true
    const page = pageOf(fetch, { device })
    await page.start()
    expect(page.currentState).toEqual({ state: 'signed-out', why: 'forked' })
    expect(await device.load()).toMatchObject({ did: keys.did, forked: true })
    // Pairing again is not interrupted.
    page.pair()
    expect(await page.renew()).toBe(false)
    expect(page.currentState).toEqual({ state: 'pairing', secret: undefined })
  })

  it('retries a rejected sign-in with the new device key when the key was replaced during the first attempt', async () => {
    const { state, fetch } = server()
    const device = storeInMemory<PairedDevice>()
    const [before, next] = [await makeDeviceKeys(crypto), await makeDeviceKeys(crypto)]
    if (!before || !next) throw new Error('no Ed25519 here')
    const paired = { name: 'Phone', account: otherNode as Did, instance: node as Did, grant: undefined }
    await device.save({ ...before, ...paired })
    state.forked = true
    const late: Fetch = async (input, init) => {
      if (input !== '/api/v1/auth/session') return await fetch(input, init)
      const { device: did } = JSON.parse(String(init?.body))
      if (did === before.did) {
        await device.save({ ...next, ...paired })
        return await fetch(input, init)
      }
      const token = { accessToken: 'new', refreshToken: 'r', expiresAt: 1, session, capabilities: ['read'], instance: node }
      const host = { device: node, signature: 's'.repeat(86) }
      return new Response(JSON.stringify({ ...token, account: otherNode, device: did, host }))
    }
    const page = pageOf(late, { device })
    expect(await page.renew()).toBe(true)
    expect([page.device, page.token()]).toEqual([next.did, 'new'])
    expect(await device.load()).toEqual({ ...next, ...paired })
  })

  it('is ended on the node and deleted from browser storage when the user signs out, even with an expired token', async () => {
    const { state, fetch } = server()
    const store = storeInMemory<StoredSession>()
    const page = pageOf(fetch, { store })
    await page.start({ link: secret })
    state.tired = true
    await page.leave()
    expect(state.key).toBeUndefined()
    expect(page.currentState).toEqual({ state: 'signed-out', why: 'left' })
    expect(page.token()).toBeUndefined()
    expect(await store.load()).toBeUndefined()
  })

  it('is deleted from browser storage when the user signs out while the node is unreachable', async () => {
    const { state, fetch } = server()
    const store = storeInMemory<StoredSession>()
    const page = pageOf(fetch, { store })
    await page.start({ link: secret })
    state.online = false
    await page.leave()
    expect([page.currentState, page.token(), await store.load()]).toEqual([
      { state: 'signed-out', why: 'left' },
      undefined,
      undefined,
    ])
  })

  it('ends in another tab, whose renewal was on its way, when the user signs out', async () => {
    const { fetch } = server()
    const store = storeInMemory<StoredSession>()
    await pageOf(fetch, { store }).start({ link: secret })
    const tabs = { postMessage() {}, onmessage: null }
    const signsOutMeanwhile: Fetch = async (input, init) => {
      const answer = await fetch(input, init)
      if (isArmed && String(input).endsWith('/renew')) tabs.onmessage({ data: 'left' })
      return answer
    }
    let isArmed = false
    const other = pageOf(signsOutMeanwhile, { store, tabs })
    await other.start()
    isArmed = true
    expect(await other.renew()).toBe(false)
    expect([other.currentState, other.token()]).toEqual([{ state: 'signed-out', why: 'left' }, undefined])
  })
})
