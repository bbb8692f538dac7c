import { zstdCompressSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { contentSize } from './zstd-frame.ts'

describe('reading the content size from a Zstandard frame header', () => {
  it.each([0, 1, 255, 256, 257, 65_791, 65_792, 200_000, 3_000_000])(
    'returns the uncompressed size for %i bytes of content',
    (size) => {
      const bytes = Buffer.alloc(size, 'abc')
      expect(contentSize(zstdCompressSync(bytes, { pledgedSrcSize: size }))).toBe(size)
    },
  )

  it('returns undefined for an invalid or truncated frame', () => {
    const frame = zstdCompressSync(Buffer.alloc(1000), { pledgedSrcSize: 1000 })
    expect(contentSize(frame.subarray(0, 5))).toBeUndefined()
    expect(contentSize(frame.subarray(1))).toBeUndefined()
    expect(contentSize(new Uint8Array(0))).toBeUndefined()
  })

  it('returns undefined when the header declares 4 GiB', () => {
    expect(contentSize(Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0xe0, 0, 0, 0, 0, 1, 0, 0, 0))).toBeUndefined()
  })
})
