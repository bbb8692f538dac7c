/** Reads forwarding headers, from trusted proxies only. */

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { BlockList, isIP } from 'node:net'

/** Builds a matcher for IP addresses and CIDR ranges. Handles IPv4-mapped IPv6. */
export function addressList(ranges: readonly string[]): (address: string | undefined) => boolean {
  if (ranges.length === 0) return () => false
  const list = new BlockList()
  for (const range of ranges) {
    const [address = '', bits] = range.split('/')
    const family = isIP(address) === 6 ? 'ipv6' : 'ipv4'
    if (bits === undefined) list.addAddress(address, family)
    else list.addSubnet(address, Number(bits), family)
  }
  return (address) => {
    const plain = address?.replace(/^::ffff:(?=\d+\.)/i, '').replace(/%.*$/, '') ?? ''
    const version = isIP(plain)
    return version !== 0 && list.check(plain, version === 6 ? 'ipv6' : 'ipv4')
  }
}

/** True for an address or a range of them. */
export function isAddressRange(text: string): boolean {
  const [address = '', bits, more] = text.split('/')
  const version = isIP(address)
  if (version === 0 || more !== undefined) return false
  return bits === undefined || (/^\d{1,3}$/.test(bits) && Number(bits) <= (version === 6 ? 128 : 32))
}

/** A request's host and TLS status from the client's point of view. */
export interface ClientView {
  readonly host: string | undefined
  readonly secure: boolean
}

/** Applies `X-Forwarded-*` if the sender is trusted. Uses the last value, which the nearest proxy set. */
export function clientViewOf(
  headers: IncomingHttpHeaders,
  socket: { readonly remoteAddress?: string | undefined; readonly encrypted?: boolean },
  trusted: (address: string | undefined) => boolean,
): ClientView {
  const own = { host: headers.host, secure: socket.encrypted === true }
  if (!trusted(socket.remoteAddress)) return own
  const host = lastValue(headers['x-forwarded-host'])
  const scheme = lastValue(headers['x-forwarded-proto'])
  return { host: host ?? own.host, secure: scheme === undefined ? own.secure : scheme.toLowerCase() === 'https' }
}

export const lastValue = (header: string | string[] | undefined): string | undefined =>
  [header ?? []].flat().join(',').split(',').at(-1)?.trim() || undefined

/** Whether a request shows that a proxy made it. A bare nginx adds no header, but speaks HTTP/1.0, which no current client does. */
export const looksProxied = ({ headers, httpVersion }: Pick<IncomingMessage, 'headers' | 'httpVersion'>): boolean =>
  httpVersion === '1.0' || proxyHeaders.some((name) => headers[name] !== undefined)

const proxyHeaders = ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-host', 'x-forwarded-proto', 'x-real-ip'] as const
