import { encode } from '@ipld/dag-cbor'
import { expect, it } from 'vitest'
import { MAX_PIECES, parsePiece } from './wire.ts'

it('takes a piece only if its index lies within an answer of at most 64 pieces', () => {
  const isTaken = (index: number, count: number): boolean =>
    parsePiece(encode({ id: 'request', status: 200, index, count, bytes: new Uint8Array(1) })) !== undefined
  expect(isTaken(MAX_PIECES - 1, MAX_PIECES)).toBe(true)
  expect([isTaken(0, MAX_PIECES + 1), isTaken(2, 2), isTaken(-1, 2)]).toEqual([false, false, false])
})
