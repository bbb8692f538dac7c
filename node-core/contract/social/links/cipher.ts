/** PrivateBin's encrypted messages, version 2. Uses only web APIs, so nodes and browsers run the same code. */
import { base58 } from '@scure/base'
import { z } from 'zod'
import { VivimError } from '../../errors.ts'

export type Random = (length: number) => Uint8Array
type Bytes = Uint8Array<ArrayBuffer>

const ITERATIONS = 100_000
const SECRET_BYTES = 32

/** IV, salt, iterations, key bits, tag bits, cipher, mode and compression. A stranger chooses the iterations, so they are bounded. */
const cipherParameters = z.tuple([
  z.string().max(24),
  z.string().max(14),
  z.int().min(1).max(ITERATIONS),
  z.literal(256),
  z.literal(128),
  z.literal('aes'),
  z.literal('gcm'),
  z.enum(['zlib', 'none']),
])
type Parameters = z.output<typeof cipherParameters>
export type Compression = Parameters[7]
const PARAMETER_COUNT = 8

/** The data that is authenticated beside the cipher's parameters: a document's settings, or a comment's place in its discussion. */
type Authenticated =
  { settings: [formatter: string, discussion: 0 | 1, burn: 0] } | { ids: [] | [document: string, parent: string] }

export function toBase64(bytes: Uint8Array): string {
  let binary = ''
  for (let at = 0; at < bytes.length; at += 0x4000)
    binary += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + 0x4000))
  return btoa(binary)
}

export function fromBase64(text: string): Bytes {
  const binary = atob(text)
  const bytes = new Uint8Array(binary.length)
  for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at)
  return bytes
}

export const utf8 = (text: string): Bytes => new Uint8Array(new TextEncoder().encode(text))
export const newSecret = (random: Random): string => base58.encode(random(SECRET_BYTES))

/** Error: `too-large`. */
export async function readBounded(stream: ReadableStream<Uint8Array>, limit: number): Promise<Bytes> {
  const reader = stream.getReader()
  const pieces: Uint8Array[] = []
  let size = 0
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    size += next.value.length
    if (size > limit) {
      await reader.cancel()
      throw new VivimError('too-large')
    }
    pieces.push(next.value)
  }
  const whole = new Uint8Array(size)
  for (const piece of pieces.reverse()) {
    size -= piece.length
    whole.set(piece, size)
  }
  return whole
}

const through = (bytes: Bytes, transform: CompressionStream | DecompressionStream, limit: number): Promise<Bytes> =>
  readBounded((new Response(bytes).body as ReadableStream).pipeThrough(transform), limit)

async function gcm(
  mode: 'encrypt' | 'decrypt',
  secret: string,
  parameters: Parameters,
  adata: unknown,
  data: Bytes,
): Promise<Bytes> {
  const [iv, salt, iterations] = parameters
  const decoded = base58.decode(secret)
  const padded = new Uint8Array(SECRET_BYTES)
  padded.set(decoded, SECRET_BYTES - decoded.length)
  const material = await crypto.subtle.importKey('raw', padded, 'PBKDF2', false, ['deriveKey'])
  const derivation = { name: 'PBKDF2', hash: 'SHA-256', salt: fromBase64(salt), iterations }
  const key = await crypto.subtle.deriveKey(derivation, material, { name: 'AES-GCM', length: 256 }, false, [mode])
  const cipher = { name: 'AES-GCM', iv: fromBase64(iv), additionalData: utf8(JSON.stringify(adata)) }
  return new Uint8Array(await crypto.subtle[mode](cipher, key, data))
}

/** The default is no compression, which every host's page can read. A host that has turned compression off reads nothing else. */
export async function encryptMessage(
  secret: string,
  json: string,
  random: Random,
  beside: Authenticated = { ids: [] },
  compression: Compression = 'none',
): Promise<{ v: 2; adata: unknown; ct: string }> {
  const parameters: Parameters = [toBase64(random(16)), toBase64(random(8)), ITERATIONS, 256, 128, 'aes', 'gcm', compression]
  const adata = 'settings' in beside ? [parameters, ...beside.settings] : [...parameters, ...beside.ids]
  // PrivateBin's “zlib” is raw DEFLATE.
  const packed = compression === 'zlib' ? await through(utf8(json), new CompressionStream('deflate-raw'), Infinity) : utf8(json)
  return { v: 2, adata, ct: toBase64(await gcm('encrypt', secret, parameters, adata, packed)) }
}

/** `limit` bounds the inflated bytes. Error: `package-invalid`. */
export async function decryptMessage<T>(
  secret: string,
  { adata, ct }: { adata: unknown[]; ct: string },
  schema: z.ZodType<T>,
  limit: number,
): Promise<T> {
  try {
    const parameters = cipherParameters.parse(Array.isArray(adata[0]) ? adata[0] : adata.slice(0, PARAMETER_COUNT))
    const packed = await gcm('decrypt', secret, parameters, adata, fromBase64(ct))
    if (packed.length > limit) throw new VivimError('too-large')
    const plain = parameters[7] === 'zlib' ? await through(packed, new DecompressionStream('deflate-raw'), limit) : packed
    return schema.parse(JSON.parse(new TextDecoder().decode(plain)))
  } catch (cause) {
    throw new VivimError('package-invalid', undefined, { cause })
  }
}
