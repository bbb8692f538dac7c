/**
 * Native WebRTC objects can outlive their connections and keep the process from exiting. They can only be freed all at once,
 * which blocks or crashes the process while a handshake is under way. So it is done at shutdown, never when a peer restarts.
 */
import { setImmediate } from 'node:timers/promises'
import type { Startable } from '@libp2p/interface'
import { cleanup } from 'node-datachannel'
import { closeListeners } from './webrtc-listener.ts'
import { hasLoopbackUdp } from './webrtc-waits.ts'

let runningPeers = 0

async function release(peer: string): Promise<void> {
  // Without UDP on loopback, closing a listener would block, so the listeners end with the process.
  if (await hasLoopbackUdp()) closeListeners(peer)
  // Data channels close in an immediate.
  await setImmediate()
  if (runningPeers === 0) cleanup()
}

/** A libp2p service whose `release` frees them, unless another peer of the process is running. */
export const webRtcLifetime = (): Startable & { release(peer: string): Promise<void> } => ({
  start: () => void runningPeers++,
  stop: () => void runningPeers--,
  release,
})
