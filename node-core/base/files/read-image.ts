import { VivimError } from '../../contract/errors.ts'
import { readAtMost } from '../../util/bytes.ts'
import { stripImage } from './strip-image.ts'

/** Reads an uploaded image and removes its metadata. Errors: `too-large`, `unsupported-media-type`. */
export async function readImage(upload: AsyncIterable<Uint8Array>, limit: number, tooLarge: string) {
  const image = stripImage(await readAtMost(upload, limit, () => new VivimError('too-large', tooLarge)))
  if (!image) throw new VivimError('unsupported-media-type', 'Use a PNG, JPEG or WebP image.')
  return image
}
