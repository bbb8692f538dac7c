/** Decides which multiaddrs may be dialled. Strangers supply addresses through contact cards, the DHT and mDNS. */
import { lookup } from 'node:dns/promises'
import { BlockList, isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { LRUCache } from 'lru-cache'
import type { PeerOptions } from '../../ports/p2p.ts'
import { isPublicAddress } from '../web/addresses.ts'

export interface AddressPolicy {
  mayDial(address: string): boolean
  mayAccept(address: string): boolean
  /** Whether the address is on this machine or one of its subnets. */
  isLocal(address: string): boolean
  /** Notes an address on the local network that announced itself, so that it may be dialled even without `dialsSubnets`. */
  addNeighbour(address: string): void
  /** The permitted forms of an address. An untrusted host name is replaced by its IP addresses, so it cannot be rebound. */
  pin(address: string): Promise<string[]>
}
interface Machine {
  subnets(): string[]
  lookup(name: string): Promise<string[]>
}

const thisMachine: Machine = {
  subnets: () =>
    Object.values(networkInterfaces()).flatMap((all = []) => all.flatMap((one) => (one.internal ? [] : (one.cidr ?? [])))),
  lookup: async (name) => (await lookup(name, { all: true })).map(({ address }) => address),
}

const hostOf = (address: string): string => address.split('/')[2] ?? ''
const socketOf = (address: string): string => address.split('/', 5).join('/')
const familyOf = (ip: string): 'ipv4' | 'ipv6' => (isIP(ip) === 6 ? 'ipv6' : 'ipv4')
/** Nodes have TCP and QUIC. An older node can crash if its webrtc-direct listener is closed during a handshake. */
const isForBrowsers = (address: string): boolean => address.includes('/webrtc-direct')
export const isLoopback = (address: string): boolean => /^\/(ip4\/127\.|ip6\/::1\/)/.test(address)
export const isLinkLocal = (address: string): boolean => /^\/(ip4\/169\.254\.|ip6\/fe[89ab].:|ip6zone\/)/i.test(address)
export const isPublic = (address: string): boolean => address.startsWith('/ip') && isPublicAddress(hostOf(address))

export function createAddressPolicy(
  {
    internet = false,
    trusted = [],
    allowLoopback,
    listen,
    dialsSubnets = () => true,
  }: Pick<PeerOptions, 'internet' | 'dialsSubnets' | 'trusted' | 'allowLoopback' | 'listen'>,
  machine: Machine = thisMachine,
): AddressPolicy {
  const loopback = allowLoopback === true || listen.some(isLoopback)
  const sockets = new Set(trusted.map(socketOf))
  // A dnsaddr record refers to hosts below its own name.
  const zones = trusted.filter((address) => address.startsWith('/dnsaddr/')).map((address) => `.${hostOf(address)}`)
  const isTrusted = (address: string): boolean =>
    sockets.has(socketOf(address)) || (address.startsWith('/dns') && zones.some((zone) => hostOf(address).endsWith(zone)))

  const neighbours = new LRUCache<string, true>({ max: 1024 })

  function isOnLink(address: string): boolean {
    const host = hostOf(address)
    if (!address.startsWith(`/ip${isIP(host)}/`) || isLinkLocal(address)) return false
    const subnets = new BlockList()
    for (const [ip = '', bits] of machine.subnets().map((subnet) => subnet.split('/')))
      if (isIP(ip) === isIP(host)) subnets.addSubnet(ip, Number(bits), familyOf(ip))
    return subnets.check(host, familyOf(host))
  }
  const isLocal = (address: string): boolean => isLoopback(address) || isOnLink(address)
  const isPermitted = (address: string): boolean =>
    isOnLink(address) ? dialsSubnets() || neighbours.has(socketOf(address)) : internet && isPublic(address)
  const mayDial = (address: string): boolean =>
    isTrusted(address) || (isLoopback(address) ? loopback : !isForBrowsers(address) && isPermitted(address))

  return {
    mayDial,
    isLocal,
    addNeighbour: (address) => void neighbours.set(socketOf(address), true),
    mayAccept: (address) => internet || isLocal(address),
    async pin(address) {
      if (mayDial(address)) return [address]
      const [, name, rest] = /^\/dns[46]?\/([^/]+)(\/.*)$/.exec(address) ?? []
      if (!internet || name === undefined) return []
      const ips = await machine.lookup(name).catch(() => [])
      return ips
        .map((ip) => `/ip${isIP(ip)}/${ip}${rest}`)
        .filter(mayDial)
        .slice(0, 4)
    },
  }
}
