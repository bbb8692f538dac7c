/** One loopback server that stands for every host on the internet. Its dialer can reach nothing else. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { directDialer } from '../../../node-core/adapters/web/connections.ts'
import type { OutboundAdapters } from '../../../node-core/app/network/outbound.ts'

const pem = (name: string): string => readFileSync(join(import.meta.dirname, `../../fixtures/tls/${name}.pem`), 'utf8')
export type StubHost = Awaited<ReturnType<typeof stubHost>>

/** The certificate is valid for good.example and other.example. private.example resolves to a private address. */
export async function stubHost() {
  /** By host and path, without the query. */
  const responses = new Map<string, { status?: number; headers?: Record<string, string>; json?: unknown }>()
  const requests: string[] = []
  const dialed: string[] = []
  const server = createServer({ cert: pem('certificate'), key: pem('key') }, (request, response) => {
    const target = `${request.headers.host}${request.url?.split('?')[0]}`
    requests.push(target)
    const { status = 200, headers, json } = responses.get(target) ?? { status: 404 }
    response.writeHead(status, headers).end(JSON.stringify(json))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const outbound: OutboundAdapters = {
    authorities: pem('certificate'),
    names: {
      addressesOf: async (host) =>
        host === 'unknown.example' ? [] : [host === 'private.example' ? '10.0.0.1' : '93.184.215.14'],
    },
    dial({ host }, signal) {
      dialed.push(host)
      return directDialer({ host: '127.0.0.1', port, addresses: ['127.0.0.1'] }, signal)
    },
  }
  return {
    responses,
    requests,
    dialed,
    outbound,
    close(): void {
      server.close().closeAllConnections()
    },
  }
}
