/** A host behind a TLS proxy, and a node at home that can dial that proxy and has no address of its own. All is on loopback. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { createServer } from 'node:tls'
import { directDialer } from '../../../node-core/adapters/web/connections.ts'
import type { OutboundAdapters } from '../../../node-core/app/network/outbound.ts'
import { type SocialNode, type SocialOptions, socialNode } from './social-node.ts'

export const pem = (name: string): string => readFileSync(join(import.meta.dirname, `../../fixtures/tls/${name}.pem`), 'utf8')
export const hostSettings = { publicUrl: 'https://good.example', allowLoopbackPeers: false, rateLimit: 100_000 }

/** Gives each connection to the next of the host's processes. */
export async function tlsProxy(...processes: { url: string }[]) {
  const sockets = new Set<Socket>()
  let count = 0
  const server = createServer({ cert: pem('certificate'), key: pem('key'), noDelay: true }, (socket) => {
    const port = Number(new URL(processes[count++ % processes.length]?.url ?? '').port)
    sockets.add(socket)
    pipeline(socket, connect({ port, host: '127.0.0.1', noDelay: true }), socket, () => sockets.delete(socket))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose](): void {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}

/** Every name passes the address guard, and every connection goes to one loopback port. */
export const throughProxy = (port: number): OutboundAdapters => ({
  authorities: pem('certificate'),
  names: { addressesOf: async () => ['93.184.215.14'] },
  dial: (_, signal) => directDialer({ host: '127.0.0.1', port, addresses: ['127.0.0.1'] }, signal),
})

export async function nodeAtHome(proxyPort: number, { settings, outbound }: SocialOptions = {}): Promise<SocialNode> {
  const node = await socialNode({
    handle: 'home',
    settings: { allowLoopbackPeers: false, ...settings },
    outbound: { ...throughProxy(proxyPort), ...outbound },
  })
  // The setting would also start a peer.
  node.onStart(({ delivery }) => delivery.setMode('internet'))
  return node
}
