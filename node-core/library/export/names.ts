/** Readable, cross-platform file names for exports. Pure. */

/** Keeps the full name, with date, id and extension, under 120 characters and 255 bytes. */
const TITLE = { characters: 80, bytes: 180 } as const
const ID = 10

/** For example `2026-05-01 Title a1b2c3d4e5`. `time` is in Unix milliseconds. The id prefix disambiguates equal titles. */
export function fileNameOf(id: string, title: string | null, time: number | null): string {
  return `${dateOf(time) ?? 'undated'} ${safeTitle(title ?? '') || 'Untitled'} ${id.slice(0, ID)}`
}

/** Removes characters that are invisible, invalid in a file name on Windows, macOS or Linux, or unusable in an Obsidian link. */
export function safeTitle(title: string): string {
  const clean = title
    .slice(0, 1000)
    .normalize('NFC')
    .replace(/[\p{C}<>:"/\\|?*#^[\]\s]+/gu, ' ')
    .trim()
  let kept = ''
  let bytes = 0
  for (const character of clean) {
    bytes += Buffer.byteLength(character)
    if (bytes > TITLE.bytes || kept.length + character.length > TITLE.characters) break
    kept += character
  }
  return kept.replace(/[. ]+$/, '')
}

/** Formats Unix milliseconds as this computer's date, such as `2026-05-01`. */
export function dateOf(time: number | null | undefined): string | undefined {
  return time == null || !(Math.abs(time) <= 8.64e15)
    ? undefined
    : new Date(time - new Date(time).getTimezoneOffset() * 60_000).toJSON()?.slice(0, -14)
}

/** Formats Unix milliseconds as `2026-05-01 12:30 UTC`. */
export const formatTime = (time: number): string =>
  Math.abs(time) <= 8.64e15 ? `${new Date(time).toISOString().slice(0, -8).replace('T', ' ')} UTC` : String(time)

const extensions: Readonly<Record<string, string>> = {
  'image/png': 'png',
  'image/jpeg': 'jpg',
  'image/gif': 'gif',
  'image/webp': 'webp',
  'image/svg+xml': 'svg',
  'audio/mpeg': 'mp3',
  'audio/wav': 'wav',
  'audio/mp4': 'm4a',
  'audio/ogg': 'ogg',
  'video/mp4': 'mp4',
  'video/webm': 'webm',
  'application/pdf': 'pdf',
  'application/zip': 'zip',
  'application/json': 'json',
  'text/plain': 'txt',
  'text/markdown': 'md',
  'text/csv': 'csv',
  'text/html': 'html',
}

/** `blobs/<id>.<extension>`, with the extension from the file name or else the media type. */
export function blobPathOf(id: string, name: string, mime: string): string {
  const own = /\.([a-z0-9]{1,8})$/i.exec(name)?.[1]?.toLowerCase()
  return `blobs/${id}.${own ?? (Object.hasOwn(extensions, mime) ? extensions[mime] : undefined) ?? 'bin'}`
}

/** Whether a media type is already compressed. */
export const isCompressed = (mime: string): boolean =>
  /^(image\/(?!svg|bmp|tiff)|audio\/(?!wav)|video\/|application\/(zip|pdf|gzip|vnd\.openxml))/.test(mime)
