/** Runs the port mapper against the real router for the given number of simulated hours, and prints its number of requests in each. */
import { subscribe } from 'node:diagnostics_channel'
import { keepPortsMapped } from '../../../node-core/adapters/upnp/port-mapper.ts'

const HOUR = 3_600_000
const hours = Number(process.argv[2])
const requests: number[] = Array(hours).fill(0)
const changes: unknown[] = []
const stopping = new AbortController()
let now = 0
subscribe('http.client.request.start', () => {
  const hour = Math.floor(now / HOUR)
  if (hour < hours) requests[hour] = (requests[hour] ?? 0) + 1
})
await keepPortsMapped({
  ports: [
    { protocol: 'tcp', port: 19_000 },
    { protocol: 'udp', port: 19_000 },
  ],
  onChange: (mappings) => changes.push(mappings),
  now: () => now,
  async sleep() {
    now += 60_000
    if (now >= hours * HOUR) stopping.abort()
  },
  stopped: stopping.signal,
})
console.log(JSON.stringify({ requests, changes }))
