/** The peer's public addresses on the home router. */
import { setTimeout as delay } from 'node:timers/promises'
import { keepPortsMapped, type Port } from '../upnp/port-mapper.ts'
import { isLoopback, isPublic } from './address-policy.ts'

/** Maps the TCP, WebSocket and QUIC ports among `listening` until `stopped` aborts. */
export async function keepAddressesMapped(
  listening: readonly string[],
  onChange: (addresses: string[]) => void,
  stopped: AbortSignal,
): Promise<void> {
  const sockets = new Map<string, Port & { rest: string }>()
  for (const address of listening.filter((one) => !isLoopback(one) && !isPublic(one))) {
    const [, protocol, port, rest = ''] = /^\/ip4\/[^/]+\/(tcp|udp)\/(\d+)(\/ws|\/quic-v1)?(?:\/p2p\/\w+)?$/.exec(address) ?? []
    if (protocol === 'tcp' || protocol === 'udp') sockets.set(`${protocol}/${port}`, { protocol, port: Number(port), rest })
  }
  if (sockets.size === 0) return
  await keepPortsMapped({
    ports: [...sockets.values()],
    stopped,
    now: Date.now,
    sleep: (milliseconds) => delay(milliseconds, undefined, { signal: stopped, ref: false }).catch(() => {}),
    onChange: (mappings) =>
      onChange(
        mappings.map(
          ({ externalHost, externalPort, protocol, port }) =>
            `/ip4/${externalHost}/${protocol}/${externalPort}${sockets.get(`${protocol}/${port}`)?.rest}`,
        ),
      ),
  })
}
