/** A recording SOCKS5 proxy that stands in for Tor. It connects every request to one port on loopback. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

const prefixedText = (bytes: Buffer, at: number): string => bytes.toString('latin1', at + 1, at + 1 + bytes.readUInt8(at))

export async function socksProxy(port: number) {
  /** Tor keeps connections with different user names on separate circuits. */
  const connections: { host: string; user: string; sent: string }[] = []
  const sockets: Socket[] = []
  async function serve(socket: Socket): Promise<void> {
    const exchange = async (...reply: number[]): Promise<Buffer> => {
      socket.write(Buffer.from(reply))
      return (await once(socket, 'data'))[0]
    }
    const hasUser = (await exchange()).subarray(2).includes(2)
    const user = hasUser ? prefixedText(await exchange(5, 2), 1) : ''
    const connection = { user, host: prefixedText(await exchange(hasUser ? 1 : 5, 0), 4), sent: '' }
    connections.push(connection)
    socket.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]))
    socket.on('data', (bytes) => (connection.sent += bytes.toString('latin1')))
    socket.pipe(connect(port, '127.0.0.1').on('error', () => socket.destroy())).pipe(socket)
  }
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => {}))
    serve(socket).catch(() => socket.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    connections,
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
