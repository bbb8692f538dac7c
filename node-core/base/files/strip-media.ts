/**
 * Removes metadata from HEIC, AVIF, TIFF, MP4 and QuickTime files. These formats point to their data by offset, so metadata is
 * overwritten where it is, and the file keeps its size.
 */
import { rebuildProfile } from './color-profile.ts'

export interface StrippedMedia {
  bytes: Uint8Array
  mime: string
  /** False if the file has parts that may still hold a position: a camera's raw data, subtitles, or a recording in fragments. */
  isClean: boolean
}
interface Box {
  type: string
  start: number
  body: number
  end: number
}

const MAX_BOXES = 100_000

/** A copy of a file. Every step is counted against its size, so that a file whose parts overlap cannot take long. */
function createEditor(original: Uint8Array) {
  const bytes = Buffer.from(original)
  let budget = 65_536 + 4 * bytes.length
  function spend(work: number): void {
    budget -= work
    if (budget < 0) throw new RangeError('The parts of the file overlap.')
  }
  function erase(start: number, length: number, filler = 0): void {
    if (start + length > bytes.length) throw new RangeError('The file is truncated.')
    spend(length + 1)
    bytes.fill(filler, start, start + length)
  }
  function boxes(from: number, to: number): Box[] {
    const found: Box[] = []
    for (let start = from; start + 8 <= to;) {
      const size = bytes.readUInt32BE(start)
      const body = start + (size === 1 ? 16 : 8)
      const end = size === 0 ? to : start + (size === 1 ? Number(bytes.readBigUInt64BE(start + 8)) : size)
      if (end < body || end > to) throw new RangeError('A box is truncated.')
      if (found.length === MAX_BOXES) throw new RangeError('The file has too many boxes.')
      spend(32)
      found.push({ type: bytes.toString('latin1', start + 4, start + 8), start, body, end })
      start = end
    }
    return found
  }
  return {
    bytes,
    spend,
    erase,
    boxes,
    /** The box at the end of a path of types. */
    find: (parent: Box, ...path: string[]): Box | undefined =>
      path.reduce<Box | undefined>((box, type) => box && boxes(box.body, box.end).find((one) => one.type === type), parent),
    /** Replaces a color profile with a rebuilt one, or only erases it. Returns whether there is a profile now. */
    replaceProfile(start: number, length: number): boolean {
      const rebuilt = rebuildProfile(bytes.subarray(start, start + length))
      erase(start, length)
      return rebuilt !== undefined && rebuilt.length <= length && rebuilt.copy(bytes, start) > 0
    },
    /** Turns a box into padding. */
    free({ start, body, end }: Box): void {
      bytes.write('free', start + 4, 'latin1')
      erase(body, end - body)
    },
  }
}
type Editor = ReturnType<typeof createEditor>

/** Decoders reject an item that does not parse, so each is replaced by an empty one. */
const emptyExif = Buffer.from('000000004d4d002a00000008000000000000', 'hex')
const emptyXmp = Buffer.from('<x:xmpmeta xmlns:x="adobe:ns:meta/"/>')

