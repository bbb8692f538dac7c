/** Native WebRTC objects can outlive their connections and keep the process from exiting. They can only be freed all at once. */
import { setImmediate } from 'node:timers/promises'
import type { Startable } from '@libp2p/interface'
import { cleanup } from 'node-datachannel'

let runningPeers = 0

/** A libp2p service that frees them after the last peer of the process has stopped. */
export const webRtcLifetime = (): Startable => ({
  start: () => void runningPeers++,
  stop: () => void runningPeers--,
  async afterStop() {
    // Data channels close in an immediate.
    await setImmediate()
    if (runningPeers === 0) cleanup()
  },
})
