/** Decodes UTF-8, stripping a byte order mark and replacing invalid sequences with U+FFFD. */
export function decode(bytes: Uint8Array): string {
  const marked = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf
  return Buffer.from(bytes.buffer, bytes.byteOffset + (marked ? 3 : 0), bytes.byteLength - (marked ? 3 : 0)).toString('utf8')
}
