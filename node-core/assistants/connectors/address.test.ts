import { expect, it } from 'vitest'
import { traitsOf } from '../../contract/tunnel.ts'
import { checkAddress } from './address.ts'

const ssh = { provider: 'ssh', target: 'me@example.org' }
const url = 'https://node.example'

it.each([
  ['no address', {}, { url: null, problem: 'none' }],
  ['plain HTTP', { publicUrl: 'http://node.example' }, { url: null, problem: 'not-public' }],
  ['a name on the local network', { publicUrl: 'https://desk.local' }, { url: null, problem: 'not-public' }],
  ['an IP address', { publicUrl: 'https://[2001:db8::1]' }, { url: null, problem: 'not-public' }],
  ['an onion address', { choice: { provider: 'tor' }, url: 'http://a.onion' }, { url: null, problem: 'not-public' }],
  ['a temporary tunnel', { choice: { provider: 'cloudflared' }, url }, { url: null, problem: 'temporary' }],
  ['another port', { publicUrl: `${url}:8443` }, { url: `${url}:8443/mcp`, problem: 'port' }],
  ['a name without public IPv4', { publicUrl: url, ipv4: false }, { problem: 'no-ipv4', readers: 'proxy' }],
  ['a tailnet’s name', { choice: { provider: 'tailscale' }, url, ipv4: false }, { problem: null, readers: 'nobody' }],
  ['a tunnel that is reconnecting', { choice: ssh, url, state: 'connecting' }, { problem: 'down' }],
  ['an address of another node', { publicUrl: url, reachability: 'other-node' }, { problem: 'down' }],
  ['an SSH tunnel', { choice: ssh, url }, { url: `${url}/mcp`, problem: null, readers: 'server' }],
  ['a tunnel beside another port', { publicUrl: 'https://a.example:8443', choice: ssh, url }, { url: `${url}/mcp` }],
])('judges %s', async (_, { publicUrl, choice, url = null, state = 'up', ipv4 = true, reachability = 'reachable' }, expected) => {
  const tunnel = { status: () => ({ url, state, choice, traits: choice && traitsOf(choice) }), probe: async () => reachability }
  expect(await checkAddress({ publicUrl }, { tunnel, hasPublicIpv4: async () => ipv4 })).toMatchObject(expected)
})
