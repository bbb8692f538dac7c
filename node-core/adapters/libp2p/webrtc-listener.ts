/**
 * webrtc-direct listeners that outlive their peer. Closing the native listener during a handshake can crash the process, and
 * it cannot bind a port twice. So a stopped peer's listener ignores handshakes until the next peer with that key takes it over.
 */
import {
  type CreateListenerOptions,
  type Listener,
  type ListenerEvents,
  type Transport,
  TypedEventEmitter,
  type Upgrader,
} from '@libp2p/interface'
import { webRTCDirect } from '@libp2p/webrtc'
import type { Multiaddr } from '@multiformats/multiaddr'
import { VivimError } from '../../contract/errors.ts'

interface Socket {
  readonly peer: string
  listener?: Listener
  upgrader: Upgrader | undefined
}
const sockets = new Map<string, Socket>()

const stoppedUpgrader: Partial<Upgrader> = {
  createInboundAbortSignal: () => Object.assign(AbortSignal.abort(), { clear() {} }),
  upgradeInbound: () => Promise.reject(new VivimError('network-off')),
}
/** Passes every call to the upgrader of the peer that holds the socket now. */
const currentUpgrader = (socket: Socket): Upgrader =>
  new Proxy({} as Upgrader, {
    get(_, name) {
      const upgrader = socket.upgrader ?? stoppedUpgrader
      return Reflect.get(upgrader, name)?.bind?.(upgrader)
    },
  })

export const lastingWebRtcDirect: typeof webRTCDirect = (init) => (components) => {
  const peer = `${components.peerId}`

  async function open(address: Multiaddr, socket: Socket): Promise<Listener> {
    const upgrader = currentUpgrader(socket)
    const own = new Proxy(components, { get: (target, name) => (name === 'upgrader' ? upgrader : Reflect.get(target, name)) })
    const transport: Transport & { start?(): Promise<void> } = webRTCDirect(init)(own)
    await transport.start?.()
    const listener = transport.createListener({ upgrader })
    await listener.listen(address)
    return listener
  }

  function createListener({ upgrader }: CreateListenerOptions): Listener {
    const events = new TypedEventEmitter<ListenerEvents>()
    let held: Socket | undefined
    const listener: Pick<Listener, 'listen' | 'getAddrs' | 'updateAnnounceAddrs' | 'close'> = {
      async listen(address) {
        const key = `${peer} ${address}`
        held = sockets.get(key) ?? { peer, upgrader }
        held.upgrader = upgrader
        held.listener ??= await open(address, held)
        sockets.set(key, held)
        events.safeDispatchEvent('listening')
      },
      getAddrs: () => held?.listener?.getAddrs() ?? [],
      updateAnnounceAddrs: (addresses) => held?.listener?.updateAnnounceAddrs(addresses),
      async close() {
        if (held?.upgrader === upgrader) held.upgrader = undefined
        held = undefined
        events.safeDispatchEvent('close')
      },
    }
    return Object.assign(events, listener)
  }
  return Object.assign(webRTCDirect(init)(components), { createListener })
}

/** Permanently closes a stopped peer's listeners. */
export function closeListeners(peer: string): void {
  for (const [key, socket] of sockets) {
    if (socket.peer !== peer) continue
    sockets.delete(key)
    // It resolves only when every connection has reported its end, which a broken handshake may never do.
    socket.listener?.close().catch(() => {})
  }
}
