// @ts-check
// Loaded first in what `utilityProcess.fork` starts: the port to the app, which keeps messages until somebody listens.
// JavaScript, because what strips types would take 21 MiB of a process whose memory is measured.
import { EventEmitter } from 'node:events'
import { performance } from 'node:perf_hooks'
import '../v8-format.mjs'

/** @type {unknown[]} */
const early = []
const port = new EventEmitter()
const onMessage = (/** @type {unknown} */ data) => {
  if (port.listenerCount('message') > 0) port.emit('message', { data, ports: [] })
  else early.push(data)
}
process.on('message', onMessage)
port.on('newListener', (name) => {
  if (name === 'message') queueMicrotask(() => early.splice(0).map(onMessage))
})
// The port says nothing when the app dies: only its process is seen to be gone.
process.on('disconnect', () => undefined)
Object.assign(process, {
  type: 'utility',
  parentPort: Object.assign(port, {
    postMessage: (/** @type {unknown} */ message) => void (process.connected && process.send?.(message)),
    start: () => port,
    pause: () => port,
  }),
})

// Chromium drives the event loop of a utility process, so Node measures nothing.
performance.eventLoopUtilization = () => ({ idle: 0, active: 0, utilization: 0 })
