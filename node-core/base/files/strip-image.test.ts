import fc from 'fast-check'
import { expect, it } from 'vitest'
import { stripImage } from './strip-image.ts'

const bytes = (text: string) => Buffer.from(text, 'latin1')
/** Minimal containers, built with and without a block of metadata. */
const images: [string, string, (block: string) => string][] = [
  ['jpeg', '\xff\xe1\0\x0cExif\0\0GPS!', (block) => `\xff\xd8${block}\xff\xda\0\x02pixels\xff\xd9`],
  ['png', '\0\0\0\x04eXIfGPS!crc.', (block) => `\x89PNG\r\n\x1a\n${block}\0\0\0\x02IDATpxcrc.\0\0\0\0IENDcrc.`],
  ['webp', 'EXIF\x04\0\0\0GPS!', (block) => `RIFF${String.fromCharCode(14 + block.length)}\0\0\0WEBPVP8L\x02\0\0\0px${block}`],
  ['gif', '!\xfe\x04GPS!\0', (block) => `GIF89a\x01\0\x01\0\0\0\0${block},\0\0\0\0\x01\0\x01\0\0\x02\x02px\0;`],
]

it.each(images)(
  'removes metadata and trailing bytes from an image in the format %s, and does not throw if a byte is corrupted',
  (format, block, build) => {
    expect(stripImage(bytes(`${build(block)}trailer`))).toEqual({ mime: `image/${format}`, bytes: bytes(build('')) })
    const image = bytes(build(block))
    fc.assert(
      fc.property(
        fc.nat(image.length - 1),
        fc.nat(255),
        (at, value) => (stripImage(image.with(at, value))?.bytes.length ?? 0) <= image.length,
      ),
      { seed: 1, numRuns: 500 },
    )
  },
)
