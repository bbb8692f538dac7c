/** Prepares files for sharing. The bytes decide how a file is treated, because its name and type may be wrong. */
import { isUtf8 } from 'node:buffer'
import { stripImage, stripMedia } from '../../base/files/index.ts'
import type { FileCheck } from '../../contract/api/social/share-preview.ts'
import { VivimError } from '../../contract/errors.ts'
import { postLimits } from '../../contract/social/post.ts'
import { redactFields } from './redactor.ts'

type WithBytes = { status: 'stripped' | 'unchecked'; bytes: Uint8Array; mime: string; metadata: 'removed' | 'kept' }
export type PreparedFile = WithBytes | { status: 'scanned'; text: string; mime: string } | { status: 'unsupported' | 'missing' }

const OPAQUE = 'application/octet-stream'
const commonImage = /^(?:\xff\xd8\xff|\x89PNG|GIF8[79]a|RIFF.{4}WEBP)/s
/** TIFF and camera formats, HEIF, AVIF and JPEG XL, which a share's readers may not be able to see. */
const otherImage = /^(?:II\*\0|MM\0\*|.{4}ftyp(?:hei|hev|mif|msf|avi|crx)|.{4}JXL )/s

function decodeText(bytes: Buffer): string | undefined {
  const mark = bytes.toString('hex', 0, 2)
  if (mark === 'fffe' || mark === 'feff') return new TextDecoder(mark === 'fffe' ? 'utf-16le' : 'utf-16be').decode(bytes)
  // A PDF can look like text, but replacing any of it would break its offsets.
  if (bytes.includes(0) || bytes.toString('latin1', 0, 5) === '%PDF-') return undefined
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
}

/**
 * Removes a file's metadata where its format allows. Undefined for a damaged picture, whose metadata cannot be found.
 * Only pictures that every browser shows get an image type.
 */
function withoutMetadata(bytes: Buffer): WithBytes | undefined {
  const image = stripImage(bytes)
  if (image) return { status: 'stripped', metadata: 'removed', ...image }
  if (commonImage.test(bytes.toString('latin1', 0, 12))) return undefined
  const media = stripMedia(bytes)
  const isPicture = !!media?.mime.startsWith('image/')
  if (media && 'damaged' in media && isPicture) return undefined
  if (!media || 'damaged' in media) return { status: 'unchecked', metadata: 'kept', bytes, mime: OPAQUE }
  const status = isPicture && media.isClean ? 'stripped' : 'unchecked'
  return { status, metadata: media.isClean ? 'removed' : 'kept', bytes: media.bytes, mime: OPAQUE }
}

/** A file in a share. `extracted` is the provider's text of the file, which stands in when the export has no bytes. */
export function prepareFile(bytes: Buffer | undefined, mime: string, extracted: string): PreparedFile {
  if (!bytes) return extracted ? { status: 'scanned', text: extracted, mime: 'text/plain' } : { status: 'missing' }
  const file = withoutMetadata(bytes)
  if (file?.status === 'stripped' && file.mime !== OPAQUE) return file
  if (!file || mime.startsWith('image/') || otherImage.test(bytes.toString('latin1', 0, 12))) return { status: 'unsupported' }
  const type = /^[\w.+-]{1,50}\/[\w.+-]{1,100}/.exec(mime)?.[0] ?? OPAQUE
  const text = decodeText(bytes)
  return text === undefined ? { ...file, mime: type } : { status: 'scanned', text, mime: type }
}

/** A file that the user attaches to a message, without its metadata. Error: `unsupported-media-type`. */
export function prepareAttachment(given: Uint8Array): WithBytes {
  const file = withoutMetadata(Buffer.from(given.buffer, given.byteOffset, given.length))
  if (file) return file
  throw new VivimError('unsupported-media-type', 'The picture is damaged, so its location cannot be removed. It was left out.')
}

/** What to tell the sender about an attachment. A text file is sent as it is, so its secrets are only named. */
export async function checkAttachment({ status, metadata, bytes }: WithBytes): Promise<FileCheck> {
  const text = status === 'unchecked' && bytes.length <= postLimits.text ? decodeText(Buffer.from(bytes)) : undefined
  if (text === undefined) return { status, metadata, secrets: [] }
  const { redactions, uncertain } = await redactFields([{ text, voice: 'tool' }], {})
  const secrets = [...redactions, ...uncertain].filter(({ kind, detail, personal }) => kind === 'secret' && !detail && !personal)
  return { status: 'scanned', secrets: secrets.slice(0, 20).map((one) => one.text.slice(0, 14)) }
}

/** Strips the metadata of photos that are embedded in text as data URLs. */
export const stripEmbeddedImages = (text: string): string =>
  text.replaceAll(
    /(data:image\/(?!svg)[\w.+-]{1,30};base64,)([A-Za-z0-9+/=]{64,})/g,
    (_, prefix: string, data: string) =>
      prefix + Buffer.from(stripImage(Buffer.from(data, 'base64'))?.bytes ?? []).toString('base64'),
  )
