/** The self-test's checks of the two transports that have native modules. Each makes one connection on loopback. */
import { identify } from '@libp2p/identify'
import { ping } from '@libp2p/ping'
import { createLibp2p } from 'libp2p'
import type { DataChannel, PeerConnection } from 'node-datachannel'
import { optionalTransport } from './optional-transport.ts'
import { supportsWebRtc } from './webrtc-support.ts'

type Outcome = Promise<{ unavailable: string } | undefined>

const notLoaded = (cause: unknown): never => {
  throw new Error('Its native module could not be loaded. Reinstall VIVIM.', { cause })
}

export async function checkQuic(signal: AbortSignal): Outcome {
  const { quic } = await import('@chainsafe/libp2p-quic').catch(notLoaded)
  let isRefused = false
  const create = (listen: string[]) =>
    createLibp2p({
      start: false,
      addresses: { listen },
      transports: [
        optionalTransport(quic({ ipv6: false }), () => {
          isRefused = true
        }),
      ],
      services: { identify: identify(), ping: ping() },
    })
  const [server, client] = [await create(['/ip4/127.0.0.1/udp/0/quic-v1']), await create([])]
  if (isRefused) return { unavailable: 'This system refuses QUIC’s sockets. VIVIM uses its other transports.' }
  try {
    await Promise.all([server.start(), client.start()])
    await client.services.ping.ping(server.getMultiaddrs(), { signal })
    return undefined
  } finally {
    await Promise.all([client.stop(), server.stop()])
  }
}

export async function checkWebRtc(signal: AbortSignal): Outcome {
  if (!(await supportsWebRtc())) return { unavailable: 'WebRTC does not run on this system. VIVIM uses its other transports.' }
  const native = await import('node-datachannel').catch(notLoaded)
  const create = (name: string) => new native.PeerConnection(name, { iceServers: [], bindAddress: '127.0.0.1' })
  const [caller, callee] = [create('caller'), create('callee')]
  const channels: DataChannel[] = []
  function signalTo(from: PeerConnection, to: PeerConnection): void {
    from.onLocalDescription((sdp, type) => to.setRemoteDescription(sdp, type))
    from.onLocalCandidate((candidate, mid) => to.addRemoteCandidate(candidate, mid))
  }
  try {
    await new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason))
      signalTo(caller, callee)
      signalTo(callee, caller)
      caller.onStateChange((state) => state === 'failed' && reject(new Error('No connection could be made on loopback.')))
      callee.onDataChannel((channel) => {
        channels.push(channel)
        channel.onMessage(resolve)
      })
      const channel = caller.createDataChannel('self-test')
      channels.push(channel)
      channel.onOpen(() => channel.sendMessage('hello'))
    })
    return undefined
  } finally {
    for (const open of [...channels, caller, callee]) open.close()
  }
}
