/** The address guard behind a VPN, DNS64, inspected TLS or a proxy. The injected dialer reaches only this file's servers. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { afterAll, describe, expect, it } from 'vitest'
import { behindNat64 } from '../../node-core/adapters/web/addresses.ts'
import { directDialer } from '../../node-core/adapters/web/connections.ts'
import { createProxies } from '../../node-core/adapters/web/proxies.ts'
import { createOutbound, type OutboundAdapters } from '../../node-core/app/network/outbound.ts'
import { readConfig, type Settings } from '../../node-core/config/config.ts'
import { forTest } from '../kit/cleanup.ts'
import { connectProxy } from '../kit/network/connect-proxy.ts'
import { socksProxy } from '../kit/network/socks.ts'

const pem = (name: string): string => readFileSync(join(import.meta.dirname, `../fixtures/tls/${name}.pem`), 'utf8')
const server = createServer({ cert: pem('certificate'), key: pem('key') }, ({ url = '' }, response) => {
  const location = new URLSearchParams(url.slice(2)).get('to')
  response.writeHead(location ? 302 : 200, location ? { location } : {}).end()
})
await once(server.listen(0, '127.0.0.1'), 'listening')
const { port } = server.address() as AddressInfo
afterAll(() => server.close().closeAllConnections())

const PUBLIC = '93.184.215.14'
const PROXY = { HTTPS_PROXY: 'http://ada:hunter2@proxy.example:3128' }
const onlyInSystemStore: OutboundAdapters = { authorities: undefined, systemRoots: () => [pem('certificate')] }

interface Network {
  dns?: Record<string, string[]>
  env?: Record<string, string>
  settings?: Partial<Settings>
  adapters?: OutboundAdapters
}
async function on({ dns = {}, env = {}, settings, adapters }: Network) {
  const cleanup = forTest(new AsyncDisposableStack())
  const proxy = cleanup.use(await connectProxy(port))
  const socks = cleanup.use(await socksProxy(port))
  const dialed: string[] = []
  const config = readConfig({ data: '/nonexistent', ...settings }, env)
  const outbound = createOutbound(config, createProxies(config), () => null, {
    authorities: pem('certificate'),
    systemRoots: () => [],
    names: { addressesOf: async (host) => (host === 'proxy.example' ? ['10.0.0.8'] : (dns[host] ?? [])) },
    dial(target, signal) {
      dialed.push(`${target.addresses.join()} ${target.port}`)
      const local = { 3128: proxy.port, 1080: Number(socks.address.split(':')[1]) }[target.port] ?? port
      return directDialer({ host: '127.0.0.1', port: local, addresses: ['127.0.0.1'] }, signal)
    },
    ...adapters,
  })
  const [web, hub] = [outbound.createClient(() => {}), outbound.hubClient()]
  for (const client of [web, hub]) cleanup.defer(client.close)
  /** The status, or the error's code. */
  const get = (url: string, client = web) =>
    client.request(url, { limit: 100 }).then(
      ({ status }) => status,
      ({ code }) => code,
    )
  const errorOf = (url: string) => web.request(url, { limit: 100 }).catch((error) => error)
  return { config, outbound, hub, proxy, socks, dialed, get, errorOf, asked: () => proxy.requests.map(({ target }) => target) }
}

describe('behind a VPN that answers DNS from 198.18.0.0/15', () => {
  const dns = { 'good.example': ['fc00::7', '198.18.0.7'], 'other.example': ['198.19.0.8'] }

  it('reaches a stranger’s name on port 443, at the placeholder alone', async () => {
    const { get, dialed } = await on({ dns })
    expect([await get('https://good.example/'), dialed]).toEqual([200, ['198.18.0.7 443']])
  })

  it('refuses a literal address, plain HTTP and another port, also in a redirect', async () => {
    const { get, dialed } = await on({ dns })
    for (const [url, code] of [
      ['https://198.18.0.7/', 'forbidden'],
      ['http://other.example/', 'bad-request'],
      ['https://other.example:8443/', 'forbidden'],
    ] as const)
      expect([await get(url), await get(`https://good.example/?to=${url}`)], url).toEqual([code, code])
    expect(new Set(dialed)).toEqual(new Set(['198.18.0.7 443']))
  })

  it('allows no TURN server on another host than a relay', async () => {
    const { mail } = (await on({ dns })).outbound
    expect([await mail.allowsDirect('good.example'), await mail.allowsDirect(PUBLIC)]).toEqual([false, true])
  })
})

describe.each([
  ['a VPN', { dns: { 'good.example': ['198.18.0.7'], 'other.example': ['198.18.0.8'] } }],
  ['a proxy', { env: PROXY }],
])('where %s hides the address', (_, network) => {
  it('trusts only the bundled roots for a stranger’s host', async () => {
    const { get, errorOf } = await on({
      ...network,
      settings: { directories: ['https://other.example'] },
      adapters: onlyInSystemStore,
    })
    expect(await get('https://other.example/')).toBe(200)
    expect(await errorOf('https://good.example/')).toMatchObject({ reason: { kind: 'unknown-issuer' } })
  })

  it('allows another port only for the server that the user configured', async () => {
    const { get } = await on({ ...network, settings: { directories: ['https://good.example:8443'] } })
    expect([await get('https://good.example:8443/'), await get('https://good.example:9443/')]).toEqual([200, 'forbidden'])
  })

  it('follows the hub’s redirect with the system’s roots', async () => {
    const { get, hub } = await on({ ...network, settings: { modelsHub: 'https://good.example' }, adapters: onlyInSystemStore })
    expect(await get('https://good.example/?to=https://other.example/', hub)).toBe(200)
  })
})

