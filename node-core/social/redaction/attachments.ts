/** Prepares files for sharing. The bytes decide how a file is treated, because its name and type may be wrong. */
import { isUtf8 } from 'node:buffer'
import { stripImage } from '../../base/files/index.ts'

export type PreparedFile =
  | { status: 'stripped' | 'unchecked'; bytes: Uint8Array; mime: string }
  | { status: 'scanned'; text: string; mime: string }
  | { status: 'unsupported' | 'missing' }

/** TIFF and camera formats, HEIF, AVIF, JPEG XL, and damaged files of the supported formats. */
const imageSignature =
  /^(?:II\*\0|MM\0\*|.{4}ftyp(?:hei|hev|mif|msf|avi|crx)|.{4}JXL |\xff\xd8\xff|\x89PNG|GIF8[79]a|RIFF.{4}WEBP)/s

function decodeText(bytes: Buffer): string | undefined {
  const mark = bytes.toString('hex', 0, 2)
  if (mark === 'fffe' || mark === 'feff') return new TextDecoder(mark === 'fffe' ? 'utf-16le' : 'utf-16be').decode(bytes)
  // A PDF can look like text, but replacing any of it would break its offsets.
  if (bytes.includes(0) || bytes.toString('latin1', 0, 5) === '%PDF-') return undefined
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
}

/** `extracted` is the provider's text of the file. It stands in when the export has no bytes. */
export function prepareFile(bytes: Buffer | undefined, mime: string, extracted: string): PreparedFile {
  if (!bytes) return extracted ? { status: 'scanned', text: extracted, mime: 'text/plain' } : { status: 'missing' }
  const image = stripImage(bytes)
  if (image) return { status: 'stripped', ...image }
  if (mime.startsWith('image/') || imageSignature.test(bytes.toString('latin1', 0, 12))) return { status: 'unsupported' }
  const type = /^[\w.+-]{1,50}\/[\w.+-]{1,100}/.exec(mime)?.[0] ?? 'application/octet-stream'
  const text = decodeText(bytes)
  return text === undefined ? { status: 'unchecked', bytes, mime: type } : { status: 'scanned', text, mime: type }
}

/** Strips the metadata of photos that are embedded in text as data URLs. */
export const stripEmbeddedImages = (text: string): string =>
  text.replaceAll(
    /(data:image\/(?!svg)[\w.+-]{1,30};base64,)([A-Za-z0-9+/=]{64,})/g,
    (_, prefix: string, data: string) =>
      prefix + Buffer.from(stripImage(Buffer.from(data, 'base64'))?.bytes ?? []).toString('base64'),
  )
