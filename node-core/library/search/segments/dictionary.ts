// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Dictionary blocks. An entry is `[bytes shared with the term before][length of the rest][rest][documents]
 * [bytes of postings][bytes of positions]`; the first of a block shares nothing.
 */

import { termBytes } from '../../../text/search/tokenize.ts'
import { compareBytes } from './bytes.ts'
import type { DictionaryBlock } from './format.ts'

/** A term's document frequency and its byte ranges in the postings and positions streams. */
export interface TermEntry {
  documents: number
  postings: number
  postingsEnd: number
  positions: number
  positionsEnd: number
}

/** A place in a block from which it can be read: byte `at`, after the term `previous`. */
export interface Restart {
  at: number
  previous: Uint8Array
  postings: number
  positions: number
}

/** Walks a block's terms: `next()`, then read the fields. */
export class DictionaryCursor implements TermEntry {
  /** The term: `term[0..length]`. */
  readonly term: Uint8Array = new Uint8Array(termBytes + 8)
  length = 0
  /** Length of the prefix shared with the previous term. */
  shared = 0
  documents = 0
  postings = 0
  postingsEnd: number
  positions = 0
  positionsEnd: number
  readonly #bytes: Uint8Array
  #at = 0

  constructor(bytes: Uint8Array, from: DictionaryBlock | Restart) {
    this.#bytes = bytes
    this.postingsEnd = from.postings
    this.positionsEnd = from.positions
    if ('previous' in from) {
      this.#at = from.at
      this.term.set(from.previous)
    }
  }

  /** The place after the current term. */
  restart(): Restart {
    return { at: this.#at, previous: this.term.slice(0, this.length), postings: this.postingsEnd, positions: this.positionsEnd }
  }

  next(): boolean {
    const bytes = this.#bytes
    let at = this.#at
    if (at >= bytes.length) return false
    const shared = bytes[at++]!
    const rest = bytes[at++]!
    for (let i = 0; i < rest; i++) this.term[shared + i] = bytes[at++]!
    this.shared = shared
    this.length = shared + rest
    this.#at = at
    this.documents = this.#varint()
    this.postings = this.postingsEnd
    this.postingsEnd += this.#varint()
    this.positions = this.positionsEnd
    this.positionsEnd += this.#varint()
    return true
  }

  #varint(): number {
    const bytes = this.#bytes
    let byte = bytes[this.#at++]!
    let value = byte & 127
    for (let unit = 128; byte > 127; unit *= 128) {
      byte = bytes[this.#at++]!
      value += (byte & 127) * unit
    }
    return value
  }
}

/** The only block that can contain `term`: the last whose first term is <= `term`, or 0. */
export function blockFor(blocks: readonly DictionaryBlock[], term: Uint8Array): number {
  let low = 0
  let high = blocks.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const { first } = blocks[middle]!
    if (compareBytes(first, 0, first.length, term, 0, term.length) <= 0) low = middle + 1
    else high = middle
  }
  return Math.max(0, low - 1)
}

const TERMS_PER_RESTART = 64
const noTerm = new Uint8Array()
/**
 * Built in memory and freed with their block, so the stored format needs none. Building them costs several scans, and a search of a
 * large library uses most blocks only once. So the first look-up only leaves a null here.
 */
const knownRestarts = new WeakMap<Uint8Array, Restart[] | null>()

/** The last known place in the block before `term` and all terms that start with it. */
export function restartBefore(bytes: Uint8Array, block: DictionaryBlock, term: Uint8Array): Restart {
  let restarts = knownRestarts.get(bytes)
  if (restarts === undefined) {
    knownRestarts.set(bytes, null)
    return { at: 0, previous: noTerm, postings: block.postings, positions: block.positions }
  }
  if (!restarts) {
    const cursor = new DictionaryCursor(bytes, block)
    restarts = [cursor.restart()]
    for (let count = 1; cursor.next(); count++) if (count % TERMS_PER_RESTART === 0) restarts.push(cursor.restart())
    knownRestarts.set(bytes, restarts)
  }
  let low = 1
  let high = restarts.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const { previous } = restarts[middle]!
    if (compareBytes(previous, 0, previous.length, term, 0, term.length) < 0) low = middle + 1
    else high = middle
  }
  return restarts[low - 1]!
}

/**
 * Finds a term without reconstructing the others. `matched` is the prefix `term` shares with the previous entry. An entry
 * that shares more sorts before `term`; one that shares less sorts after it.
 */
export function findInBlock(bytes: Uint8Array, block: DictionaryBlock, term: Uint8Array): TermEntry | undefined {
  let { at, previous, postings, positions } = restartBefore(bytes, block, term)
  let matched = 0
  while (matched < previous.length && previous[matched] === term[matched]) matched++
  while (at < bytes.length) {
    const shared = bytes[at]!
    const rest = bytes[at + 1]!
    at += 2
    if (shared < matched) return undefined
    let found = false
    if (shared === matched) {
      let i = 0
      while (i < rest && matched < term.length && bytes[at + i] === term[matched]) {
        i++
        matched++
      }
      found = i === rest && matched === term.length
      if (!found && i < rest && (matched === term.length || bytes[at + i]! > term[matched]!)) return undefined
    }
    at += rest
    let byte = bytes[at++]!
    let documents = byte & 127
    for (let unit = 128; byte > 127; unit *= 128) {
      byte = bytes[at++]!
      documents += (byte & 127) * unit
    }
    byte = bytes[at++]!
    let postingsLength = byte & 127
    for (let unit = 128; byte > 127; unit *= 128) {
      byte = bytes[at++]!
      postingsLength += (byte & 127) * unit
    }
    byte = bytes[at++]!
    let positionsLength = byte & 127
    for (let unit = 128; byte > 127; unit *= 128) {
      byte = bytes[at++]!
      positionsLength += (byte & 127) * unit
    }
    if (found) {
      return { documents, postings, postingsEnd: postings + postingsLength, positions, positionsEnd: positions + positionsLength }
    }
    postings += postingsLength
    positions += positionsLength
  }
  return undefined
}
