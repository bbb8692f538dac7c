/** Ada's laptop manages her home server, on which other people have their accounts. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { createServer, request } from 'node:https'
import { tmpdir } from 'node:os'
import { entropyToMnemonic } from '@scure/bip39'
import { wordlist } from '@scure/bip39/wordlists/english.js'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { freshKeys } from '../../../node-core/account/identity/index.ts'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { authorityAt } from '../../../node-core/adapters/peer-http/authority.ts'
import { directDialer } from '../../../node-core/adapters/web/connections.ts'
import { recoverStore } from '../../../node-core/app/restore/recover.ts'
import { signInToHost } from '../../../node-core/bin/client/hosted.ts'
import { moveAccount } from '../../../node-core/bin/client/move.ts'
import { freePort } from '../../../resources/cluster/service.ts'
import { soon, until } from '../../kit/mail/nodes.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'

const WEB = 'https://good.example'
const tls = (name: string) => readFileSync(new URL(`../../fixtures/tls/${name}`, import.meta.url), 'utf8')
const { signal } = new AbortController()
const cleanup = new AsyncDisposableStack()
let laptop: SocialNode
let server: SocialNode
let device: string
let circle: string
let port: number
let proxyPort: number

/** A request through the NAS's reverse proxy. */
async function statusOf(path: string): Promise<number> {
  const { host } = new URL(WEB)
  const options = { host: '127.0.0.1', port: proxyPort, servername: host, ca: tls('certificate.pem'), agent: false }
  const [response] = await once(request({ ...options, path, headers: { host } }).end(), 'response')
  response.resume()
  return response.statusCode
}
const listed = async () => (await laptop.call('servers.list', {})).items[0]
const newCode = async (input = {}) => (await laptop.call('servers.add-person', { device, ...input })).link.replace(/.*#join=/, '')
async function join(code: string, name: string) {
  const phrase = entropyToMnemonic(randomBytes(32), wordlist)
  const { did } = await server.call('hosting.sign-up', { code, phrase, name })
  return { did, phrase, ...server.client(did) }
}
const commentsOf = async ({ call }) => (await call('feed.list', {})).items.map(({ content }) => content.comment)

beforeAll(async () => {
  port = await freePort()
  const proxy = createServer({ cert: tls('certificate.pem'), key: tls('key.pem') }, ({ url: path, headers }, response) => {
    const upstream = request({ host: '127.0.0.1', port, path, headers, servername: '', rejectUnauthorized: false, agent: false })
    upstream.on('response', (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers))).end()
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  cleanup.defer(() => void proxy.close())
  proxyPort = proxy.address().port
  laptop = cleanup.use(await socialNode({ handle: 'ada' }))
  server = cleanup.use(
    await socialNode({
      settings: {
        homeServer: `127.0.0.1:${port}`,
        host: '127.0.0.1',
        port,
        homeServerBackups: cleanup.use(await mkdtempDisposable(`${tmpdir()}/vivim-backups-`)).path,
        allowLoopbackPeers: false,
      },
      prepare: pairedWith(laptop, { name: 'NAS', kind: 'server' }),
      // The dialer reaches only the proxy, whatever address a name has.
      outbound: {
        dial: (_, aborted) => directDialer({ host: '127.0.0.1', port: proxyPort, addresses: ['127.0.0.1'] }, aborted),
        names: { addressesOf: async () => ['93.184.215.14'] },
        authorities: tls('certificate.pem'),
      },
    }),
  )
  await until(async () => Boolean(await listed()))
  device = (await listed()).id
  await server.call('delivery.set-home', {})
  await until(async () => (await laptop.call('delivery.status', {})).home.device === device)
  circle = (await laptop.call('circles.create', { name: 'Family' })).id
  await laptop.call('shares.create', { comment: 'Before anyone joined', policy: { circles: [circle] } })
})
afterAll(() => cleanup.disposeAsync())

let cy: Awaited<ReturnType<typeof join>>

describe('a code from the laptop', () => {
  it('gives an account with the owner as a friend and the chosen circle', async () => {
    cy = await join(await newCode({ circle }), 'Cy')
    await soon(() => commentsOf(cy)).toEqual(['Before anyone joined'])
    await soon(() => cy.call('people.get', { person: laptop.did })).toMatchObject({ following: 'accepted', follower: 'accepted' })
    await soon(listed).toMatchObject({ people: [{ id: cy.did, name: 'Cy' }] })
  })

  it('gives no circle that was not chosen', async () => {
    const namesake = await join(await newCode(), 'Ada')
    await soon(() => namesake.call('people.get', { person: laptop.did })).toMatchObject({ following: 'accepted' })
    expect((await namesake.call('profile.get', {})).profile).toMatchObject({ name: 'Ada', username: 'ada2' })
    expect((await namesake.call('circles.list', {})).items).toEqual([])
  })

  it.each(['used', 'expired'])('gives nothing once it is %s', async (state) => {
    const code = await newCode({ circle })
    if (state === 'used') await join(code, 'Di')
    else await server.context.writer.execute([{ sql: 'UPDATE invite_code SET expires = ?', parameters: [Date.now()] }])
    const before = server.node.accounts.length
    const results = await Promise.allSettled([server.call('hosting.check-code', { code }), join(code, 'Eve')])
    expect(results).toMatchObject(Array(2).fill({ reason: { code: 'invite-invalid' } }))
    expect(server.node.accounts).toHaveLength(before)
  })
})

describe('the web address', () => {
  // The later tests revoke devices, whose refused sign-ins are logged, as refused sign-ups are.
  afterAll(() => expect([...laptop.errors, ...server.errors].filter(({ operation }) => operation !== 'sign-up')).toEqual([]))

  it('is checked through the proxy', async () => {
    const web = { url: WEB, level: 'links', reachability: 'reachable' }
    expect(await laptop.call('servers.set-address', { device, url: WEB })).toEqual({ web })
    await soon(listed).toMatchObject({ web })
  })

  it('opens a link that the laptop makes', async () => {
    await soon(() => laptop.call('shares.web-address', { use: 'links' })).toMatchObject({ url: WEB, state: 'ready' })
    const { id } = await laptop.call('shares.create', { comment: 'By link', policy: { link: true } })
    await soon(() => statusOf(`/s/${id}/package`)).toBe(200)
  })

  it('publishes nobody’s profile unless its level says so', async () => {
    const profiles = () =>
      Promise.all(
        [laptop.did, cy.did]
          .map((did) => `/actor/${did}`)
          .concat(`/.well-known/webfinger?resource=acct:cy@${new URL(WEB).host}`, '/@cy')
          .map(statusOf),
      )
    expect(await profiles()).toEqual([404, 404, 404, 404])
    await laptop.call('servers.set-address', { device, url: WEB, level: 'profile' })
    expect((await profiles()).filter((status) => status >= 400)).toEqual([])
    expect(await laptop.call('servers.set-address', { device, url: null })).toEqual({ web: null })
  })

  it('cannot be made to run a tunnel’s program', async () => {
    const input = JSON.stringify({ url: WEB, provider: 'ssh', target: 'me@127.0.0.1' })
    await manageAs({ device: laptop.context.accountOf(laptop.did).device }, 'set-address', input)
    expect((await server.call('tunnel.status', {})).choice).toEqual({ provider: 'proxy', url: WEB, level: 'links' })
  })
})

function manageAs(who: object, action: string, input = '{"url":null}') {
  const caller = {
    kind: 'session',
    account: laptop.did,
    session: 'a'.repeat(26),
    capabilities: ['read', 'write', 'share', 'admin'],
    ...who,
  }
  return server.node.dispatch.call('servers.manage', { action, input }, caller, { signal })
}
async function grant(kind: string, capabilities: string[]): Promise<string> {
  const keys = freshKeys(systemRandom)
  const encryption = Buffer.from(keys.encryption).toString('base64url')
  await laptop.call('devices.grant', { device: keys.device, encryption, name: kind, kind, capabilities })
  await soon(() => stateOnServer(keys.device)).toBeDefined()
  return keys.device
}
const stateOnServer = async (id: string) => (await server.call('devices.list', {})).items.find(({ did }) => did === id)?.state

describe('managing the server', () => {
  it.for(['add-person', 'set-address'])('refuses %s to a phone, a token and a household member', async (action) => {
    const phone = { device: await grant('phone', ['read', 'write', 'share']) }
    const member = { account: cy.did, device: server.context.accountOf(cy.did).device }
    for (const who of [phone, {}, member]) await expect(manageAs(who, action)).rejects.toMatchObject({ code: 'forbidden' })
  })

  it('is refused to a computer once that is revoked', async () => {
    const other = await grant('desktop', ['read', 'write', 'share', 'publish', 'grant'])
    await manageAs({ device: other }, 'set-address')
    await laptop.call('devices.revoke', { device: other })
    await soon(() => stateOnServer(other)).toBe('revoked')
    await expect(manageAs({ device: other }, 'set-address')).rejects.toMatchObject({ code: 'forbidden' })
  })
})

describe('after the owner has revoked the server', () => {
  beforeAll(async () => {
    await laptop.call('devices.revoke', { device })
    await server.stop()
    await server.start()
  })

  it('keeps the other accounts working', async () => {
    const di = server.client(server.node.accounts[3])
    await di.call('invites.accept', { text: (await server.client(cy.did).call('invites.create', {})).link })
    await server.client(cy.did).call('shares.create', { comment: 'Still here', policy: { people: [server.node.accounts[3]] } })
    await soon(() => commentsOf(di)).toContain('Still here')
  })

  it('lets a person move their account to a computer of their own', async () => {
    await server.client(cy.did).call('library.capture', { text: 'Mine to keep' })
    const machine = { clock: systemClock, random: systemRandom, device: { name: 'own', kind: 'server' } }
    await using own = await socialNode({ prepare: (data, keychain) => recoverStore(data, cy.phrase, { ...machine, keychain }) })
    const target = { origin: `https://127.0.0.1:${port}`, code: undefined }
    await expect(signInToHost(target, cy.phrase, signal)).rejects.toMatchObject({
      code: 'peer-unreachable',
      detail: expect.stringContaining('--authority'),
    })
    const host = await signInToHost(target, cy.phrase, signal, await authorityAt(target.origin, signal))
    await moveAccount({ local: own.client(), host, direction: 'from-host', signal })
    expect((await own.call('conversations.list', {})).items).toMatchObject([{ title: 'Mine to keep' }])
    expect(await commentsOf(own)).toContain('Before anyone joined')
  })
})
