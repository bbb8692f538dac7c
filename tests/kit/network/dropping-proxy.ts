import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'

export interface DroppingProxy extends AsyncDisposable {
  /** The proxy's URL for the node. */
  readonly origin: string
  /** Lets the node handle the next request, and drops its response. */
  cutNext(): void
}

/** A proxy that can break the connection after a request has arrived and before its response does. */
export async function droppingProxy(node: string): Promise<DroppingProxy> {
  const { host } = new URL(node)
  let cutting = false
  const server = createServer((asked, answer) => {
    const { method, url, headers } = asked
    const passed = request(`${node}${url}`, { method, headers: { ...headers, host } }, (answered) => {
      if (cutting) {
        cutting = false
        answered.resume()
        answer.destroy()
        return
      }
      answer.writeHead(answered.statusCode ?? 500, answered.headers)
      answered.pipe(answer)
    })
    passed.on('error', () => answer.destroy())
    asked.pipe(passed)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    cutNext() {
      cutting = true
    },
    async [Symbol.asyncDispose]() {
      server.close()
      server.closeAllConnections()
      await once(server, 'close')
    },
  }
}
