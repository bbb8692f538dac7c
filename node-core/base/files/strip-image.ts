/** Removes metadata from images without re-encoding them. Only the blocks that rendering needs are copied. */
import { crc32, deflateSync, inflateSync } from 'node:zlib'
import { attempt } from '../../contract/attempt.ts'
import { rebuildProfile } from './color-profile.ts'

const ascii = (bytes: Buffer, at: number, length: number): string => bytes.toString('latin1', at, at + length)

function slice(bytes: Buffer, start: number, end: number): Buffer {
  if (end > bytes.length) throw new RangeError('The image is truncated.')
  return bytes.subarray(start, end)
}

/** An Exif segment that holds only the orientation, without which phone photos appear sideways. */
function orientationSegment(tiff: Buffer): Buffer[] {
  if (tiff.length < 8) return []
  const view = new DataView(tiff.buffer, tiff.byteOffset, tiff.length)
  const little = ascii(tiff, 0, 2) === 'II'
  const first = view.getUint32(4, little) + 2
  if (first > tiff.length) return []
  const end = Math.min(tiff.length, first + 12 * view.getUint16(first - 2, little))
  for (let at = first; at + 12 <= end; at += 12) {
    const value = view.getUint16(at + 8, little)
    if (view.getUint16(at, little) === 0x0112 && value >= 2 && value <= 8)
      return [Buffer.from(`ffe100224578696600004d4d002a0000000800010112000300000001000${value}000000000000`, 'hex')]
  }
  return []
}

const JPEG = { scan: 0xda, end: 0xd9, firstApp: 0xe0, exif: 0xe1, profile: 0xe2, adobe: 0xee } as const

/** Finds the marker after entropy-coded data, in which 0xff is followed only by zero or a restart marker. */
function endOfScan(bytes: Buffer, start: number): number {
  for (let at = bytes.indexOf(0xff, start); ; at = bytes.indexOf(0xff, at + 1)) {
    const next = bytes.readUInt16BE(at) & 0xff
    if (next !== 0 && (next & 0xf8) !== 0xd0) return at
  }
}

const PROFILE_NAME = 'ICC_PROFILE\0'

/** A profile may be split into several segments, each with its number. The rebuilt one needs only one. */
function profileSegment(segments: Buffer[]): Buffer[] {
  const inOrder = segments.sort((a, b) => (a[16] ?? 0) - (b[16] ?? 0))
  const profile = rebuildProfile(Buffer.concat(inOrder.map((segment) => segment.subarray(18))))
  if (!profile) return []
  const head = Buffer.from(`\xff\xe2..${PROFILE_NAME}\x01\x01`, 'latin1')
  head.writeUInt16BE(16 + profile.length, 2)
  return [head, profile]
}

function stripJpeg(bytes: Buffer): Buffer[] {
  const kept = [slice(bytes, 0, 2)]
  const profile: Buffer[] = []
  for (let at = 2; ;) {
    if (bytes[at] !== 0xff) throw new RangeError('A JPEG marker is missing.')
    while (bytes[at + 1] === 0xff) at++
    const marker = bytes.readUInt8(at + 1)
    if (marker === JPEG.end) {
      // Readers expect the Exif segment first.
      kept.splice(kept[1]?.[1] === JPEG.exif ? 2 : 1, 0, ...profileSegment(profile))
      return [...kept, slice(bytes, at, at + 2)]
    }
    const headerEnd = at + 2 + bytes.readUInt16BE(at + 2)
    const segment = slice(bytes, at, marker === JPEG.scan ? endOfScan(bytes, headerEnd) : headerEnd)
    // The Adobe segment says how the color channels are encoded.
    if (marker < JPEG.firstApp || (marker === JPEG.adobe && segment.length === 16)) kept.push(segment)
    else if (marker === JPEG.exif && ascii(segment, 4, 4) === 'Exif') kept.push(...orientationSegment(segment.subarray(10)))
    else if (marker === JPEG.profile && ascii(segment, 4, 12) === PROFILE_NAME) profile.push(segment)
    at += segment.length
  }
}

const pngChunks = new Set('IHDR PLTE IDAT IEND tRNS gAMA cHRM sRGB cICP sBIT acTL fcTL fdAT'.split(' '))

const MAX_PROFILE_BYTES = 4_000_000

