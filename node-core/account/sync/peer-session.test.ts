/** Signing in at another node over real HTTP, and what becomes of its tokens. */
import { generateKeyPairSync, type KeyObject } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { type HttpServer, newDid, startHttpServer } from '../../../tests/kit/nodes/http-server.ts'
import { httpPeer } from '../../adapters/peer-http/transport.ts'
import { auth } from '../../contract/api/auth.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf } from '../../crypto/ed25519.ts'
import { sessionHandlers } from '../sign-ins/index.ts'
import { type PeerIdentity, peerTokens } from './peer-session.ts'

const { signal } = new AbortController()
const key = generateKeyPairSync('ed25519').privateKey
const device = didOf(key)
const hostKey = generateKeyPairSync('ed25519').privateKey
let transport: HttpServer
let account: Did
/** The server's device in its accounts. */
let host: { device: Did; deviceKey: KeyObject }
beforeEach(async () => {
  host = { device: didOf(hostKey), deviceKey: hostKey }
  // The server's own sessions answer, once they exist.
  const own = () => sessionHandlers({ sessions: transport.sessions, instance: transport.nodeKey.did, hostOf: () => host })
  const late = Object.keys(auth).map((name) => [
    name,
    (...asked: unknown[]) => Reflect.apply(Reflect.get(own(), name), {}, asked),
  ])
  transport = await startHttpServer({ handlers: Object.fromEntries(late) })
  account = transport.accounts[0] ?? newDid()
  transport.grants.set(device, ['read', 'write'])
})
afterEach(() => transport[Symbol.asyncDispose]())

const tokens = (instance = transport.nodeKey.did, meets?: PeerIdentity['meets']) => {
  const peer = httpPeer(`http://127.0.0.1:${transport.port}`)
  const next = peerTokens(peer, { account, device, deviceKey: key, instance, ...(meets && { meets }) }, transport.clock, signal)
  return { next, peer }
}
const sessionsOf = () => transport.sessions.list(account).length

describe('a node that signs in to another node', () => {
  it('reuses one session, and renews its access token shortly before expiry or after the token is rejected', async () => {
    const { next, peer } = tokens()
    const first = await next()
    expect(await next()).toBe(first)
    transport.clock.advance(14.5 * 60_000)
    const second = await next()
    expect(second).not.toBe(first)
    const answered = peer.transport(async (refused) => (refused === undefined ? second : next(refused)))
    expect((await answered.ask('/api/v1/devices', undefined, signal)).status).toBe(200)
    expect(sessionsOf()).toBe(1)
    // Two concurrent requests cause one renewal.
    const [a, b] = await Promise.all([next(second), next(second)])
    expect(a).toBe(b)
    expect(sessionsOf()).toBe(1)
  })

  it('signs in again when the other node has ended the session', async () => {
    const { next, peer } = tokens()
    const first = await next()
    for (const { id } of transport.sessions.list(account)) await transport.sessions.end(account, id)
    expect((await peer.transport(next).ask('/api/v1/devices', undefined, signal)).status).toBe(200)
    expect(await next()).not.toBe(first)
  })

  it('fails and creates no session when the other node’s identity is not the identity saved at pairing', async () => {
    await expect(tokens(newDid()).next()).rejects.toMatchObject({ code: 'other-node' })
    expect(sessionsOf()).toBe(0)
  })

  it('fails when the peer presents the wrong device key or has been revoked', async () => {
    const met: Did[] = []
    await tokens(undefined, async (device) => void met.push(device)).next()
    expect(met).toEqual([host.device])
    const revoked = new VivimError('node-revoked')
    await expect(tokens(undefined, () => Promise.reject(revoked)).next()).rejects.toBe(revoked)
    host.device = device
    await expect(tokens().next()).rejects.toMatchObject({ code: 'other-node' })
  })

  it('fails with “unauthenticated” when the other node has not authorized its device', async () => {
    transport.grants.delete(device)
    await expect(tokens().next()).rejects.toMatchObject({ code: 'unauthenticated' })
  })
})
