/** Makes a WebRTC offer with a STUN server that has a name, stops as a node does, and prints the offer. */
import { generateKeyPairSync } from 'node:crypto'
import { startPeer } from '../../../node-core/adapters/libp2p/peer.ts'

const peer = await startPeer({
  key: generateKeyPairSync('ed25519').privateKey,
  listen: ['/ip4/0.0.0.0/tcp/0', '/ip4/0.0.0.0/udp/0/webrtc-direct'],
  records: { check() {}, compare: () => 0 },
})
const offer = await peer.webRtc?.offer(peer.id, [{ urls: ['stun:stun.example:3478'] }])
await peer.stop()
await peer.release()
process.stdout.write(offer?.sdp ?? '', () => process.exit())
