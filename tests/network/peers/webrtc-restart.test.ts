import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { newInternet } from '../../kit/network/internet.ts'
import { requires } from '../../kit/requires.ts'
import { sized } from '../../kit/soak.ts'

it('does not crash when a peer restarts repeatedly during webrtc-direct handshakes', { timeout: 300_000 }, async (test) => {
  await requires(test, 'network')
  await using internet = newInternet()
  const child = internet
    .publicHost()
    .start([process.execPath, join(import.meta.dirname, 'webrtc-restart.child.ts'), `${sized(6, 60)}`])
  const outputs = await Promise.all([child.stdout, child.stderr].map((stream) => stream && text(stream)))
  expect(outputs.join('')).toMatch(/^\{"visited":[1-9]/)
})
