/**
 * Rebuilds an ICC color profile from its colorants, white point and curves. The rest of a profile can name a device, its maker
 * and the time of its calibration.
 */

const HEADER_BYTES = 128
const ENTRY_BYTES = 12
/** Three curves of this size still fit one JPEG segment. */
const MAX_CURVE_POINTS = 4096
/** The number of parameters of each kind of parametric curve. */
const PARAMETERS = [1, 3, 4, 5, 7]
const POINTS = ['wtpt', 'rXYZ', 'gXYZ', 'bXYZ']
const CURVES = ['rTRC', 'gTRC', 'bTRC']

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')
function uint32(...values: number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length)
  for (const [at, value] of values.entries()) bytes.writeUInt32BE(value, 4 * at)
  return bytes
}

/** A tag's data: its type, four reserved bytes, and `body`, padded to a multiple of four. */
const element = (type: string, ...body: Buffer[]): Buffer => {
  const data = Buffer.concat([latin1(type), uint32(0), ...body])
  return Buffer.concat([data], Math.ceil(data.length / 4) * 4)
}
const label = (text: string): Buffer =>
  element('mluc', uint32(1, 12), latin1('enUS'), uint32(2 * text.length, 28), Buffer.from(text, 'utf16le').swap16())

function tagsOf(profile: Buffer): Map<string, Buffer> {
  const tags = new Map<string, Buffer>()
  const end = Math.min(profile.length, HEADER_BYTES + 4 + ENTRY_BYTES * profile.readUInt32BE(HEADER_BYTES))
  for (let at = HEADER_BYTES + 4; at + ENTRY_BYTES <= end; at += ENTRY_BYTES) {
    const offset = profile.readUInt32BE(at + 4)
    tags.set(profile.toString('latin1', at, at + 4), profile.subarray(offset, offset + profile.readUInt32BE(at + 8)))
  }
  return tags
}

/** Copies only the numbers that the tag's type defines. */
function numbersOf(name: string, data: Buffer | undefined): Buffer | undefined {
  if (!data || data.length < 12) return undefined
  const type = data.toString('latin1', 0, 4)
  const copy = (head: Buffer, bytes: number): Buffer | undefined => {
    const [from, to] = [8 + head.length, 8 + head.length + bytes]
    return to <= data.length ? element(type, head, data.subarray(from, to)) : undefined
  }
  if (POINTS.includes(name)) return type === 'XYZ ' ? copy(uint32(), 12) : undefined
  const [points, kind] = [data.readUInt32BE(8), data.readUInt16BE(8)]
  if (type === 'curv' && points <= MAX_CURVE_POINTS) return copy(uint32(points), 2 * points)
  const parameters = type === 'para' && PARAMETERS[kind]
  return parameters ? copy(uint32(kind << 16), 4 * parameters) : undefined
}

/** Undefined for a damaged profile, and for other kinds: gray, CMYK, and those with look-up tables. */
export function rebuildProfile(profile: Buffer): Buffer | undefined {
  if (profile.length < HEADER_BYTES + 4 || !/^RGB XYZ .{12}acsp$/s.test(profile.toString('latin1', 16, 40))) return undefined
  const given = tagsOf(profile)
  if (given.has('A2B0')) return undefined
  const tags = new Map([
    ['desc', label('RGB')],
    ['cprt', label('CC0')],
  ])
  for (const name of [...POINTS, ...CURVES]) {
    const data = numbersOf(name, given.get(name))
    if (!data) return undefined
    tags.set(name, data)
  }
  const start = HEADER_BYTES + 4 + ENTRY_BYTES * tags.size
  const elements: Buffer[] = []
  const entries = [...tags].flatMap(([name, data]) => {
    // The three curves are usually the same, and then share their data.
    if (!elements.at(-1)?.equals(data)) elements.push(data)
    return [latin1(name), uint32(start + Buffer.concat(elements).length - data.length, data.length)]
  })
  const body = Buffer.concat(elements)
  const header = Buffer.alloc(HEADER_BYTES)
  // The size, version 4.0, a display's profile, 1 January 2000, and the illuminant D50, which every profile names.
  uint32(start + body.length, 0, 0x04000000).copy(header)
  Buffer.concat([latin1('mntrRGB XYZ '), uint32(0x07d00001, 0x00010000, 0), latin1('acsp')]).copy(header, 12)
  uint32(0xf6d6, 0x10000, 0xd32d).copy(header, 68)
  return Buffer.concat([header, uint32(tags.size), ...entries, body])
}
