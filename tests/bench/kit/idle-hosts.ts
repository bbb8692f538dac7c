/** The hosts of `idle-contacts --hosted`: a TLS server that holds polls, and sends what an idle host sends, in less time. */
import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import { HEARTBEAT_MS, MAX_WAIT_MS } from '../../../node-core/network/pickup/wire.ts'
import { pem } from '../../kit/nodes/hosted-friends.ts'

export async function idleHosts() {
  /** How long each poll has been held. */
  const held = new Map<ServerResponse, number>()
  const server = createServer({ cert: pem('certificate'), key: pem('key') }, (request, response) => {
    request.resume()
    held.set(response, 0)
    response.once('close', () => held.delete(response))
  }).unref()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    /** Returns the number of polls that were held. */
    async pass(milliseconds: number): Promise<number> {
      const polls = [...held]
      for (let passed = 0; passed < milliseconds; passed += HEARTBEAT_MS)
        for (const [response] of polls) {
          response.write('\n')
          // Each heartbeat wakes the node separately.
          await setTimeout(2)
        }
      for (const [response, before] of polls) {
        held.set(response, before + milliseconds)
        if (before + milliseconds >= MAX_WAIT_MS) response.end('{"items":[]}')
      }
      await setTimeout(200)
      return polls.length
    },
  }
}
