/**
 * The format of cached values and chat keys: one version byte, then MessagePack. Extension types hold what MessagePack would
 * lose. The format is permanent, and docs/reference/protocol.md describes it.
 */
import { types } from 'node:util'
import { deserialize } from 'node:v8'
import { Decoder, Encoder, ExtData, ExtensionCodec } from '@msgpack/msgpack'
import { VivimError } from '../contract/errors.ts'

const VERSION = 1
const TYPE = { undefined: 0, bigint: 1, buffer: 2, map: 3, set: 4, utf16: 5, entries: 6 } as const
/** Releases up to 0.5.0 stored the output of `v8.serialize`, which starts with this byte and then has its own version. */
const V8_HEADER = 0xff

const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

const readers: Record<keyof typeof TYPE, (data: Uint8Array) => unknown> = {
  undefined: () => undefined,
  bigint: (data) => BigInt(asBuffer(data).toString()),
  buffer: asBuffer,
  map: (data) => new Map(decoder.decode(data) as [unknown, unknown][]),
  set: (data) => new Set(decoder.decode(data) as unknown[]),
  utf16: (data) => asBuffer(data).toString('utf16le'),
  entries: (data) => Object.fromEntries(decoder.decode(data) as [string, unknown][]),
}
const extensionCodec = new ExtensionCodec()
for (const name of Object.keys(TYPE) as (keyof typeof TYPE)[])
  extensionCodec.register({ type: TYPE[name], encode: () => null, decode: readers[name] })
/** Whatever was stored must open, so there is no limit of depth. */
const decoder: Decoder = new Decoder({ extensionCodec, maxDepth: Number.MAX_SAFE_INTEGER })

/** An encoder keeps its largest buffer, so each value gets a new one. */
const pack = (value: unknown): Uint8Array =>
  new Encoder({ maxDepth: Infinity, initialBufferSize: 256 }).encodeSharedRef(mark(value))

/** UTF-8 cannot hold half of a surrogate pair, and its decoder drops a leading byte order mark. */
const survivesUtf8 = (text: string): boolean => text.isWellFormed() && !text.startsWith('\ufeff')

/** Replaces each value that needs an extension type. */
function mark(value: unknown): unknown {
  if (value === undefined) return new ExtData(TYPE.undefined, new Uint8Array())
  if (typeof value === 'bigint') return new ExtData(TYPE.bigint, Buffer.from(String(value)))
  if (typeof value === 'string') return survivesUtf8(value) ? value : new ExtData(TYPE.utf16, Buffer.from(value, 'utf16le'))
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return Array.from(value, mark)
  if (Buffer.isBuffer(value)) return new ExtData(TYPE.buffer, value)
  if (types.isUint8Array(value) || types.isDate(value)) return value
  if (types.isMap(value)) return new ExtData(TYPE.map, pack([...value]))
  if (types.isSet(value)) return new ExtData(TYPE.set, pack([...value]))
  const kind = Object.prototype.toString.call(value)
  if (kind !== '[object Object]') throw new TypeError(`${kind} cannot be stored.`)
  const entries = Object.entries(value)
  // The decoder refuses the key `__proto__`, which text from outside can supply.
  if (entries.some(([key]) => key === '__proto__' || !survivesUtf8(key))) return new ExtData(TYPE.entries, pack(entries))
  return Object.fromEntries(entries.map(([key, item]) => [key, mark(item)]))
}

/** Takes JSON values, `undefined`, bigints, bytes, dates, maps and sets, and throws for anything else. */
export const encodeStored = (value: unknown): Uint8Array => Buffer.concat([Uint8Array.of(VERSION), pack(value)])

/** Also reads what earlier releases stored, on any engine. Error: `store-too-new` for an unknown format. */
export function decodeStored<T>(bytes: Uint8Array): T {
  // The decoder returns bytes of the same class as its input.
  if (bytes[0] === VERSION) return decoder.decode(new Uint8Array(bytes.buffer, bytes.byteOffset + 1, bytes.length - 1)) as T
  if (bytes[0] !== V8_HEADER || (bytes[1] !== 15 && bytes[1] !== 16))
    throw new VivimError('store-too-new', 'A stored value has a format that this release cannot read.')
  // Electron wrote version 16, which Node 26 refuses. It differs from 15 only for buffers of 4 GiB and more.
  return deserialize(Buffer.concat([Uint8Array.of(V8_HEADER, 15), bytes.subarray(2)]))
}
