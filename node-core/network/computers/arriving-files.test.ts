import { createHash } from 'node:crypto'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { keyOf } from '../../../tests/kit/sync/devices.ts'
import { blobIdOf } from '../../crypto/blob-id.ts'
import { didOf } from '../../crypto/ed25519.ts'
import { createArrivingFiles } from './arriving-files.ts'

const [ada, bo] = [didOf(keyOf(1)), didOf(keyOf(2))]
const idOf = (content: string) => blobIdOf(createHash('sha256').update(content).digest())
/** Each letter is a piece of one of the files. */
function pieceOf(letter: string) {
  const file = ['abc', 'xy'].find((one) => one.includes(letter)) ?? ''
  return { blob: idOf(file), from: file.indexOf(letter), size: file.length, bytes: Buffer.from(letter) }
}

function setUp(limits?: Parameters<typeof createArrivingFiles>[1]) {
  const stored: string[][] = []
  const disk = { isFull: false }
  const files = createArrivingFiles(
    {
      async put(account, bytes) {
        if (disk.isFull) throw new Error('full')
        const content = await text(bytes)
        stored.push([account, content])
        return { id: idOf(content), size: content.length, added: content.length }
      },
    },
    limits,
  )
  async function take(letters: string, account = ada): Promise<void> {
    for (const letter of letters) await files.take(account, pieceOf(letter))
  }
  return { stored, disk, take, forget: files.forget }
}

it.each([
  ['in order', 'abc', ['abc']],
  ['out of order', 'cab', ['abc']],
  ['twice', 'ababcc', ['abc']],
  ['among those of another file', 'axbyc', ['xy', 'abc']],
  ['with a gap', 'acc', []],
])('stores only whole files when the pieces arrive %s', async (_, letters, expected) => {
  const { stored, take } = setUp()
  await take(letters)
  expect(stored).toEqual(expected.map((content) => [ada, content]))
})

it('keeps the pieces of two accounts apart', async () => {
  const { stored, take, forget } = setUp()
  await take('ab')
  await take('c', bo)
  forget(bo)
  await take('ab', bo)
  await take('c')
  expect(stored).toEqual([[ada, 'abc']])
})

it('stores the file when its last piece is taken again after a failed write', async () => {
  const { stored, disk, take } = setUp()
  disk.isFull = true
  await expect(take('abc')).rejects.toThrow('full')
  disk.isFull = false
  await take('xyc')
  expect(stored.map(([, content]) => content)).toEqual(['xy', 'abc'])
})

it.each([
  { bytes: 2, pieces: 9 },
  { bytes: 9, pieces: 2 },
])('drops the oldest pieces beyond the limits %o', async (limits) => {
  const { stored, take } = setUp(limits)
  await take('abxyc')
  expect(stored).toEqual([[ada, 'xy']])
})
