import { once } from 'node:events'
import { connect } from 'node:net'
import { promisify } from 'node:util'
import { afterEach, expect, it, vi } from 'vitest'
import { DISCARD_BODY_MS } from './closing.ts'
import { newServer } from './listener.ts'

const piece = Buffer.alloc(1 << 20)
const PIECES = 16
afterEach(() => vi.useRealTimers())

/** Sends a request's head, and returns once the server has refused it. */
async function refusedUpload(cleanup: AsyncDisposableStack) {
  const refuse = (_, response) => response.writeHead(401, { connection: 'close' }).end()
  const server = cleanup.use(newServer(refuse, new AbortController().signal))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = cleanup.adopt(connect({ port: server.address().port, host: '127.0.0.1', allowHalfOpen: true }), (one) =>
    one.destroy(),
  )
  const [accepted] = await once(server, 'connection')
  const closed = once(accepted, 'close')
  client.on('error', () => {}).write(`POST / HTTP/1.1\r\nHost: a\r\nContent-Length: ${PIECES * piece.length}\r\n\r\n`)
  await once(client.resume(), 'end')
  return { write: promisify(client.write).bind(client), accepted, closed }
}

it('takes the rest of a refused body before it closes the connection', async () => {
  await using cleanup = new AsyncDisposableStack()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const { write, accepted, closed } = await refusedUpload(cleanup)
  for (let sent = 0; sent < PIECES; sent++) await write(piece)
  await closed
  expect(accepted.bytesRead).toBeGreaterThan(PIECES * piece.length)
})

it('closes the connection at the time limit if the refused body does not end', async () => {
  await using cleanup = new AsyncDisposableStack()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const { accepted } = await refusedUpload(cleanup)
  expect(accepted.destroyed).toBe(false)
  vi.advanceTimersByTime(DISCARD_BODY_MS)
  expect(accepted.destroyed).toBe(true)
})
