/** The models' files, each pinned by its size and hash. Both models are under Apache-2.0. */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { diskError } from '../../adapters/durable-file.ts'
import type { ModelId } from '../../contract/api/models.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'

export interface PinnedFile {
  name: string
  bytes: number
  sha256: string
}

interface ModelFiles {
  hubPath: string
  /** The downloaded files. */
  published: { tokenizer: PinnedFile; weights: PinnedFile }
  /** The files that `convert` writes. The graph is written last, so its presence means that the model is installed. */
  installed: Record<string, PinnedFile> & { graph: PinnedFile }
}

const pinned = (name: string, bytes: number, sha256: string): PinnedFile => ({ name, bytes, sha256 })
const namesTokenizer = pinned('tokenizer.json', 669_021, 'cb26b43c98e8266ae3e99c2a583cf8315d73b33a17e6b20b4df7ff1f22392d34')

export const modelFiles = {
  names: {
    hubPath: '/dslim/distilbert-NER/resolve/dfa2838a127384aabb82ed7719e16dab84c42a2a',
    published: {
      tokenizer: namesTokenizer,
      weights: pinned('model.safetensors', 260_803_668, '235ecd699f650ca36513b122d11ce5a80339be1388f06c33c2278368b99914e1'),
    },
    installed: {
      vocabulary: namesTokenizer,
      graph: pinned('model.onnx', 66_879_391, 'd60c7d8bf5cf9c2967417392fe824d52e8fcbdca6a1bf77c4bdc2b6b0b649531'),
    },
  },
  search: {
    hubPath: '/ibm-granite/granite-embedding-97m-multilingual-r2/resolve/d0638e6c9b1f30388df3fd3187951b547c422883',
    published: {
      tokenizer: pinned('tokenizer.json', 25_301_672, '4f2842d568e2724370aec203652a42ac783c7937f8347a1a2cc7506d71f1582f'),
      weights: pinned('model.safetensors', 194_889_568, 'f3ea88b230492811046145513710e76b4cc8c2ad49e8708da0e7247e548903be'),
    },
    installed: {
      vocabulary: pinned('vocabulary.txt', 1_841_063, 'bd8e4bd77cec3ab749094f559c23130c0567cb55c55a15638b55eef1a2a8cc55'),
      table: pinned('tokens.bin', 69_120_000, '8a13841e71de1408138455d9e1c465c1838db3f319d8028d605ee7a775b6668b'),
      graph: pinned('model.onnx', 28_621_782, 'c99453291644c33458c649294447a230a397f5c71b289e92e82413546bbe0ef0'),
    },
  },
} satisfies Record<ModelId, ModelFiles>

/** Undefined if there is no such file. */
export const sizeOf = async (folder: string, { name }: PinnedFile): Promise<number | undefined> =>
  (await stat(join(folder, name)).catch(() => undefined))?.size

export const wrongFile = ({ name }: PinnedFile): VivimError => new VivimError('model-damaged', `${name} has the wrong content.`)

export function folderError(cause: unknown): VivimError {
  const error = diskError(cause)
  if (isVivimError(error)) return error
  const reason = cause instanceof Error && 'code' in cause ? ` (${cause.code})` : ''
  return new VivimError('model-failed', `Its files could not be read or written${reason}.`, { cause })
}

export async function isIntact(folder: string, file: PinnedFile): Promise<boolean> {
  if ((await sizeOf(folder, file)) !== file.bytes) return false
  const hash = createHash('sha256')
  for await (const piece of createReadStream(join(folder, file.name))) hash.update(piece)
  return hash.digest('hex') === file.sha256
}

/** Checks the bytes that it returns, so the file cannot change between its check and its use. Error: `model-damaged`. */
export async function readChecked(folder: string, file: PinnedFile): Promise<Buffer> {
  const size = await sizeOf(folder, file)
  if (size === undefined) throw new VivimError('model-damaged', `${file.name} is missing.`)
  if (size !== file.bytes) throw new VivimError('model-damaged', `${file.name} has ${size} bytes instead of ${file.bytes}.`)
  const bytes = await readFile(join(folder, file.name))
  if (createHash('sha256').update(bytes).digest('hex') !== file.sha256) throw wrongFile(file)
  return bytes
}
