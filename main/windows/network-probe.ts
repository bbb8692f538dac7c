/**
 * An address on loopback that the window tries to reach, to see whether Chromium cuts a frame off from the network. Chromium
 * enforces `Connection-Allowlist` in its network service. Requests for `app://` never go there, so they would always succeed.
 */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

/** Returns the origin of a server that gives every request an empty answer, or undefined if it cannot listen. */
export function startNetworkProbe(): Promise<string | undefined> {
  const server = createServer((_, response) => response.writeHead(204, { connection: 'close' }).end()).unref()
  return new Promise((resolve) => {
    server.on('error', () => resolve(undefined))
    server.listen(0, '127.0.0.1', () => resolve(`http://127.0.0.1:${(server.address() as AddressInfo).port}`))
  })
}
