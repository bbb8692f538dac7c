/**
 * An HTTP request or response as frames, for transports other than plain HTTP. A frame is a 32-bit length and a payload. The
 * first payload is the head in JSON, the following ones are the body, and an empty one ends the message, so truncation is
 * detected.
 */
import { z } from 'zod'
import { VivimError } from '../errors.ts'

/** One request and its response per libp2p stream. The connection is already encrypted to the node's key. */
export const browserProtocol = '/vivim/api/1.0.0'

const MAX_PAYLOAD_BYTES = 64 << 10
const TAG_BYTES = 16

const headers = z.record(z.string(), z.string())
export const requestHead = z.object({
  method: z.enum(['GET', 'POST', 'PUT', 'PATCH', 'DELETE']),
  target: z.string().regex(/^\/api\/v1\/[!-~]*$/),
  headers,
  /** The body's length in bytes, if known. */
  size: z.int().nonnegative().optional(),
})
export const responseHead = z.object({ status: z.int().min(200).max(599), headers })
export type RequestHead = z.output<typeof requestHead>
export type ResponseHead = z.output<typeof responseHead>

export type Bytes = AsyncIterable<Uint8Array>
export interface Message<Head> {
  readonly head: Head
  readonly body: Bytes
}
/** Encrypts or decrypts the payloads of one message, in order. */
export type Cipher = (payload: Uint8Array) => Promise<Uint8Array>
const noCipher: Cipher = async (payload) => payload

export interface ByteReader {
  /** Error: `bad-request` if the source ends first. */
  read(length: number): Promise<Uint8Array<ArrayBuffer>>
}

export function byteReader(source: Bytes): ByteReader {
  const chunks = source[Symbol.asyncIterator]()
  let rest: Uint8Array = new Uint8Array()
  return {
    async read(length) {
      const bytes = new Uint8Array(length)
      for (let filled = 0; filled < length;) {
        if (rest.length === 0) {
          const next = await chunks.next()
          if (next.done) throw new VivimError('bad-request', 'The message is incomplete.')
          rest = next.value
        }
        const part = rest.subarray(0, length - filled)
        bytes.set(part, filled)
        filled += part.length
        rest = rest.subarray(part.length)
      }
      return bytes
    },
  }
}

export async function* writeMessage(
  { head, body }: Message<object>,
  encrypt = noCipher,
): AsyncGenerator<Uint8Array<ArrayBuffer>> {
  const frame = async (plain: Uint8Array) => {
    const payload = await encrypt(plain)
    const bytes = new Uint8Array(4 + payload.length)
    new DataView(bytes.buffer).setUint32(0, payload.length)
    bytes.set(payload, 4)
    return bytes
  }
  yield await frame(new TextEncoder().encode(JSON.stringify(head)))
  for await (const chunk of body)
    for (let at = 0; at < chunk.length; at += MAX_PAYLOAD_BYTES) yield await frame(chunk.subarray(at, at + MAX_PAYLOAD_BYTES))
  yield await frame(new Uint8Array())
}

/** Resolves once the head has arrived. Error, also while reading the body: `bad-request`. */
export async function readMessage<Head>(reader: ByteReader, schema: z.ZodType<Head>, decrypt = noCipher): Promise<Message<Head>> {
  async function payload(): Promise<Uint8Array> {
    const length = new DataView((await reader.read(4)).buffer).getUint32(0)
    if (length > MAX_PAYLOAD_BYTES + TAG_BYTES) throw new VivimError('bad-request', 'A frame is too long.')
    return await decrypt(await reader.read(length))
  }
  async function* body() {
    for (let chunk = await payload(); chunk.length > 0; chunk = await payload()) yield chunk
  }
  const text = new TextDecoder().decode(await payload())
  try {
    return { head: schema.parse(JSON.parse(text)), body: body() }
  } catch (cause) {
    throw new VivimError('bad-request', 'The message head is malformed.', { cause })
  }
}
