/** Chooses the addresses to announce. Identify carries each twice within 8 KiB, and DCUtR once within 4 KiB. */
import type { Multiaddr } from '@multiformats/multiaddr'
import { isPublic } from './address-policy.ts'

const MAX_BYTES = 3000
const FIELD_OVERHEAD_BYTES = 4
const TRANSPORTS = [/\/tcp\/\d+\/p2p\//, /\/quic-v1\/p2p\//, /\/wss?\/p2p\//]
/** The transports that a paired phone can dial. Its browser may allow only one of the two. */
const BROWSER_TRANSPORTS = [/^\/ip[46]\/.*\/webrtc-direct\/certhash\//, /^\/ip[46]\/.*\/webtransport\/certhash\//]
/** Their certificate hashes make these addresses long, and a phone keeps four of each kind. */
const MAX_BROWSER_RELAYS = 4

/** The peer id of the relay that an address leads through. */
export const relayOf = (address: string): string | undefined => /\/p2p\/(\w+)\/p2p-circuit/.exec(address)?.[1]

const isOnInternet = (address: string): boolean => isPublic(address) || address.startsWith('/dns')
const isIpv6 = (address: string): boolean => /^\/(ip6|dns6)\//.test(address)
function rankOf(address: string): number {
  const transport = TRANSPORTS.findIndex((pattern) => pattern.test(address))
  return (isOnInternet(address) ? 0 : 8) + 2 * (transport < 0 ? TRANSPORTS.length : transport) + Number(isIpv6(address))
}

/** A relay's best address, and one in the other IP version if it has one. kubo lists a dozen or more. */
function twoOf([best = '', ...others]: string[]): string[] {
  const second = others.find((one) => isOnInternet(one) && isIpv6(one) !== isIpv6(best)) ?? others[0]
  return second ? [best, second] : [best]
}

/** A relay's best address for each transport of browsers. */
const forBrowsers = (group: string[]): string[] =>
  BROWSER_TRANSPORTS.flatMap((pattern) => group.find((one) => pattern.test(one) && !one.includes('/p2p-circuit/webrtc')) ?? [])

/** Keeps the given order. If they do not all fit, relayed addresses are kept first and private ones last. */
export function chooseAnnounced(addresses: readonly Multiaddr[]): Multiaddr[] {
  const byText = new Map(addresses.map((one) => [`${one}`, one]))
  const ranked = [...byText.keys()].sort((a, b) => rankOf(a) - rankOf(b))
  const groups = Map.groupBy(ranked, relayOf)
  const relays = [...groups].flatMap(([relay, group]) => (relay ? [group] : []))
  const dialable = relays.map(forBrowsers).filter((group) => group.length > 0)
  const relayed = new Set([...relays.flatMap(twoOf), ...dialable.slice(0, MAX_BROWSER_RELAYS).flat()])
  let bytes = 0
  const chosen = new Set(
    [...relayed, ...(groups.get(undefined) ?? [])].filter((text) => {
      bytes += (byText.get(text)?.bytes.length ?? 0) + FIELD_OVERHEAD_BYTES
      return bytes <= MAX_BYTES
    }),
  )
  return [...byText].flatMap(([text, address]) => (chosen.has(text) ? [address] : []))
}