/** Empties the Exif, XMP and other descriptive items of a HEIF picture. */
function stripItems({ bytes, boxes, erase, spend }: Editor, meta: Box): void {
  const children = boxes(meta.body + 4, meta.end)
  const [info, locations, data] = ['iinf', 'iloc', 'idat'].map((type) => children.find((box) => box.type === type))
  if (!info || !locations) throw new RangeError('The picture lists no items.')
  const types = new Map<number, string>()
  for (const { body } of boxes(info.body + (bytes[info.body] === 0 ? 6 : 8), info.end)) {
    const size = bytes[body] === 3 ? 4 : 2
    types.set(bytes.readUIntBE(body + 4, size), bytes.toString('latin1', body + 6 + size, body + 10 + size))
  }
  let at = locations.body
  function read(size: number): number {
    spend(1)
    at += size
    return size === 8 ? Number(bytes.readBigUInt64BE(at - 8)) : size && bytes.readUIntBE(at - size, size)
  }
  const version = read(4) >>> 24
  const sizes = read(2)
  const idSize = version < 2 ? 2 : 4
  for (let items = read(idSize); items > 0; items--) {
    const type = types.get(read(idSize)) ?? ''
    const method = version > 0 ? read(2) & 15 : 0
    read(2)
    const base = read((sizes >> 4) & 15) + (method === 1 ? (data?.body ?? 0) : 0)
    for (let extents = read(2), isFirst = true; extents > 0; extents--, isFirst = false) {
      read(version > 0 ? sizes & 15 : 0)
      const [start, length] = [base + read(sizes >> 12), read((sizes >> 8) & 15)]
      if (!['Exif', 'mime', 'uri '].includes(type)) continue
      if (method > 1 || length === 0) throw new RangeError('The metadata has no place of its own.')
      const empty = type === 'Exif' ? emptyExif : emptyXmp
      erase(start, length, type === 'mime' ? 0x20 : 0)
      if (isFirst && type !== 'uri ' && length >= empty.length) empty.copy(bytes, start)
    }
  }
}

function stripProfiles({ bytes, boxes, find, free, replaceProfile }: Editor, meta: Box): void {
  const properties = find({ ...meta, body: meta.body + 4 }, 'iprp', 'ipco')
  for (const box of properties ? boxes(properties.body, properties.end) : []) {
    const isProfile =
      box.type === 'colr' && /^(?:prof|rICC)$/.test(bytes.toString('latin1', box.body, Math.min(box.end, box.body + 4)))
    if (isProfile && !replaceProfile(box.body + 4, box.end - box.body - 4)) free(box)
  }
}

/** Erases the samples of a track, such as the positions that an action camera records. */
function eraseSamples({ bytes, find, erase, spend }: Editor, track: Box): void {
  const [sizes, runs, short, long] = ['stsz', 'stsc', 'stco', 'co64'].map((type) => find(track, 'mdia', 'minf', 'stbl', type))
  const chunks = short ?? long
  if (!sizes || !runs || !chunks) throw new RangeError('The track has no sample table.')
  const field = (box: Box, index: number): number => bytes.readUInt32BE(box.body + 4 * index)
  for (let chunk = 0, run = 0, sample = 0; chunk < field(chunks, 1); chunk++) {
    if (run + 1 < field(runs, 1) && field(runs, 5 + 3 * run) === chunk + 1) run++
    const count = field(runs, 3 + 3 * run)
    spend(count)
    let length = 0
    for (const last = sample + count; sample < last; sample++) length += field(sizes, 1) || field(sizes, 3 + sample)
    erase(short ? field(chunks, 2 + chunk) : Number(bytes.readBigUInt64BE(chunks.body + 8 + 8 * chunk)), length)
  }
}

const structure = new Set('ftyp moov mdat moof mfra sidx styp mvhd mvex iods trak tkhd tref edts mdia tapt'.split(' '))

function stripBoxes(editor: Editor, isPicture: boolean): boolean {
  const { bytes, boxes, find, free } = editor
  const top = boxes(0, bytes.length)
  const keepStructure = (all: Box[]): Box[] => all.filter((box) => structure.has(box.type) || free(box))
  const meta = isPicture ? top.find(({ type }) => type === 'meta') : undefined
  if (meta) {
    stripItems(editor, meta)
    stripProfiles(editor, meta)
  }
  const movies = keepStructure(top.filter((box) => box !== meta)).filter(({ type }) => type === 'moov')
  if (!meta && movies.length === 0) throw new RangeError('The file has no index.')
  const isFragmented = top.some(({ type }) => type === 'moof')
  let isClean = true
  for (const track of movies.flatMap(({ body, end }) => keepStructure(boxes(body, end))).filter(({ type }) => type === 'trak')) {
    keepStructure(boxes(track.body, track.end))
    const handler = find(track, 'mdia', 'hdlr')
    const kind = handler ? bytes.toString('latin1', handler.body + 8, handler.body + 12) : ''
    if (['vide', 'soun', 'pict', 'auxv', 'tmcd'].includes(kind)) continue
    // Drones write their position into subtitles, which cannot be told from real ones.
    if (isFragmented || ['sbtl', 'subt', 'text'].includes(kind)) isClean = false
    else {
      eraseSamples(editor, track)
      free(track)
    }
  }
  return isClean
}

