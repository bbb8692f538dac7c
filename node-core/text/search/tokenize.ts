// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Splits text into terms, without stemming.
 * - Words are folded UTF-8, at most {@link termBytes} bytes. camelCase words also yield each run of their parts.
 * - `C++`, `C#` and `.NET` are terms. `Wi-Fi` and `Node.js` also yield a joined spelling, marked with {@link joinedMark}.
 * - A version such as `v20.11.1` also yields its first number without the `v`. A query yields only that.
 * - Each ideograph starts one term: a bigram, or a unigram at the end of a run. Queries match a longer run as a phrase and a
 * single character as a prefix.
 * - An emoji sequence, such as a family or flag, is one term distinct from its components. Skin tones and variation
 * selectors are ignored.
 * - A terminal's colour codes are skipped, also inside a word.
 */

import { ESCAPE, endOfCode } from '../terminal-codes.ts'
import {
  asciiFold,
  classOf,
  expansion,
  expansionOf,
  foldedOf,
  ideograph,
  lookUp,
  pictograph,
  separator,
  transparent,
} from './fold.ts'
import { isDotNet, isVersion, joinedEnd, joinedMark, symbolLength } from './spellings.ts'

/** Maximum term length. Longer words are truncated. */
export const termBytes = 64
/** Positions are capped at this value. */
export const positionLimit = 0xffffff

const batch = 1024
/** Maximum camelCase parts. A word with more is treated as encoded data and not split. */
const partLimit = 8
/** Upper bound on the terms that one word yields. */
const termsPerWord = 40
const basis = 0x811c9dc5 | 0
const prime = 0x01000193

/** The hash of a term's bytes that {@link Tokenizer} yields. */
export function termHash(bytes: Uint8Array, from: number, to: number): number {
  let hash = basis
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ bytes[at]!, prime)
  return hash
}

