import { VivimError } from '../../contract/errors.ts'
import { stripImage } from './strip-image.ts'

/** Reads an uploaded image and removes its metadata. Errors: `too-large`, `unsupported-media-type`. */
export async function readImage(upload: AsyncIterable<Uint8Array>, limit: number, tooLarge: string) {
  const pieces: Uint8Array[] = []
  let size = 0
  for await (const piece of upload) {
    size += piece.length
    if (size > limit) throw new VivimError('too-large', tooLarge)
    pieces.push(piece)
  }
  const image = stripImage(Buffer.concat(pieces))
  if (!image) throw new VivimError('unsupported-media-type', 'Use a PNG, JPEG or WebP image.')
  return image
}
