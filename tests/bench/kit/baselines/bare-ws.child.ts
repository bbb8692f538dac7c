/** The baseline for fan-out: a `ws` server that parses a message, encodes one event and sends it to all other clients. */
import type { AddressInfo } from 'node:net'
import { WebSocketServer } from 'ws'

const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
server.on('listening', () => process.send?.((server.address() as AddressInfo).port))
/** An event of the node, so that both servers send the same bytes. */
const template = JSON.parse(process.argv[2] ?? '{}')

server.on('connection', (sender) =>
  sender.on('message', (data) => {
    const { type, payload } = JSON.parse(data.toString())
    const event = Buffer.from(JSON.stringify({ type, payload: { ...template, status: payload.status } }))
    for (const client of server.clients) if (client !== sender) client.send(event, { binary: false })
  }),
)
process.once('disconnect', () => process.exit(0))