/** The chunk holds a name, a zero, the method of compression, and the compressed profile. */
function profileChunk(chunk: Buffer): Buffer[] {
  const compressed = chunk.subarray(chunk.indexOf(0, 8) + 2, -4)
  const given = attempt(() => inflateSync(compressed, { maxOutputLength: MAX_PROFILE_BYTES }))
  const profile = given && rebuildProfile(given)
  if (!profile) return []
  // Without compression, the bytes do not depend on zlib's version.
  const rebuilt = Buffer.concat([Buffer.from('....iCCPRGB\0\0'), deflateSync(profile, { level: 0 }), Buffer.alloc(4)])
  rebuilt.writeUInt32BE(rebuilt.length - 12)
  rebuilt.writeUInt32BE(crc32(rebuilt.subarray(4, -4)), rebuilt.length - 4)
  return [rebuilt]
}

function stripPng(bytes: Buffer): Buffer[] {
  const kept = [slice(bytes, 0, 8)]
  let profile: Buffer[] | undefined
  for (let at = 8; ;) {
    const chunk = slice(bytes, at, at + 12 + bytes.readUInt32BE(at))
    const type = ascii(chunk, 4, 4)
    if (pngChunks.has(type)) kept.push(chunk)
    else if (type === 'iCCP' && !profile) {
      profile = profileChunk(chunk)
      kept.push(...profile)
    }
    if (type === 'IEND') return kept
    at += chunk.length
  }
}

const webpChunks = new Set(['VP8 ', 'VP8L', 'VP8X', 'ALPH', 'ANIM', 'ANMF'])
const WEBP_ALPHA_AND_ANIMATION = 0x12
const WEBP_PROFILE = 0x20

function stripWebp(bytes: Buffer): Buffer[] {
  const kept: Buffer[] = []
  for (let at = 12; at < 8 + bytes.readUInt32LE(4);) {
    const size = bytes.readUInt32LE(at + 4)
    const chunk = Buffer.from(slice(bytes, at, at + 8 + size + (size % 2)))
    const type = ascii(chunk, 0, 4)
    if (type === 'VP8X') chunk[8] = chunk.readUInt8(8) & WEBP_ALPHA_AND_ANIMATION
    if (webpChunks.has(type)) kept.push(chunk)
    // A profile directly follows the VP8X chunk, which announces it.
    const [first, second] = kept
    const profile = type === 'ICCP' && first && !second && ascii(first, 0, 4) === 'VP8X' && rebuildProfile(chunk.subarray(8))
    if (profile) {
      first[8] = first.readUInt8(8) | WEBP_PROFILE
      chunk.writeUInt32LE(profile.length, 4)
      kept.push(chunk.subarray(0, 8), profile)
    }
    at += chunk.length
  }
  const header = Buffer.from(slice(bytes, 0, 12))
  header.writeUInt32LE(
    kept.reduce((size, chunk) => size + chunk.length, 4),
    4,
  )
  return [header, ...kept]
}

const GIF = { image: 0x2c, extension: 0x21, end: 0x3b, frameControl: 0xf9 } as const
const gifPaletteSize = (flags: number): number => (flags & 0x80 ? 6 << (flags & 7) : 0)

function stripGif(bytes: Buffer): Buffer[] {
  let at = 13 + gifPaletteSize(bytes.readUInt8(10))
  const kept = [slice(bytes, 0, at)]
  while (bytes[at] !== GIF.end) {
    const isImage = bytes[at] === GIF.image
    if (!isImage && bytes[at] !== GIF.extension) throw new RangeError('Unknown GIF block.')
    let end = at + (isImage ? 11 + gifPaletteSize(bytes.readUInt8(at + 9)) : 2)
    while (bytes.readUInt8(end) !== 0) end += 1 + bytes.readUInt8(end)
    const block = slice(bytes, at, end + 1)
    const isLoopCount = block.length === 19 && ascii(block, 3, 11) === 'NETSCAPE2.0'
    if (isImage || isLoopCount || block[1] === GIF.frameControl) kept.push(block)
    at += block.length
  }
  return [...kept, Buffer.of(GIF.end)]
}

const formats = [
  { mime: 'image/jpeg', signature: /^\xff\xd8\xff/, strip: stripJpeg },
  { mime: 'image/png', signature: /^\x89PNG/, strip: stripPng },
  { mime: 'image/webp', signature: /^RIFF.{4}WEBP/s, strip: stripWebp },
  { mime: 'image/gif', signature: /^GIF8[79]a/, strip: stripGif },
]

/** Detects the format from the bytes. Returns undefined unless they are a well-formed JPEG, PNG, WebP or GIF container. */
export function stripImage(image: Uint8Array): { bytes: Uint8Array; mime: string } | undefined {
  const bytes = Buffer.from(image.buffer, image.byteOffset, image.length)
  const format = formats.find(({ signature }) => signature.test(ascii(bytes, 0, 12)))
  try {
    return format && { bytes: Buffer.concat(format.strip(bytes)), mime: format.mime }
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}
