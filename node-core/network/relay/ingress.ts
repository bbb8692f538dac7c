/** Gives members host names, and finds the member for a visitor's connection. */
import { createHash } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { FeatureContext } from '../../base/feature.ts'
import { VivimError } from '../../contract/errors.ts'
import { toBase32 } from '../../contract/ids.ts'
import type { Peer } from '../../ports/p2p.ts'
import { frame, serveRpc, within } from '../p2p/index.ts'
import { claimIngress, INGRESS_PROTOCOL, MAX_INGRESS_STREAMS } from './protocol.ts'
import { isMember } from './server.ts'

type IngressSettings = FeatureContext['config']

/** A name follows from the peer id or the operator's list, so nobody can take another's, and the relay stores nothing. */
function hostnameOf({ ingressDomain, ingressNames }: IngressSettings, peer: string): string {
  const assigned = ingressNames.find((entry) => entry.endsWith(`=${peer}`))?.split('=')[0]
  return assigned ?? `${toBase32(createHash('sha256').update(peer).digest()).slice(0, 20)}.${ingressDomain}`
}

export interface Ingress {
  /** `port` is the public one. */
  serve(peer: Peer, port: number): Promise<void>
  /** Errors: `not-found`, `too-many-requests`, `peer-unreachable`. */
  open(serverName: string, client: string): Promise<Duplex>
}

export function createIngress(config: IngressSettings): Ingress {
  const routes = new Map<string, { peer: Peer; member: string; streams: number }>()
  return {
    async serve(peer, port) {
      routes.clear()
      peer.onDisconnect((member) => {
        const hostname = hostnameOf(config, member)
        if (routes.get(hostname)?.member === member && !peer.isConnected(member)) routes.delete(hostname)
      })
      await serveRpc(peer, claimIngress, (_, member) => {
        if (!isMember(config, member)) throw new VivimError('forbidden')
        const hostname = hostnameOf(config, member)
        if (!routes.has(hostname) && peer.isConnected(member)) routes.set(hostname, { peer, member, streams: 0 })
        return { hostname, port }
      })
    },
    async open(serverName, client) {
      const route = routes.get(serverName)
      if (!route) throw new VivimError('not-found')
      if (route.streams >= MAX_INGRESS_STREAMS) throw new VivimError('too-many-requests')
      const release = (): void => void route.streams--
      route.streams++
      try {
        const stream = await route.peer.open({ id: route.member }, INGRESS_PROTOCOL, within(route.peer, 15_000))
        stream.once('close', release).write(frame({ client }))
        return stream
      } catch (error) {
        release()
        throw error
      }
    },
  }
}