const PLAIN = 1
const BREAK = 2
/** ASCII characters that fold to themselves, and those that end a word without being part of a spelling. */
const plainKinds = asciiFold.map((folded, code) =>
  folded === 0 ? (code === ESCAPE || /[-.'#+]/.test(String.fromCharCode(code)) ? 0 : BREAK) : folded === code ? PLAIN : 0,
)
const netHash = termHash(new TextEncoder().encode('net'), 0, 3)

/** Composes decomposed Hangul and voiced kana, as found in macOS text and half-width forms. */
function composedIdeograph(text: string, at: number, width: number): { codePoint: number; width: number } | undefined {
  const code = text.charCodeAt(at)
  const next = text.charCodeAt(at + width)
  const hangul = code >= 0x1100 && code <= 0x115f && next >= 0x1160 && next <= 0x11a7
  const voiced = next === 0x3099 || next === 0x309a || next === 0xff9e || next === 0xff9f
  if (!hangul && !voiced) return undefined
  const last = text.charCodeAt(at + 2)
  const whole = hangul && last >= 0x11a8 && last <= 0x11ff ? width + 2 : width + 1
  const composed = text.slice(at, at + whole).normalize('NFKC')
  return composed.length === 1 ? { codePoint: composed.charCodeAt(0), width: whole } : undefined
}

/**
 * Tokenizes in batches: call `open(text)`, then `fill()` until it returns 0. Term `i` is `bytes[from[i]..to[i]]`, at word
 * position `position[i]` and UTF-16 range `start[i]..end[i]`.
 */
export class Tokenizer {
  readonly bytes: Uint8Array = new Uint8Array((batch + termsPerWord) * (termBytes + 4))
  readonly from: Uint32Array = new Uint32Array(batch + termsPerWord)
  readonly to: Uint32Array = new Uint32Array(batch + termsPerWord)
  readonly hash: Int32Array = new Int32Array(batch + termsPerWord)
  readonly position: Uint32Array = new Uint32Array(batch + termsPerWord)
  readonly start: Uint32Array = new Uint32Array(batch + termsPerWord)
  readonly end: Uint32Array = new Uint32Array(batch + termsPerWord)
  count = 0
  /** Number of words read so far. */
  positions = 0
  #text = ''
  #at = 0
  #used = 0
  #asked = false
  #runBefore = false
  readonly #partByte = new Uint32Array(partLimit + 1)
  readonly #partStart = new Uint32Array(partLimit + 1)

  /** Starts a text. `asked` selects query mode, which omits camelCase parts and the unigram after a bigram. */
  open(text: string, asked = false): void {
    this.#text = text
    this.#at = 0
    this.#asked = asked
    this.#runBefore = false
    this.positions = 0
  }

  /** Reads the next batch and returns its size, or 0 at the end. */
  fill(): number {
    const text = this.#text
    const length = text.length
    let at = this.#at
    this.count = 0
    this.#used = 0
    while (at < length && this.count < batch) {
      const code = text.charCodeAt(at)
      if (code < 128) {
        if (asciiFold[code] === 0) {
          at = Math.max(at + 1, code === ESCAPE ? endOfCode(text, at) : 0)
          this.#runBefore = false
        } else {
          const end = this.#plainWords(at)
          at = end > at ? end : this.#word(at)
        }
        continue
      }
      const codePoint = code >= 0xd800 && code <= 0xdbff ? text.codePointAt(at)! : code
      const looked = lookUp(codePoint)
      const kind = classOf(looked)
      if (kind === separator || kind === transparent) {
        at += codePoint > 0xffff ? 2 : 1
        if (kind === separator) this.#runBefore = false
      } else if (kind === pictograph) at = this.#pictograph(at, codePoint)
      else at = kind === ideograph ? this.#ideograph(at, codePoint, foldedOf(looked)) : this.#word(at)
    }
    this.#at = at
    return this.count
  }

  /** Reads the words that need none of the rules of `#word`, which are most. Returns where the first other one starts. */
  #plainWords(first: number): number {
    const text = this.#text
    const { bytes, from, to, hash, position, start, end } = this
    const last = text.length - 1
    let { count, positions } = this
    let used = this.#used
    let word = first
    while (count < batch && word < last && positions < positionLimit) {
      const limit = Math.min(last, word + termBytes - 4)
      let at = word
      let code = text.charCodeAt(at)
      let sum = basis
      for (; at < limit && code < 128 && plainKinds[code] === PLAIN; code = text.charCodeAt(++at)) {
        bytes[used + at - word] = code
        sum = Math.imul(sum ^ code, prime)
      }
      if (code >= 128 || plainKinds[code] !== BREAK || sum === netHash) break
      if (at > word) {
        from[count] = used
        used += at - word
        to[count] = used
        hash[count] = sum
        position[count] = positions++
        start[count] = word
        end[count++] = at
      }
      word = at + 1
    }
    this.count = count
    this.positions = positions
    this.#used = used
    this.#runBefore = false
    return word
  }

  #emit(from: number, to: number, hash: number, start: number, end: number): void {
    const at = this.count++
    this.from[at] = from
    this.to[at] = to
    this.hash[at] = hash
    this.position[at] = Math.min(this.positions, positionLimit)
    this.start[at] = start
    this.end[at] = end
  }

  #word(start: number): number {
    const text = this.#text
    const length = text.length
    const bytes = this.bytes
    const from = this.#used
    const full = from + termBytes - 4
    let used = from
    let hash = basis
    let parts = 0
    let lower = false
    let upper = false
    let at = start
    while (at < length) {
      const code = text.charCodeAt(at)
      if (code < 128) {
        const folded = asciiFold[code]!
        if (folded === 0) {
          const next = code === ESCAPE ? endOfCode(text, at) : at
          if (next === at) break
          at = next
          continue
        }
        if (code !== folded) {
          if ((lower || (upper && isLower(text.charCodeAt(at + 1)))) && parts <= partLimit) {
            this.#partByte[parts] = used
            this.#partStart[parts++] = at
          }
          lower = false
          upper = true
        } else lower = true
        if (used < full) {
          bytes[used++] = folded
          hash = Math.imul(hash ^ folded, prime)
        }
        at++
        continue
      }
      const codePoint = code >= 0xd800 && code <= 0xdbff ? text.codePointAt(at)! : code
      const looked = lookUp(codePoint)
      const kind = classOf(looked)
      if (kind === separator || kind === ideograph || kind === pictograph) break
      at += codePoint > 0xffff ? 2 : 1
      if (kind === transparent) continue
      lower = true
      const before = used
      if (kind === expansion)
        for (const character of expansionOf(codePoint)) used = this.#append(character.codePointAt(0)!, used, full)
      else used = this.#append(foldedOf(looked), used, full)
      for (let byte = before; byte < used; byte++) hash = Math.imul(hash ^ bytes[byte]!, prime)
    }
    this.#used = used
    this.#runBefore = false
    if (at - start === 1 && symbolLength(text, start) > 0) return this.#symbol(start, at + symbolLength(text, start))
    if (at - start === 3 && isDotNet(text, start, this.#asked)) {
      if (!this.#asked) this.#emit(from, used, hash, start, at)
      return this.#symbol(start - 1, at)
    }
    const version = text.charCodeAt(at) === 0x2e && isVersion(text, start)
    if (!version || !this.#asked) this.#emit(from, used, hash, start, at)
    if (version) this.#emit(from + 1, used, termHash(bytes, from + 1, used), start, at)
    const joined = this.#asked || used - from !== at - start ? 0 : joinedEnd(text, start, at)
    if (joined > 0) this.#joined(from, used, start, at, joined)
    if (parts > 0 && parts < partLimit && !this.#asked) this.#parts(parts, from, used, start, at)
    this.positions++
    return at
  }

  /** Emits ASCII text as one word, punctuation included. */
  #symbol(start: number, end: number): number {
    this.#finishAscii(this.#used, start, start, end)
    this.positions++
    return end
  }

  /** Emits the word in `bytes[from..to]` joined to the text between the separator at `at` and `end`. */
  #joined(from: number, to: number, start: number, at: number, end: number): void {
    this.bytes[this.#used++] = joinedMark.charCodeAt(0)
    for (let byte = from; byte < to; byte++) this.bytes[this.#used++] = this.bytes[byte]!
    this.#finishAscii(to, start, at + 1, end)
  }

  /** Appends `text[rest..end]` and emits the term that begins at byte `from` and character `start`. */
  #finishAscii(from: number, start: number, rest: number, end: number): void {
    for (let at = rest; at < end; at++) {
      const code = this.#text.charCodeAt(at)
      this.bytes[this.#used++] = asciiFold[code] || code
    }
    this.#emit(from, this.#used, termHash(this.bytes, from, this.#used), start, end)
  }

  /** Emits each run of camelCase parts that has two or more letters and is not the whole word. */
  #parts(parts: number, from: number, to: number, start: number, end: number): void {
    this.#partByte[parts] = to
    this.#partStart[parts] = end
    for (let part = 0; part <= parts; part++) {
      const first = part === 0 ? from : this.#partByte[part - 1]!
      const begins = part === 0 ? start : this.#partStart[part - 1]!
      for (let until = part; until <= (part === 0 ? parts - 1 : parts); until++) {
        const last = this.#partByte[until]!
        if (last - first >= 2) this.#emit(first, last, termHash(this.bytes, first, last), begins, this.#partStart[until]!)
      }
    }
  }

  #ideograph(start: number, codePoint: number, folded: number): number {
    const text = this.#text
    let width = codePoint > 0xffff ? 2 : 1
    let whole = folded
    const composed = composedIdeograph(text, start, width)
    if (composed) ({ codePoint: whole, width } = composed)
    const from = this.#used
    let used = this.#append(whole, from, from + termBytes)
    const next = start + width
    let end = next
    const follower = next < text.length ? text.codePointAt(next)! : 0
    const looked = follower < 128 ? separator : lookUp(follower)
    const paired = classOf(looked) === ideograph
    if (paired) {
      const other = composedIdeograph(text, next, follower > 0xffff ? 2 : 1)
      used = this.#append(other?.codePoint ?? foldedOf(looked), used, from + termBytes)
      end += other?.width ?? (follower > 0xffff ? 2 : 1)
    }
    this.#used = used
    if (paired || !this.#asked || !this.#runBefore) this.#emit(from, used, termHash(this.bytes, from, used), start, end)
    this.#runBefore = paired
    this.positions++
    return next
  }

  /** Reads an emoji sequence or a pair of regional indicators (a flag). */
  #pictograph(start: number, first: number): number {
    const text = this.#text
    const from = this.#used
    const full = from + termBytes - 4
    let used = this.#append(first, from, full)
    let at = start + (first > 0xffff ? 2 : 1)
    let flag = isRegional(first)
    for (;;) {
      const next = text.codePointAt(at) ?? 0
      const width = next > 0xffff ? 2 : 1
      if (isVariant(next)) at += width
      else if ((flag && isRegional(next)) || isTag(next)) {
        flag = false
        used = this.#append(next, used, full)
        at += width
      } else if (next === joiner) {
        const joined = text.codePointAt(at + 1) ?? 0
        if (classOf(lookUp(joined)) !== pictograph || isRegional(joined)) break
        used = this.#append(joined, this.#append(joiner, used, full), full)
        at += joined > 0xffff ? 3 : 2
      } else break
    }
    this.#used = used
    this.#runBefore = false
    this.#emit(from, used, termHash(this.bytes, from, used), start, at)
    this.positions++
    return at
  }

  #append(codePoint: number, at: number, full: number): number {
    if (at >= full) return at
    const bytes = this.bytes
    if (codePoint < 0x80) bytes[at++] = codePoint
    else if (codePoint < 0x800) {
      bytes[at++] = 0xc0 | (codePoint >> 6)
      bytes[at++] = 0x80 | (codePoint & 63)
    } else {
      if (codePoint < 0x10000) bytes[at++] = 0xe0 | (codePoint >> 12)
      else {
        bytes[at++] = 0xf0 | (codePoint >> 18)
        bytes[at++] = 0x80 | ((codePoint >> 12) & 63)
      }
      bytes[at++] = 0x80 | ((codePoint >> 6) & 63)
      bytes[at++] = 0x80 | (codePoint & 63)
    }
    return at
  }
}

const joiner = 0x200d
/** A skin tone modifier or variation selector. */
const isVariant = (codePoint: number): boolean =>
  codePoint === 0xfe0f || codePoint === 0xfe0e || (codePoint >= 0x1f3fb && codePoint <= 0x1f3ff)
const isRegional = (codePoint: number): boolean => codePoint >= 0x1f1e6 && codePoint <= 0x1f1ff
/** A tag character of a subdivision flag. */
const isTag = (codePoint: number): boolean => codePoint >= 0xe0020 && codePoint <= 0xe007f
const isLower = (code: number): boolean => code >= 97 && code <= 122
