import { expect, it } from 'vitest'
import { receiveFile, safeFileName } from './file-transfer.ts'

function receive(size: number, ...messages: (string | number)[]) {
  const replies: string[] = []
  const channel = Object.assign(new EventTarget(), { send: (reply: string) => replies.push(reply) })
  const outcomes: (number | 'failed' | undefined)[] = []
  receiveFile(channel as unknown as RTCDataChannel, size, {
    progress() {},
    done: (file) => void outcomes.push(file?.size),
    failed: () => void outcomes.push('failed'),
  })
  for (const message of messages)
    channel.dispatchEvent(new MessageEvent('message', { data: typeof message === 'number' ? new ArrayBuffer(message) : message }))
  return [...outcomes, ...replies]
}

it('completes a file transfer only when the bytes received equal the announced size, and fails it otherwise', () => {
  expect(receive(5, 2, 3, 'eof')).toEqual([5, 'done'])
  expect(receive(0, 'eof')).toEqual([0, 'done'])
  expect(receive(5, 2, 'eof')).toEqual(['failed'])
  expect(receive(5, 2, 4, 3, 'eof')).toEqual(['failed'])
  expect(receive(5, 5, 'other')).toEqual(['failed'])
})

it('removes paths and text direction overrides from a transferred file’s name', () => {
  expect(safeFileName('../a\\b\u202Efdp.exe')).toBe('.._a_b_fdp.exe')
})
