/** Dials each address with a new peer, and prints the pings' outcomes. */
import { noise } from '@libp2p/noise'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { webRTCDirect } from '@libp2p/webrtc'
import { webSockets } from '@libp2p/websockets'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'

const outcomes: string[] = []
for (const address of process.argv.slice(2)) {
  const peer = await createLibp2p({
    transports: [tcp(), webSockets(), webRTCDirect({ rtcConfiguration: { iceServers: [] } })],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionGater: { denyDialMultiaddr: () => false },
    services: { ping: ping() },
  })
  const pinged = peer.services.ping.ping(multiaddr(address), { signal: AbortSignal.timeout(60_000) })
  outcomes.push(await pinged.then(() => 'answered', String))
}
// WebRTC's native handles can keep the process alive.
process.stdout.write(JSON.stringify(outcomes), () => process.kill(process.pid, 'SIGKILL'))
