/** Writes stand-ins into the texts of a share. */
import { type Position, withoutPositions } from '../../text/found-credentials.ts'
import type { Range } from './detect/decode.ts'

export type Replacement = Range & { text: string }

/** Confines replacements to the strings and numbers of a JSON document, so that it stays valid. */
function withinJson(json: string, replacements: readonly Replacement[]): Replacement[] {
  const confined: Replacement[] = []
  let next = 0
  for (const { 0: token, index } of json.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g)) {
    const quote = token[0] === '"' ? 1 : 0
    const [start, end] = [index + quote, index + token.length - quote]
    while ((replacements[next]?.end ?? Infinity) <= start) next++
    for (let at = next, one = replacements[at]; one && one.start < end; one = replacements[++at]) {
      if (!quote) {
        confined.push({ start, end, text: JSON.stringify(one.text) })
        break
      }
      confined.push({ start: Math.max(start, one.start), end: Math.min(end, one.end), text: one.text })
    }
  }
  return confined
}

type Placed = readonly (Range & { json: boolean })[]

/** `placed` are the fields within `text`. `spans` are disjoint and in order, and may cross fields. */
export function positionsInFields(text: string, placed: Placed, spans: readonly Replacement[]): Position[] {
  let next = 0
  return placed.flatMap(({ start, end, json }, field) => {
    while ((spans[next]?.end ?? Infinity) <= start) next++
    const own: Replacement[] = []
    for (let at = next, span = spans[at]; span && span.start < end; span = spans[++at])
      own.push({ start: span.start - start, end: span.end - start, text: span.text })
    return (json && own.length > 0 ? withinJson(text.slice(start, end), own) : own).map((one) => ({ ...one, at: field }))
  })
}

export const replaceInFields = (text: string, placed: Placed, spans: readonly Replacement[]): string[] =>
  withoutPositions(
    placed.map(({ start, end }) => text.slice(start, end)),
    positionsInFields(text, placed, spans),
  )
