/** Decides whether standard input is an export or pasted text. */
import { isUtf8 } from 'node:buffer'
import { isVivimError } from '../../../contract/errors.ts'

/** Anything longer is an export. */
const MAX_PASTED_BYTES = 1 << 20

/** Text that no importer knows. Unknown JSON and binary data stay errors. */
async function isPlainText(bytes: Buffer): Promise<boolean> {
  if (!isUtf8(bytes) || bytes.includes(0) || !/\S/.test(bytes.toString())) return false
  if (/^\s*(?:\{|\[\s*[^\s\p{L}\d]|\[[\d\s,]*(?:\]\s*)?$)/u.test(bytes.toString())) return false
  const { detectFormat } = await import('../../../library/imports/formats/index.ts')
  const { memoryFile } = await import('../../../library/imports/reading/export-file.ts')
  return await detectFormat({ name: 'export', files: [memoryFile('export', bytes)] }).then(
    () => false,
    (error: unknown) => isVivimError(error, 'import-unknown-format'),
  )
}

/** Input with a `name` is always an export. */
export async function readInput(
  input: NodeJS.ReadableStream,
  name: string | undefined,
): Promise<{ pasted: boolean; bytes: AsyncIterable<Uint8Array> }> {
  const chunks = input[Symbol.asyncIterator]()
  const head: Buffer[] = []
  let [size, ended] = [0, false]
  while (name === undefined && !ended && size <= MAX_PASTED_BYTES) {
    const { done, value } = await chunks.next()
    if (done) ended = true
    else head.push(Buffer.from(value))
    size += value?.length ?? 0
  }
  async function* bytes(): AsyncIterable<Uint8Array> {
    yield* head
    for await (const chunk of chunks) yield typeof chunk === 'string' ? Buffer.from(chunk) : chunk
  }
  return { pasted: ended && (await isPlainText(Buffer.concat(head))), bytes: bytes() }
}
