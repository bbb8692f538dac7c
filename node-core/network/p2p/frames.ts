/** Frames on a peer stream: a 32-bit big-endian length, then DAG-CBOR. */
import type { Duplex } from 'node:stream'
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { errorOf, toProblem, VivimError } from '../../contract/errors.ts'

/** How long a peer may send nothing while data is expected. */
export const STALL_MS = 30_000

/** Waits for more data. Errors: `peer-stalled`; `peer-unreachable` if the stream is over. */
function moreData(stream: Duplex, stallMs: number = STALL_MS): Promise<void> {
  const closed = (): Error => stream.errored ?? new VivimError('peer-unreachable', 'The stream ended early.')
  if (stream.destroyed || stream.readableEnded) return Promise.reject(closed())
  return new Promise((resolve, reject) => {
    const settle = (error?: Error): void => {
      clearTimeout(timer)
      stream.off('readable', settle).off('end', onEnd).off('close', onEnd)
      if (error) reject(error)
      else resolve()
    }
    const onEnd = (): void => settle(closed())
    const timer = setTimeout(() => settle(new VivimError('peer-stalled')), stallMs)
    stream.on('readable', settle).on('end', onEnd).on('close', onEnd)
  })
}

/** Yields exactly `length` bytes as they arrive, and leaves the rest in the stream. */
export async function* readBytes(stream: Duplex, length: number, stallMs?: number): AsyncGenerator<Buffer> {
  for (let left = length; left > 0;) {
    const chunk: Buffer | null = stream.read(Math.min(left, stream.readableLength))
    if (chunk) {
      left -= chunk.length
      yield chunk
    } else await moreData(stream, stallMs)
  }
}

async function readExactly(stream: Duplex, length: number, stallMs?: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length)
  let filled = 0
  for await (const chunk of readBytes(stream, length, stallMs)) filled += chunk.copy(bytes, filled)
  return bytes
}

export function frame(value: unknown): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), encode(value)])
  bytes.writeUInt32BE(bytes.length - 4)
  return bytes
}

/** Errors: `too-large`, before any memory is allocated; `bad-request`; `peer-stalled`; `peer-unreachable`. */
export async function readFrame<T>(stream: Duplex, schema: z.ZodType<T>, maxBytes: number, stallMs?: number): Promise<T> {
  const length = (await readExactly(stream, 4, stallMs)).readUInt32BE()
  if (length > maxBytes) throw new VivimError('too-large', `The limit is ${maxBytes} bytes.`)
  const bytes = await readExactly(stream, length, stallMs)
  try {
    return schema.parse(decode(bytes))
  } catch (cause) {
    throw new VivimError('bad-request', 'The peer sent a malformed message.', { cause })
  }
}

/** Only the code is sent, because details can contain personal data. */
export const errorFrame = (error: unknown): Buffer => frame({ error: toProblem(error).code })

/** Reads `{ ok }` and returns its value, or reads an {@link errorFrame} and throws that error. */
export async function readReply<T>(stream: Duplex, schema: z.ZodType<T>, maxBytes: number, stallMs?: number): Promise<T> {
  const reply = await readFrame(stream, z.union([z.object({ error: z.string() }), z.object({ ok: schema })]), maxBytes, stallMs)
  if ('error' in reply) throw errorOf({ code: reply.error, text: '' })
  return reply.ok
}
