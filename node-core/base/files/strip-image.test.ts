import { readFileSync } from 'node:fs'
import { crc32, deflateSync, inflateSync } from 'node:zlib'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { rebuildProfile } from './color-profile.ts'
import { stripImage } from './strip-image.ts'
import { stripMedia } from './strip-media.ts'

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
  async (format, block, build) => {
    expect(stripImage(bytes(`${build(block)}trailer`))).toEqual({ mime: `image/${format}`, bytes: bytes(build('')) })
    const image = bytes(build(block))
    await fc.assert(
      fc.property(
        fc.nat(image.length - 1),
        fc.nat(255),
        (at, value) => (stripImage(image.with(at, value))?.bytes.length ?? 0) <= image.length,
      ),
      { seed: 1, numRuns: 500 },
    )
  },
)

const photo = readFileSync(new URL('wide-colors.jpg', import.meta.url))
/** Display P3, with a description and a maker. */
const profile = Buffer.from(photo.subarray(38, 38 + 488)).fill('ACME', 48, 56)
const rebuilt = rebuildProfile(profile) ?? Buffer.alloc(0)
function tagOf(within: Buffer, name: string): Buffer {
  const at = within.indexOf(name, 132)
  return within.subarray(within.readUInt32BE(at + 4)).subarray(0, within.readUInt32BE(at + 8))
}
const sized = (size: number, write: 'writeUInt32BE' | 'writeUInt32LE') => {
  const field = Buffer.alloc(4)
  field[write](size)
  return field
}

it('keeps a profile’s colorants, white point and curves', () => {
  for (const name of ['wtpt', 'rXYZ', 'gXYZ', 'bXYZ', 'rTRC', 'gTRC', 'bTRC'])
    expect(tagOf(rebuilt, name)).toEqual(tagOf(profile, name))
  expect(rebuilt.readUInt32BE(0)).toBe(rebuilt.length)
})

it('keeps nothing of a profile that names a device', () => {
  const padded = Buffer.from(profile).fill('Q', 486, 488)
  expect(rebuildProfile(padded)?.toString('latin1')).not.toMatch(/ACME|P3|QQ/)
})

it.each([
  ['CMYK', 16],
  ['A2B0', 132],
  ['kTRC', 132 + 12 * 6],
])('drops a profile with %s', (mark, at) => {
  expect(rebuildProfile(Buffer.from(profile).fill(mark, at, at + 4))).toBeUndefined()
})

it('does not throw if a byte of a profile is corrupted', () => {
  for (let at = 0; at < profile.length; at++)
    expect(rebuildProfile(Buffer.from(profile).fill(255, at, at + 1))?.length ?? 0).toBeLessThan(600)
})

it('rebuilds a JPEG’s profile from several segments, and leaves the picture’s bytes alone', () => {
  const segment = (number: number) =>
    Buffer.concat([
      bytes(`\xff\xe2\x01\x04ICC_PROFILE\0`),
      Buffer.of(number, 2),
      profile.subarray(244 * (number - 1), 244 * number),
    ])
  const picture = photo.subarray(38 + 488)
  const stripped = Buffer.from(stripImage(Buffer.concat([bytes('\xff\xd8'), segment(1), segment(2), picture]))?.bytes ?? [])
  expect(stripped.subarray(20)).toEqual(Buffer.concat([rebuilt, picture]))
  expect(stripImage(stripped)?.bytes).toEqual(stripped)
})

it('rebuilds a PNG’s profile under another name', () => {
  const data = Buffer.concat([bytes('ACME\0\0'), deflateSync(profile)])
  const chunk = Buffer.concat([sized(data.length, 'writeUInt32BE'), bytes('iCCP'), data, bytes('crc.')])
  const stripped = Buffer.from(stripImage(bytes(`\x89PNG\r\n\x1a\n${chunk.toString('latin1')}\0\0\0\0IENDcrc.`))?.bytes ?? [])
  const end = 16 + stripped.readUInt32BE(8)
  expect(stripped.toString('latin1', 12, 21)).toBe('iCCPRGB\0\0')
  expect(inflateSync(stripped.subarray(21, end))).toEqual(rebuilt)
  expect(stripped.readUInt32BE(end)).toBe(crc32(stripped.subarray(12, end)))
})

it('rebuilds a WebP’s profile, and announces it', () => {
  const webp = (within: Buffer) =>
    Buffer.concat([
      bytes('RIFF'),
      sized(40 + within.length, 'writeUInt32LE'),
      bytes('WEBPVP8X\x0a\0\0\0\x20\0\0\0\0\0\0\0\0\0ICCP'),
      sized(within.length, 'writeUInt32LE'),
      within,
      bytes('VP8L\x02\0\0\0px'),
    ])
  expect(stripImage(webp(profile))?.bytes).toEqual(webp(rebuilt))
})

const box = (type: string, ...body: Buffer[]) =>
  Buffer.concat([sized(8 + Buffer.concat(body).length, 'writeUInt32BE'), bytes(type), ...body])
const inPlace: [string, (within: Buffer) => Buffer][] = [
  [
    'HEIC',
    (within) =>
      Buffer.concat([
        box('ftyp', bytes('heic')),
        box(
          'meta',
          Buffer.alloc(4),
          box('iinf', Buffer.alloc(6)),
          box('iloc', Buffer.alloc(8)),
          box('iprp', box('ipco', box('colr', bytes('prof'), within))),
        ),
      ]),
  ],
  [
    'TIFF',
    (within) =>
      Buffer.concat([
        bytes('MM\0*\0\0\0\x08\0\x01\x87\x73\0\x07'),
        sized(within.length, 'writeUInt32BE'),
        bytes('\0\0\0\x1a\0\0\0\0'),
        within,
      ]),
  ],
]

it.each(inPlace)('rebuilds the profile of a %s file where it is', (_, build) => {
  expect(stripMedia(build(profile))).toMatchObject({ bytes: build(Buffer.concat([rebuilt], profile.length)) })
})

it.each(inPlace)('erases a profile of another kind from a %s file', (_, build) => {
  const stripped = stripMedia(build(Buffer.from(profile).fill('CMYK', 16, 20)))
  expect(stripped && 'bytes' in stripped && Buffer.from(stripped.bytes).includes('ACME')).toBe(false)
  expect(stripped).toMatchObject({ isClean: true })
})
