import { PassThrough, Writable } from 'node:stream'
import { expect, it } from 'vitest'
import { createSafeWriter } from './safe-writer.ts'

it('keeps reading the node’s output after a write to a closed terminal fails with EPIPE', async () => {
  const closed = Object.assign(new Error('write EPIPE'), { code: 'EPIPE' })
  const terminal = new Writable({ write: (_, __, done) => done(closed) })
  const source = new PassThrough({ encoding: 'utf8' })
  const received: string[] = []
  source.on('data', createSafeWriter(terminal)).on('data', (text: string) => received.push(text))
  const failed = new Promise((resolve) => terminal.once('error', resolve))
  source.write('the first line')
  expect(await failed).toBe(closed)
  // Now nobody but the outlet hears of errors, and there is another one.
  source.write('the next line')
  await expect.poll(() => received).toEqual(['the first line', 'the next line'])
})
