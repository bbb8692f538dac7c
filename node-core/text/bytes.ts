/** Encoding primitives for Yjs updates (format version 1). */

/** Encodes a variable-length unsigned integer. */
export function encodeVarUint(value: number): number[] {
  const bytes: number[] = []
  let rest = value
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 128)
  return [...bytes, rest]
}

/** Encodes length-prefixed UTF-8. Lone surrogates become U+FFFD. */
export function encodeVarString(text: string): Uint8Array {
  const bytes = new TextEncoder().encode(text)
  return concatByteArrays([encodeVarUint(bytes.length), bytes])
}

export function concatByteArrays(parts: readonly ArrayLike<number>[]): Uint8Array {
  const out = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    out.set(part, at)
    at += part.length
  }
  return out
}
