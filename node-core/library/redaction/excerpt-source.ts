/** The conversation that an excerpt was cut from, and the pieces of it that decide whether the excerpt holds a credential. */

import { textsOfParts } from '../../contract/library/part-texts.ts'
import { bareSecretsIn, type Messages } from './bare-secrets.ts'

/** The rules look this far for a label. */
const CONTEXT = 400
/** A word is looked up in this many texts at most. */
const MAX_PLACES = 40
/** A label, and the start of its value. It finds the passwords that look like words. */
const labelledValue = /(?:pass|pwd|secret|token|key)\w{0,20}["'`*]{0,2}(?: ?[=:] ?| is | )["'`*]{0,2}(?=(\S.{5}))/gi

/** It does not depend on the excerpt, so it can be kept for the next one. */
export interface ExcerptSource {
  readonly texts: readonly string[]
  /** The finds of `bareSecrets`. */
  readonly bare: readonly string[]
  readonly labels: readonly { text: string; index: number; value: string }[]
}

/** A piece of a conversation, which is checked for whether one of `words` is part of a credential there. */
interface Place {
  words: string[]
  text: string
}
interface Range extends Place {
  start: number
  end: number
}

export function excerptSourceIn(texts: readonly string[], bare: readonly string[]): ExcerptSource {
  const labels = texts.flatMap((text) =>
    Array.from(text.matchAll(labelledValue), ({ index, 1: value = '' }) => ({ text, index, value })),
  )
  return { texts, labels, bare }
}

export const excerptSourceOf = (messages: Messages): ExcerptSource =>
  excerptSourceIn(
    messages.flatMap(({ parts }) => textsOfParts(parts)),
    bareSecretsIn(messages),
  )

function rangesOfWord({ texts }: ExcerptSource, word: string): Range[] {
  const ranges: Range[] = []
  for (const text of texts) {
    const first = text.indexOf(word)
    if (first < 0) continue
    const last = Math.min(text.lastIndexOf(word), first + 10 * CONTEXT)
    if (ranges.push({ words: [word], text, start: first - CONTEXT, end: last + CONTEXT }) === MAX_PLACES) break
  }
  return ranges
}

/** The labelled values that the excerpt may repeat. */
const labelledRanges = ({ labels }: ExcerptSource, excerpt: string): Range[] =>
  labels
    .filter(({ value }) => excerpt.includes(value))
    .slice(0, MAX_PLACES)
    .map(({ text, index }) => ({ words: [], text, start: index - CONTEXT, end: index + CONTEXT }))

/** Joins the ranges of one text that overlap. */
function joined(ranges: Range[]): Range[] {
  const all: Range[] = []
  for (const range of ranges.sort((a, b) => a.start - b.start)) {
    const last = all.at(-1)
    if (!last || range.start > last.end) all.push(range)
    else Object.assign(last, { end: Math.max(last.end, range.end), words: [...last.words, ...range.words] })
  }
  return all
}

/** An excerpt's words mostly stand together, and agents read a file many times. Each piece is returned once, as the rules are slow. */
export function placesIn(source: ExcerptSource, words: readonly string[], excerpts: readonly string[]): Place[] {
  const ranges = [
    ...words.flatMap((word) => rangesOfWord(source, word)),
    ...excerpts.flatMap((one) => labelledRanges(source, one)),
  ]
  const apart = [...Map.groupBy(ranges, ({ text }) => text).values()].flatMap(joined)
  const pieces = Map.groupBy(apart, ({ text, start, end }) => text.slice(Math.max(0, start), end))
  return [...pieces].map(([text, same]) => ({ text, words: [...new Set(same.flatMap((range) => range.words))] }))
}
