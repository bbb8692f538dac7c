import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { refuseMalformed } from './listener.ts'

it('closes a connection that stays unused without writing an answer', async () => {
  await using server = createServer({ headersTimeout: 20, connectionsCheckingInterval: 10 }).on('clientError', refuseMalformed)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  expect(await text(connect(server.address().port, '127.0.0.1'))).toBe('')
})
