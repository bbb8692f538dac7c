// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Tells which words of a text are left after its credentials were removed. */
import { Tokenizer } from '../../../text/search/tokenize.ts'

/** What stands in place of a credential. */
export const REMOVED = '[redacted secret]'
/** Tool output is cut after redaction, so a last piece can be longer than the original. Its start is enough to place it. */
const PIECE_START = 200

export interface Words {
  /** The word positions of each term, as in the index. */
  visible: Map<string, number[]>
  /** The terms that stand inside a credential at least once. */
  removed: Set<string>
}

const tokenizer = new Tokenizer()
const decoder = new TextDecoder()

/** The ranges of `text` that `redacted` kept. A piece that cannot be placed counts as removed. */
function keptRanges(text: string, redacted: string): [start: number, end: number][] {
  const ranges: [number, number][] = []
  let from = 0
  for (const piece of redacted.split(REMOVED)) {
    const whole = text.indexOf(piece, from)
    const start = whole >= 0 ? whole : text.indexOf(piece.slice(0, PIECE_START), from)
    if (start < 0) continue
    from = start
    while (from < text.length && text[from] === piece[from - start]) from++
    ranges.push([start, from])
  }
  return ranges
}

/** A word that is partly removed counts as removed, and the replacement adds no words. So nothing matches that the index lacks. */
export function wordsAfterRedaction(text: string, redacted: string): Words {
  const words: Words = { visible: new Map(), removed: new Set() }
  const kept = new Uint8Array(text.length)
  for (const [start, end] of keptRanges(text, redacted)) kept.fill(1, start, end)
  tokenizer.open(text)
  for (let count = tokenizer.fill(); count > 0; count = tokenizer.fill())
    for (let at = 0; at < count; at++) {
      const term = decoder.decode(tokenizer.bytes.subarray(tokenizer.from[at], tokenizer.to[at]))
      if (kept.subarray(tokenizer.start[at], tokenizer.end[at]).includes(0)) words.removed.add(term)
      else if (words.visible.has(term)) words.visible.get(term)!.push(tokenizer.position[at]!)
      else words.visible.set(term, [tokenizer.position[at]!])
    }
  return words
}
