import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { request } from 'node:https'
import { text } from 'node:stream/consumers'
import { Worker } from 'node:worker_threads'
import { expect, it, onTestFinished } from 'vitest'
import { createAgent, directDialer } from '../../../node-core/adapters/web/connections.ts'

const [cert, key] = ['certificate', 'key'].map((name) =>
  readFileSync(new URL(`../../fixtures/tls/${name}.pem`, import.meta.url), 'utf8'),
)

/** On its own thread, so that it can answer while the client's thread is blocked. */
const SERVER = `const { parentPort, workerData } = require('node:worker_threads')
  const server = require('node:https').createServer(workerData, (_, response) => response.end('ok'))
  server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port))`

it('completes an HTTPS request when the client stalls between connecting and sending', async () => {
  await using server = new Worker(SERVER, { eval: true, workerData: { cert, key } })
  const [port] = await once(server, 'message')
  const agent = createAgent(true, {
    trust: () => ({ ca: cert }),
    route: async () => ({ addresses: ['127.0.0.1'], dial: directDialer, proxied: false }),
  })
  onTestFinished(() => agent.destroy())
  const sent = request({ host: 'good.example', port, agent })
  const onSocket = sent.onSocket.bind(sent)
  sent.onSocket = (...args) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
    onSocket(...args)
  }
  const [response] = await once(sent.end(), 'response')
  expect(await text(response)).toBe('ok')
})
