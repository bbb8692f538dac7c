import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it } from 'vitest'
import { withCancellation } from '../../main/node/cancellation.ts'
import { forward } from '../../main/node/forward.ts'
import { desktopTransport } from '../../renderer/desktop-transport.ts'

it('closes the HTTP connection to the node when the page aborts a request, although Electron drops the abort signal', async () => {
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const node = { address: async () => ({ origin, token: 'token' }), refused() {} }
  const handle = withCancellation((request, signal) => forward(request, '/api/v1/search', node, fetch, signal))
  const { send } = desktopTransport(
    (path, init) => handle(new Request(`app://vivim${path}`, { ...init, signal: null })),
    randomBytes,
  )

  const typing = new AbortController()
  const response = send('/api/v1/search', { signal: typing.signal })
  const [, unanswered] = await once(server, 'request')
  typing.abort()
  await once(unanswered, 'close')
  expect((await response).ok).toBe(false)
  server.closeAllConnections()
})
