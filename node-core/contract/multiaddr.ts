/** The multiaddrs that a user may configure. They are checked without loading libp2p. */
import { z } from 'zod'

const PEER_ID = '(?:12D3KooW|Qm)[1-9A-HJ-NP-Za-km-z]{44}'
const TRANSPORT = String.raw`tcp/\d{1,5}(?:/(?:ws|wss|tls/ws))?|udp/\d{1,5}/(?:quic-v1|webrtc-direct(?:/certhash/[\w-]+)?)`
const SOCKET = `/(?:ip[46]|dns[46]?)/[^/]+/(?:${TRANSPORT})`

function hasValidHostAndPort(text: string): boolean {
  const [, kind, host, , port] = text.split('/')
  const schema = kind === 'ip4' ? z.ipv4() : kind === 'ip6' ? z.ipv6() : z.hostname()
  return schema.safeParse(host).success && (kind === 'dnsaddr' || Number(port) <= 65_535)
}
const matching = (pattern: string, example: string): z.ZodString =>
  z
    .string()
    .max(256)
    .refine((text) => new RegExp(`^${pattern}$`).test(text) && hasValidHostAndPort(text), `must be a multiaddr like ${example}`)

export const peerId = z.string().regex(new RegExp(`^${PEER_ID}$`))
export const listenAddress = matching(`(?=/ip)${SOCKET}`, '/ip4/0.0.0.0/tcp/4748')
export const announceAddress = matching(SOCKET, '/dns/relay.example.org/tcp/4748')
export const peerAddress = matching(
  `(?:${SOCKET}|/dnsaddr/[^/]+)/p2p/${PEER_ID}`,
  '/dns/relay.example.org/tcp/4748/p2p/12D3KooW…',
)

/** The peer that a {@link peerAddress} names. */
export const targetOf = (address: string): { id: string; addresses: string[] } => ({
  id: address.slice(address.lastIndexOf('/') + 1),
  addresses: [address],
})
