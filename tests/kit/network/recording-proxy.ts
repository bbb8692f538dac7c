/** Stands in for a tunnel that terminates TLS: it sees every request and response in the clear, and records them. */
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'

interface Recorded {
  readonly url: string
  readonly headers: string
  readonly sent: Buffer[]
  readonly received: Buffer[]
}

export async function recordingProxy(target: string) {
  const recorded: Recorded[] = []
  const server = createServer((incoming, outgoing) => {
    if (proxy.target === undefined) return void outgoing.writeHead(502).end('The tunnel is down.')
    const { method, url = '' } = incoming
    const entry: Recorded = { url, headers: JSON.stringify(incoming.headers), sent: [], received: [] }
    recorded.push(entry)
    const headers = { ...incoming.headers, host: new URL(proxy.target).host, origin: proxy.target }
    const forwarded = request(`${proxy.target}${url}`, { method, headers, agent: false }, (response) => {
      outgoing.writeHead(response.statusCode ?? 502, response.headers).flushHeaders()
      response.on('data', (chunk: Buffer) => entry.received.push(chunk)).on('error', () => outgoing.destroy())
      response.pipe(outgoing)
    })
    forwarded.on('error', () => outgoing.destroy())
    outgoing.on('close', () => forwarded.destroy())
    incoming.on('data', (chunk: Buffer) => entry.sent.push(chunk)).pipe(forwarded)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const proxy = {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    target: target as string | undefined,
    recorded,
    /** Everything that the proxy has seen, except the app's own files. */
    transcript: (): string =>
      recorded
        .filter(({ url }) => !/\.(js|css|woff2)$/.test(url))
        .map(({ url, headers, sent, received }) => `${url} ${headers} ${Buffer.concat([...sent, ...received])}`)
        .join('\n'),
    /** Drops open connections and answers 502 until `target` is set again. */
    fail(): void {
      proxy.target = undefined
      server.closeAllConnections()
    },
    async [Symbol.asyncDispose]() {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
    },
  }
  return proxy
}
