/** Lists tar archives. Tar has no directory, so entries are copied to one spool file for random access. */
import { Readable } from 'node:stream'
import { extract } from 'tar-stream'
import { VivimError } from '../../../../contract/errors.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import type { ExportFile } from '../../formats/format.ts'
import { sliceAccess } from '../access.ts'
import { importError } from '../errors.ts'
import { plainFile } from '../export-file.ts'
import { isSystemFile, safeName } from '../names.ts'
import type { OpenContext } from './spool.ts'

export const TAR_HEADER_BYTES = 512
export const looksLikeTar = (head: Uint8Array): boolean =>
  /^ustar(?:\0| {2}\0)/.test(String.fromCharCode(...head.subarray(257, 265)))

/** Errors: `import-unsafe-name`, `import-bomb`, `import-damaged`, `cancelled`. */
export async function openTar(file: ExportFile, opening: OpenContext): Promise<ExportFile[]> {
  const spool = await opening.spool.create()
  const entries: { name: string; start: number; size: number }[] = []
  let written = 0
  try {
    for await (const { name, content } of regularEntries(file, opening)) {
      const start = written
      for await (const piece of content) {
        await spool.write(piece)
        written += piece.length
      }
      if (!isSystemFile(name)) entries.push({ name, start, size: written - start })
    }
  } catch (error) {
    await spool.discard()
    throw error
  }
  const access = await spool.finish()
  opening.close(access)
  return entries.map(({ name, start, size }) => plainFile(name, sliceAccess(access, start, size)))
}

async function* regularEntries(file: ExportFile, { budget, signal }: OpenContext) {
  const archive = file.path
  /** Reports parser errors as damage. Errors of the consumer, such as a full disk, do not pass through here. */
  async function* parsed<T>(stream: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* stream
    } catch (error) {
      throw error instanceof VivimError ? error : importError('import-damaged', archive, importReason('no-tar'), error)
    }
  }
  const parser = extract()
  const input = Readable.from(file.stream(signal), { objectMode: false })
  input.on('error', (error) => parser.destroy(error)).pipe(parser as unknown as NodeJS.WritableStream)
  try {
    for await (const entry of parsed(parser)) {
      const { type } = entry.header
      const name = safeName(archive, entry.header.name)
      // The archive's own size already counts against the byte limit.
      budget.take(archive, 0)
      if (type === 'directory') entry.resume()
      else if (type === 'file') yield { name, content: parsed(entry as AsyncIterable<Uint8Array>) }
      else if (type?.endsWith('link')) {
        budget.skipLink(archive, name)
        entry.resume()
      } else throw importError('import-unsafe-name', { archive, name }, importReason('special'))
    }
  } finally {
    input.destroy()
  }
}
