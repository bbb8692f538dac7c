/** Restarts a peer again and again while a second process is in the middle of webrtc-direct handshakes with it. */
import { fork } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { noise } from '@libp2p/noise'
import { webRTCDirect } from '@libp2p/webrtc'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { startPeer } from '../../../node-core/adapters/libp2p/peer.ts'

if (process.argv[2] === 'visitor') {
  const visitor = await createLibp2p({
    transports: [webRTCDirect({ rtcConfiguration: { iceServers: [] } })],
    connectionEncrypters: [noise()],
    connectionGater: { denyDialMultiaddr: () => false },
  })
  // Unlike `visitor.dial`, this does not merge dials to one peer.
  const transports = Reflect.get(visitor, 'components').transportManager
  process.on('message', async (address: string) => {
    const dial = () => transports.dial(multiaddr(address), { signal: AbortSignal.timeout(2000) })
    const dials = Array.from({ length: 4 }, (_, index) => setTimeout(index * 15).then(dial))
    // The first connection shows that the other handshakes are under way.
    await Promise.any(dials).catch(() => {})
    process.send?.('dialled')
  })
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL')).send?.('ready')
} else {
  const visitor = fork(import.meta.filename, ['visitor'])
  await once(visitor, 'message')
  const key = generateKeyPairSync('ed25519').privateKey
  let visited = 0
  for (let round = 0; round < Number(process.argv[2]); round++) {
    const peer = await startPeer({
      key,
      listen: ['/ip4/127.0.0.1/udp/0/webrtc-direct'],
      records: { check() {}, compare: () => 0 },
    })
    visitor.send(peer.addresses()[0] ?? '')
    const dialled = once(visitor, 'message')
    await (round % 2 === 0 ? dialled : setTimeout((round * 7) % 90))
    if (peer.connections().length > 0) visited++
    await peer.stop()
    await dialled
  }
  visitor.disconnect()
  process.stdout.write(JSON.stringify({ visited }), () => process.kill(process.pid, 'SIGKILL'))
}
