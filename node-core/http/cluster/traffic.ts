/** The requests and streams that pass through a process of a cluster, so that it can stop without failing a request. */
import type { ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { setTimeout } from 'node:timers/promises'

export interface Traffic {
  addRequest(response: ServerResponse): void
  /** A stream has no end to wait for. Its client reconnects. */
  addStream(connection: ServerResponse | Duplex): void
  endStreams(): void
  /** Resolves when no request has been in progress for a while, or at the limit. */
  untilQuiet(): Promise<void>
}

/** Must exceed the interval of HAProxy's health check, and the time that a request forwarded by an old lease takes to arrive. */
const QUIET_MS = 1500
/** Ends the wait if a load balancer keeps sending requests. */
const LIMIT_MS = 15_000
const POLL_MS = 100

export function createTraffic(): Traffic {
  const streams = new Set<ServerResponse | Duplex>()
  let started = 0
  let finished = 0
  return {
    addRequest(response) {
      started++
      response.once('close', () => finished++)
    },
    addStream(connection) {
      streams.add(connection)
      connection.once('close', () => streams.delete(connection))
    },
    endStreams() {
      for (const stream of streams) stream.destroy()
    },
    async untilQuiet() {
      for (let waited = 0, quiet = 0; quiet < QUIET_MS && waited < LIMIT_MS; waited += POLL_MS) {
        const before = finished
        await setTimeout(POLL_MS)
        quiet = started === before ? quiet + POLL_MS : 0
      }
    },
  }
}
