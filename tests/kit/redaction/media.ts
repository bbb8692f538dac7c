/** Minimal pictures and videos. Wherever a camera writes its position, they hold the text `POSITION`. */
const u16 = (value: number) => Buffer.from([value >> 8, value & 255])
const u32 = (...values: number[]) => Buffer.concat(values.flatMap((value) => [u16(value >>> 16), u16(value & 0xffff)]))
const join = (...parts: (Buffer | string)[]) => Buffer.concat(parts.map((part) => Buffer.from(part)))
const box = (type: string, ...parts: (Buffer | string)[]) => join(u32(8 + join(...parts).length), type, ...parts)

export function heif(brand: 'heic' | 'avif'): Buffer {
  const items = [
    ['hvc1', 'PIXELS'],
    ['Exif', 'Exif data with a POSITION'],
    ['mime', '<x:xmpmeta>a description with a POSITION</x:xmpmeta>'],
  ] as const
  const head = join(box('ftyp', brand, u32(0)), box('mdat', ...items.map(([, data]) => data)))
  const entries = items.map(([type], id) => box('infe', u32(2 << 24), u16(id), u16(0), type, '\0'))
  const places = items.map(([, data], id) => join(u16(id), u16(0), u16(1), u32(head.indexOf(data), data.length)))
  return join(
    head,
    box('meta', u32(0), box('iinf', u32(0), u16(3), ...entries), box('iloc', u32(0), u16(0x4400), u16(3), ...places)),
  )
}

/** `handler` is the type of a second track, whose one sample is a position. */
export function video(handler = 'meta'): Buffer {
  const head = join(box('ftyp', 'isom', u32(0)), box('mdat', 'PIXELS', 'POSITION'))
  function track(type: string, sample: string) {
    const table = [
      box('stsz', u32(0, 0, 1, sample.length)),
      box('stsc', u32(0, 1, 1, 1, 1)),
      box('stco', u32(0, 1, head.indexOf(sample))),
    ]
    return box('trak', box('udta', 'POSITION'), box('mdia', box('hdlr', u32(0, 0), type), box('minf', box('stbl', ...table))))
  }
  const movie = box(
    'moov',
    box('udta', box('.xyz', 'POSITION')),
    box('meta', 'POSITION'),
    track('vide', 'PIXELS'),
    track(handler, 'POSITION'),
  )
  return join(head, movie, box('uuid', 'XMP with a POSITION'))
}

export function tiff(): Buffer {
  const entry = (tag: number, type: number, count: number, value: number) => join(u16(tag), u16(type), u32(count, value))
  const image = join(u16(3), entry(273, 4, 1, 8), entry(700, 1, 8, 14), entry(34853, 4, 1, 72), u32(0))
  return join('MM\0*', u32(30), 'PIXELS', 'POSITION', 'POSITION', image, u16(1), entry(2, 5, 1, 22), u32(0))
}
