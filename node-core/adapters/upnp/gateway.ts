/**
 * A UPnP client for home routers: Internet Gateway Device versions 1 and 2, over IPv4. It is our own because `@libp2p/upnp-nat`
 * 4.0 found only version 2 routers, and doubled the number of its refresh requests every hour.
 */
import { createSocket } from 'node:dgram'
import { on, once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { BlockList } from 'node:net'
import { networkInterfaces } from 'node:os'

const MULTICAST = '239.255.255.250'
const SEARCH_MS = 3000
const REQUEST_TIMEOUT_MS = 5000
const MAX_RESPONSE_BYTES = 128 << 10
const SERVICE = /^urn:schemas-upnp-org:service:WAN(IP|PPP)Connection:[12]$/

export interface Gateway {
  /** This machine's address on the router's network. */
  readonly client: string
  /** Runs an action, and returns a reader of the response's fields. Error: {@link UpnpError} or a network error. */
  run(action: string, fields: Record<string, string | number>, signal?: AbortSignal): Promise<(name: string) => string>
}

/** The router answered with a UPnP error code. */
export class UpnpError extends Error {
  readonly code: number
  constructor(code: number) {
    super(`The router answered with UPnP error ${code}.`)
    this.code = code
  }
}

const fieldOf = (xml: string, name: string): string =>
  new RegExp(`<(?:\\w{1,16}:)?${name}(?: [^<>]{0,200})?>([^<]{0,500})<`).exec(xml)?.[1]?.trim() ?? ''

/** Follows no redirects and uses no proxy. */
async function exchange(url: URL, signal?: AbortSignal, post?: { action: string; body: string }): Promise<string> {
  const timeout = AbortSignal.timeout(REQUEST_TIMEOUT_MS)
  const sent = request(url, {
    agent: false,
    signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    ...(post && { method: 'POST', headers: { 'Content-Type': 'text/xml; charset="utf-8"', 'SOAPAction': `"${post.action}"` } }),
  }).on('error', () => {})
  const [response] = (await once(sent.end(post?.body), 'response')) as [IncomingMessage]
  let text = ''
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk
    if (text.length > MAX_RESPONSE_BYTES) throw new RangeError('The router’s response is too large.')
  }
  if (response.statusCode !== 200) throw new UpnpError(Number(fieldOf(text, 'errorCode')))
  return text
}

/** The control addresses in a description. Those on another host are dropped, so a device cannot aim requests elsewhere. */
export function servicesIn(description: string, location: URL): { type: string; control: URL }[] {
  return description.split('<service>').flatMap((service) => {
    const type = fieldOf(service, 'serviceType')
    const control = URL.parse(fieldOf(service, 'controlURL'), fieldOf(description, 'URLBase') || location.href)
    return SERVICE.test(type) && control?.protocol === 'http:' && control.hostname === location.hostname
      ? [{ type, control }]
      : []
  })
}

function gatewayAt({ type, control }: { type: string; control: URL }, client: string): Gateway {
  return {
    client,
    async run(action, fields, signal) {
      const values = Object.entries(fields).map(([name, value]) => `<${name}>${value}</${name}>`)
      const body =
        '<?xml version="1.0"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" ' +
        's:encodingStyle="http://schemas.xmlsoap.org/soap/encoding/">' +
        `<s:Body><u:${action} xmlns:u="${type}">${values.join('')}</u:${action}></s:Body></s:Envelope>`
      const response = await exchange(control, signal, { action: `${type}#${action}`, body })
      return (name) => fieldOf(response, name)
    },
  }
}

/** Node cannot read the default route. Home routers take the first or the last address of their subnet. */
export function likelyRouters(client: string, prefixLength: number): string[] {
  if (prefixLength > 30) return []
  const size = 2 ** (32 - prefixLength)
  const network = Math.floor(Buffer.from(client.split('.').map(Number)).readUInt32BE() / size) * size
  return [network + 1, network + size - 2]
    .map((address) => [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.'))
    .filter((address) => address !== client)
}

async function searchFrom(client: string, prefixLength: number, outer: AbortSignal): Promise<Gateway> {
  const subnet = new BlockList()
  subnet.addSubnet(client, prefixLength)
  const signal = AbortSignal.any([outer, AbortSignal.timeout(SEARCH_MS)])
  await using socket = createSocket('udp4').on('error', () => {})
  await once(socket.bind(0, client), 'listening')
  socket.setMulticastInterface(client)
  // Unicast comes first. Some networks drop multicast, and a firewall on this machine admits only replies to a unicast.
  for (const host of [...likelyRouters(client, prefixLength), MULTICAST])
    for (const version of [2, 1]) {
      const target = `urn:schemas-upnp-org:device:InternetGatewayDevice:${version}`
      const search = `M-SEARCH * HTTP/1.1\r\nHOST: ${MULTICAST}:1900\r\nMAN: "ssdp:discover"\r\nMX: 1\r\nST: ${target}\r\n\r\n`
      socket.send(search, 1900, host, () => {})
    }
  const asked = new Set<string>()
  for await (const [message, { address }] of on(socket, 'message', { signal })) {
    const location = URL.parse(/^location: *(\S+)/im.exec(`${message}`)?.[1] ?? '')
    if (location?.protocol !== 'http:' || location.hostname !== address || !subnet.check(address)) continue
    if (asked.has(location.href)) continue
    asked.add(location.href)
    for (const service of servicesIn(await exchange(location, outer).catch(() => ''), location)) {
      // Routers list connections that they do not use. Those have no address.
      const gateway = gatewayAt(service, client)
      const field = await gateway.run('GetExternalIPAddress', {}, outer).catch(() => undefined)
      if (field?.('NewExternalIPAddress').match(/^[1-9]/)) return gateway
    }
  }
  throw new Error('No router answered.')
}

/** This machine's IPv4 networks, as `address/prefix`. */
export const localNetworks = (): string[] =>
  Object.values(networkInterfaces()).flatMap((all = []) =>
    all.flatMap(({ family, internal, cidr }) => (family === 'IPv4' && !internal && cidr ? [cidr] : [])),
  )

/** The first router that answers on one of this machine's networks. */
export const findGateway = (signal: AbortSignal): Promise<Gateway | undefined> =>
  Promise.any(
    localNetworks()
      .map((network) => network.split('/'))
      .map(([address = '', bits]) => searchFrom(address, Number(bits), signal)),
  ).catch(() => undefined)
