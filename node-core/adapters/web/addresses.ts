/** Classifies IP addresses as public or not, using the IANA special-purpose registries. */
import { BlockList, isIP } from 'node:net'

const special4 = [
  '0.0.0.0/8', // this network
  '10.0.0.0/8', // private
  '100.64.0.0/10', // carrier-grade NAT
  '127.0.0.0/8', // loopback
  '169.254.0.0/16', // link-local, and clouds' metadata
  '172.16.0.0/12', // private
  '192.0.0.0/24', // protocol assignments
  '192.0.2.0/24', // documentation
  '192.31.196.0/24', // AS112
  '192.52.193.0/24', // AMT
  '192.88.99.0/24', // 6to4 relays
  '192.168.0.0/16', // private
  '192.175.48.0/24', // AS112
  '198.18.0.0/15', // benchmarks
  '198.51.100.0/24', // documentation
  '203.0.113.0/24', // documentation
  '224.0.0.0/4', // multicast
  '240.0.0.0/4', // reserved, broadcast
]
/** Exceptions within global unicast (2000::/3). IPv4-mapped, NAT64, unique local, link-local and multicast are outside it. */
const special6 = [
  '2001::/23', // protocol assignments: Teredo, benchmarks, ORCHID
  '2001:db8::/32', // documentation
  '2002::/16', // 6to4: an IPv4 address inside
  '2620:4f:8000::/48', // AS112
  '3fff::/20', // documentation
]

function listOf(ranges: readonly string[], family: 'ipv4' | 'ipv6'): BlockList {
  const list = new BlockList()
  for (const range of ranges) {
    const [address, bits] = range.split('/') as [string, string]
    list.addSubnet(address, Number(bits), family)
  }
  return list
}
const refused4 = listOf(special4, 'ipv4')
const given6 = listOf(['2000::/3'], 'ipv6')
const refused6 = listOf(special6, 'ipv6')

/** Whether an IP address, in any notation, is publicly routable. */
export function isPublicAddress(address: string): boolean {
  const family = isIP(address)
  if (family === 4) return !refused4.check(address, 'ipv4')
  // An address with a zone id is link-local.
  if (family !== 6 || address.includes('%')) return false
  return given6.check(address, 'ipv6') && !refused6.check(address, 'ipv6')
}

const placeholders = listOf(['198.18.0.0/15'], 'ipv4')
const nat64 = listOf(['64:ff9b::/96'], 'ipv6')

/** Clash, sing-box and Surge answer every DNS query from this range, and resolve the name themselves when it is dialled. */
export const isVpnPlaceholder = (address: string): boolean => isIP(address) === 4 && placeholders.check(address, 'ipv4')

/** The IPv4 address inside a DNS64 answer (RFC 6052). Any other address is returned as it is. */
export function behindNat64(address: string): string {
  if (isIP(address) !== 6 || address.includes('%') || !nat64.check(address, 'ipv6')) return address
  // A URL has the address in its shortest hexadecimal form.
  const groups = new URL(`http://[${address}]`).hostname.slice('[64:ff9b::'.length, -1).split(':')
  return Buffer.from(
    ['', ...groups]
      .slice(-2)
      .map((group) => group.padStart(4, '0'))
      .join(''),
    'hex',
  ).join('.')
}
