import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { heif, tiff, video } from '../../../tests/kit/redaction/media.ts'
import { stripMedia } from './strip-media.ts'

it.each([
  ['image/heic', heif('heic')],
  ['image/avif', heif('avif')],
  ['image/tiff', tiff()],
  ['video/mp4', video()],
])(
  'erases the position from a file of type %s, leaves its pixels in place, and survives a corrupted byte',
  async (mime, file) => {
    const stripped = stripMedia(file)
    expect(stripped).toMatchObject({ mime, isClean: true })
    const bytes = Buffer.from(stripped && 'bytes' in stripped ? stripped.bytes : [])
    expect([bytes.includes('POSITION'), bytes.indexOf('PIXELS'), bytes.length]).toEqual([
      false,
      file.indexOf('PIXELS'),
      file.length,
    ])
    expect(stripMedia(bytes)).toMatchObject({ bytes })
    expect(stripMedia(file.subarray(0, -12))).toEqual({ mime, damaged: true })
    await fc.assert(
      fc.property(fc.nat(file.length - 1), fc.nat(255), (at, value) => {
        const result = stripMedia(file.with(at, value))
        return !result || 'damaged' in result || result.bytes.length === file.length
      }),
      { seed: 1, numRuns: 500 },
    )
  },
)

it('does not call a video clean if it has subtitles, where drones write their position', () => {
  expect(stripMedia(video('sbtl'))).toMatchObject({ isClean: false })
})

it('reports a TIFF file as damaged if its directories form a loop', () => {
  const file = tiff()
  file.writeUInt32BE(30, 68)
  expect(stripMedia(file)).toMatchObject({ damaged: true })
})
