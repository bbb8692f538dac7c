/**
 * The search model's tokenizer: byte-pair encoding in which a token's id is also the rank of its merge. So it needs only the
 * list of tokens, where a general tokenizer loads 413,000 merges too, which takes more memory than the model.
 */

const ending = "(?:'(?:[stmdSTMD]|[rRvV][eE]|[lL][lL]))?"
const [lead, upper, lower] = [
  String.raw`[^\r\n\p{L}\p{N}]?`,
  String.raw`[\p{Lu}\p{Lt}\p{Lm}\p{Lo}\p{M}]`,
  String.raw`[\p{Ll}\p{Lm}\p{Lo}\p{M}]`,
]
/** The published tokenizer's rule for words. No token spans two. */
const words = new RegExp(
  String.raw`${lead}${upper}*${lower}+${ending}|${lead}${upper}+${lower}*${ending}|\p{N}{1,3}| ?[^\s\p{L}\p{N}]+[\r\n/]*|\s*[\r\n]+|\s+(?!\S)|\s+`,
  'gu',
)
/** The vocabulary writes each byte as a visible character. Those that have none are numbered from U+0100. */
const letterOf = (byte: number): string =>
  String.fromCharCode(byte <= 32 ? 256 + byte : byte >= 127 && byte <= 160 ? 162 + byte : byte === 173 ? 323 : byte)

/** `vocabulary` has one token on each line. The work grows with the square of a word's length, so cut the text first. */
export function createEncoder(vocabulary: string): (text: string) => Generator<number> {
  const ids = new Map(vocabulary.split('\n').map((token, id) => [token, id]))
  function tokensOf(word: string): string[] {
    const tokens = Array.from(Buffer.from(word), letterOf)
    if (ids.has(tokens.join(''))) return [tokens.join('')]
    const rankAt = (at: number): number =>
      (at + 1 < tokens.length ? ids.get(`${tokens[at]}${tokens[at + 1]}`) : undefined) ?? Infinity
    const ranks = tokens.map((_, at) => rankAt(at))
    for (let best = Math.min(...ranks); best < Infinity; best = Math.min(...ranks)) {
      const at = ranks.indexOf(best)
      tokens.splice(at, 2, `${tokens[at]}${tokens[at + 1]}`)
      ranks.splice(at, 2, rankAt(at))
      if (at > 0) ranks[at - 1] = rankAt(at - 1)
    }
    return tokens
  }
  return function* (text) {
    for (const [word] of text.matchAll(words)) for (const token of tokensOf(word)) yield ids.get(token) ?? 0
  }
}
