/** Finds STUN servers for hole punching. No third-party server is used unless the user chose one. */
import { callRpc, type PeerHost, stunServersOf, within } from '../p2p/index.ts'
import { relayInfo } from './protocol.ts'

/** Asks the relays that carry a connection now, so that a node without a relay can use its contact's. */
export async function findStunServers(host: PeerHost): Promise<string[]> {
  const peer = await host.peer()
  const { relays } = host.settings()
  const stunServers = stunServersOf(host.settings())
  if (stunServers.length > 0) return stunServers.map((server) => `stun:${server}`)
  const connections = peer.connections()
  const routes = [
    ...relays,
    ...connections.flatMap(({ path, address }) => (path === 'relay' ? address.split('/p2p-circuit', 1) : [])),
  ]
  const inUse = connections.filter(({ id }) => routes.some((route) => route.endsWith(id))).slice(0, 8)
  const found = inUse.map(async ({ id, address }) => {
    const info = await callRpc(peer, { id }, relayInfo, null, within(peer, 5000)).catch(() => undefined)
    const [, kind, name] = address.split('/')
    return info?.stunPort ? [`stun:${kind === 'ip6' ? `[${name}]` : name}:${info.stunPort}`] : []
  })
  return (await Promise.all(found)).flat()
}