describe('with DNS64', () => {
  it('judges the IPv4 address inside an answer', async () => {
    const dns = { 'good.example': ['64:ff9b::5db8:d70e', PUBLIC], 'other.example': ['64:ff9b::a00:1'] }
    const { get, dialed } = await on({ dns })
    expect([await get('https://good.example:8443/'), await get('https://other.example/')]).toEqual([200, 'forbidden'])
    expect(dialed).toEqual([`64:ff9b::5db8:d70e,${PUBLIC} 8443`])
  })

  it.each([
    ['64:ff9b::', '0.0.0.0'],
    ['64:ff9b::1', '0.0.0.1'],
    ['64:FF9B:0:0:0:0:7f00:0', '127.0.0.0'],
    ['64:ff9b::10.0.0.1', '10.0.0.1'],
    ['64:ff9b:1::808:808', '64:ff9b:1::808:808'],
  ])('reads %s as %s', (answer, address) => expect(behindNat64(answer)).toBe(address))
})

describe('where TLS is inspected', () => {
  const dns = { 'good.example': [PUBLIC] }

  it('trusts the system’s roots for a checked address', async () => {
    expect(await (await on({ dns, adapters: onlyInSystemStore })).get('https://good.example/')).toBe(200)
  })

  it('names an issuer that nothing trusts', async () => {
    const { errorOf } = await on({ dns, adapters: { authorities: undefined } })
    expect((await errorOf('https://good.example/')).detail).toMatch(/^The certificate is from “[\w. ]+”, which is not trusted/)
  })
})

describe('through a proxy', () => {
  const dns = { 'good.example': ['2606:4700::1111', PUBLIC], 'other.example': ['10.0.0.1'] }

  it('asks for the address that the guard checked, and for the next if that is down', async () => {
    const { get, proxy, dialed } = await on({ dns, env: PROXY })
    proxy.rules.status = (target) => (target.startsWith(PUBLIC) ? 503 : 200)
    expect(await get('https://good.example:8443/')).toBe(200)
    expect(proxy.requests).toEqual(
      [`${PUBLIC}:8443`, '[2606:4700::1111]:8443'].map((target) => ({ target, login: 'ada:hunter2' })),
    )
    expect(new Set(dialed)).toEqual(new Set(['10.0.0.8 3128']))
  })

  it('never asks for a private address or for loopback, also in a redirect', async () => {
    const { get, asked } = await on({ dns: { ...dns, localhost: ['127.0.0.1'] }, env: PROXY })
    for (const url of ['https://other.example/', 'https://10.0.0.1/', 'https://localhost/', 'https://[::1]/'])
      expect([await get(url), await get(`https://good.example/?to=${url}`)], url).toEqual(['forbidden', 'forbidden'])
    expect(new Set(asked())).toEqual(new Set([`${PUBLIC}:443`]))
  })

  it('asks for the name when DNS stays silent', async () => {
    const names = { addressesOf: () => new Promise<string[]>(() => {}) }
    const { get, asked } = await on({ env: { https_proxy: '10.0.0.8:3128' }, adapters: { names } })
    expect([await get('https://good.example/'), asked()]).toEqual([200, ['good.example:443']])
  })

  it('uses a SOCKS5 proxy from the system’s settings', async () => {
    const { get, socks } = await on({ adapters: { systemProxy: async () => 'SOCKS5 proxy.example:1080' } })
    expect([await get('https://good.example/'), socks.connections]).toMatchObject([200, [{ host: 'good.example' }]])
  })

  it('connects directly to a host in NO_PROXY, and to loopback peers', async () => {
    const { get, asked, dialed } = await on({
      dns,
      env: { ...PROXY, NO_PROXY: 'good.example' },
      settings: { allowLoopbackPeers: true },
    })
    await get('https://127.0.0.1/')
    expect([await get('https://good.example/'), asked()]).toEqual([200, []])
    expect(new Set(dialed)).toEqual(new Set(['127.0.0.1 443', `2606:4700::1111,${PUBLIC} 443`]))
  })

  it('still allows a relay’s TURN server, which is reached directly', async () => {
    const { mail } = (await on({ dns, env: PROXY })).outbound
    expect([await mail.allowsDirect('good.example'), await mail.allowsDirect('other.example')]).toEqual([true, false])
  })

  it('is not used in Tor-only mode', async () => {
    const { errorOf, dialed } = await on({ dns, env: PROXY, settings: { torOnly: true } })
    expect([(await errorOf('https://good.example/')).detail, dialed]).toEqual([expect.stringContaining('Tor is not running'), []])
  })

  it.each([
    [407, 'proxy-login'],
    [403, 'proxy-refused'],
    [502, 'proxy'],
  ])('names a %i as %s, without the password in the error or the configuration', async (status, kind) => {
    const { errorOf, proxy, config } = await on({ dns, env: PROXY })
    proxy.rules.status = () => status
    const error = await errorOf('https://good.example/')
    expect(error.reason).toEqual({ kind, name: 'proxy.example:3128' })
    expect(inspect([error, config], { depth: 10 })).not.toMatch(new RegExp(`hunter2|${btoa('ada:hunter2')}`))
  })

  it('keeps the password out of the error when a SOCKS5 proxy fails', async () => {
    const { errorOf } = await on({ env: { HTTPS_PROXY: 'socks5://ada:hunter2@proxy.example:3128' } })
    const error = await errorOf('https://good.example/')
    expect(error.reason.kind).toBe('proxy-unreachable')
    expect(inspect(error, { depth: 10 })).not.toContain('hunter2')
  })
})
