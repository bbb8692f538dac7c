/** Converts a title to a file name that is valid on every platform. */

/** Device names reserved on Windows, regardless of extension. */
const devices = /^(con|prn|aux|nul|com\d|lpt\d)$/i
const longest = 80

/** Removes separators, invisible characters and reserved characters. Falls back to `VIVIM`. */
export function fileNameOf(title: string): string {
  const plain = title
    .normalize('NFC')
    .replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}<>:"/\\|?*]/gu, ' ')
    .replaceAll(/\s+/g, ' ')
    .trim()
  const short = [...plain]
    .slice(0, longest)
    .join('')
    .replace(/^[.\s]+|[.\s]+$/g, '')
  return short === '' ? 'VIVIM' : devices.test(short) ? `${short}_` : short
}
