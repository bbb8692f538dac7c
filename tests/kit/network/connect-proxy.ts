/** A recording HTTP proxy. It connects every CONNECT request to one port on loopback, whatever the request names. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'

export async function connectProxy(port: number) {
  const requests: { target: string; login: string }[] = []
  const sockets: Socket[] = []
  /** `status` gives the answer for a target. */
  const rules = { status: (_target: string): number => 200 }
  const server = createServer().on('connect', ({ url: target = '', headers }, socket: Socket) => {
    sockets.push(socket.on('error', () => {}))
    requests.push({ target, login: Buffer.from(headers['proxy-authorization']?.slice(6) ?? '', 'base64').toString() })
    const status = rules.status(target)
    socket.write(`HTTP/1.1 ${status} Answer\r\n\r\n`)
    if (status === 200) socket.pipe(connect(port, '127.0.0.1').on('error', () => socket.destroy())).pipe(socket)
    else socket.end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    requests,
    rules,
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
