/** Parses Zstandard frame headers (RFC 8878, 3.1.1.1). */

const magic = [0x28, 0xb5, 0x2f, 0xfd]
/** Larger declared sizes are not preallocated. */
const MAX_CONTENT_SIZE = 64 * 1024 * 1024

/** The declared content size; undefined if it is absent, invalid or above {@link MAX_CONTENT_SIZE}. */
export function contentSize(frame: Uint8Array): number | undefined {
  if (magic.some((byte, i) => frame[i] !== byte)) return undefined
  const descriptor = frame[4] ?? 0
  const flag = descriptor >>> 6
  const single = (descriptor >>> 5) & 1
  const dictionary = [0, 1, 2, 4][descriptor & 3] ?? 0
  const length = flag === 0 ? single : 1 << flag
  const at = 5 + (1 - single) + dictionary
  if (length === 0 || frame.length < at + length) return undefined
  let size = length === 2 ? 256 : 0
  for (let i = 0; i < length; i++) size += (frame[at + i] ?? 0) * 256 ** i
  return size <= MAX_CONTENT_SIZE ? size : undefined
}
