import { isIPv6 } from 'node:net'

/** The key that an address is counted under. An IPv6 subscriber has a whole /64 network, so it counts as one client. */
export function clientKey(address: string): string {
  if (!isIPv6(address)) return address
  const [head = [], tail = []] = new URL(`http://[${address.split('%')[0]}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) => half.split(':').flatMap((group) => (group ? Number.parseInt(group, 16) : [])))
  const groups = [...head, ...new Array<number>(8 - head.length - tail.length).fill(0), ...tail]
  const isMappedIpv4 = groups.slice(0, 6).join() === '0,0,0,0,0,65535'
  return isMappedIpv4
    ? groups
        .slice(6)
        .flatMap((group) => [group >> 8, group & 255])
        .join('.')
    : `${groups
        .slice(0, 4)
        .map((group) => group.toString(16))
        .join(':')}::`
}