/** The tags that decoding needs: size, layout, compression, colour and orientation. */
const tiffTags = new Set([
  254, 255, 256, 257, 258, 259, 262, 266, 273, 274, 277, 278, 279, 280, 281, 282, 283, 284, 292, 293, 296, 297, 301, 317, 318,
  319, 320, 322, 323, 324, 325, 332, 338, 339, 340, 341, 347, 512, 513, 514, 515, 519, 520, 521, 529, 530, 531, 532,
])
const TIFF_PROFILE = 34675
/** Exif, GPS and interoperability directories. */
const tiffDirectories = new Set([34665, 34853, 40965])
/** Sub-images and DNG data, which mark a camera's raw file. Its maker notes are needed to develop it. */
const rawTags = new Set([330, 50706, 50740])
const tiffSizes = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 4]

function stripTiff({ bytes, erase, replaceProfile, spend }: Editor): boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const little = bytes[0] === 0x49
  const [short, long] = [(at: number) => view.getUint16(at, little), (at: number) => view.getUint32(at, little)]
  if (bytes.toString('latin1', 8, 10) === 'CR') return false
  const waiting = [{ at: long(4), isImage: true }]
  for (let directory = waiting.pop(); directory; directory = waiting.pop()) {
    const { at, isImage } = directory
    const end = at + 2 + 12 * short(at)
    const next = isImage ? long(end) : 0
    const kept: Buffer[] = []
    spend(32)
    for (let entry = at + 2; entry < end; entry += 12) {
      const [tag, size] = [short(entry), (tiffSizes[short(entry + 2)] ?? 0) * long(entry + 4)]
      if (rawTags.has(tag)) return false
      const isKept = tag === TIFF_PROFILE ? size > 4 && replaceProfile(long(entry + 8), size) : tiffTags.has(tag)
      if (isImage && isKept) kept.push(Buffer.from(bytes.subarray(entry, entry + 12)))
      else if (tiffDirectories.has(tag)) waiting.push({ at: long(entry + 8), isImage: false })
      else if (size > 4) erase(long(entry + 8), size)
    }
    erase(at, end - at)
    if (!isImage) continue
    view.setUint16(at, kept.length, little)
    Buffer.concat(kept).copy(bytes, at + 2)
    view.setUint32(at + 2 + 12 * kept.length, next, little)
    if (next) waiting.push({ at: next, isImage: true })
  }
  return true
}

const formats = [
  { mime: 'image/tiff', signature: /^(?:II\*\0|MM\0\*)/ },
  { mime: 'image/avif', signature: /^.{4}ftypavi[fs]/s },
  { mime: 'image/heic', signature: /^.{4}ftyp(?:he[iv].|m[is]f.)/s },
  { mime: 'audio/mp4', signature: /^.{4}ftypM4[AB]/s },
  { mime: 'video/quicktime', signature: /^(?:.{4}ftypqt|\0.{3}(?:moov|mdat|wide))/s },
  { mime: 'video/mp4', signature: /^.{4}ftyp(?!crx)/s },
]

/** Detects the format from the bytes. Returns undefined for other formats, and `damaged` for a file that cannot be read. */
export function stripMedia(file: Uint8Array): StrippedMedia | { mime: string; damaged: true } | undefined {
  const head = Buffer.from(file.subarray(0, 12)).toString('latin1')
  const mime = formats.find(({ signature }) => signature.test(head))?.mime
  if (!mime) return undefined
  const editor = createEditor(file)
  try {
    if (mime !== 'image/tiff') return { mime, isClean: stripBoxes(editor, mime.startsWith('image/')), bytes: editor.bytes }
    return stripTiff(editor) ? { mime, isClean: true, bytes: editor.bytes } : { mime, isClean: false, bytes: file }
  } catch (error) {
    if (error instanceof RangeError) return { mime, damaged: true }
    throw error
  }
}
