import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { forTest } from '../cleanup.ts'

/** The address of a server on loopback that drops every connection, until the test ends. */
export async function deadEnd(): Promise<string> {
  const server = forTest(createServer((socket) => socket.destroy()).listen(0, '127.0.0.1'))
  await once(server, 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}
