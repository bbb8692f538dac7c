/** Reads text from standard input. */
import { VivimError } from '../../contract/errors.ts'

/** Maximum input size in bytes. */
const MAX_BYTES = 1 << 20

/** Reads the whole stream. Throws `bad-request` with the message `fault` if it exceeds the limit. */
export async function pipedText(input: NodeJS.ReadableStream, fault: string): Promise<string> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of input) {
    size += chunk.length
    if (size > MAX_BYTES) throw new VivimError('bad-request', fault)
    chunks.push(Buffer.from(chunk))
  }
  return Buffer.concat(chunks).toString()
}
