/** Converts units to Markdown, preserving the original source where it exists. */

import { withoutMarkers } from '../../../node-core/contract/library/inline-markers.ts'
import { escapeMarkdown } from '../../../node-core/contract/social/post-messages.ts'
import type { Unit } from '../../queries/library/units.ts'
import { numberOf } from './transcript/rows.ts'

export interface SelectedUnit {
  readonly unit: Unit
  /** Index in the path. */
  readonly index: number
}

/** Joins units in order. Adjacent units of one part are concatenated; others get a blank line between them. */
export function markdownOf(chosen: readonly SelectedUnit[]): string {
  let out = ''
  let before: SelectedUnit | undefined
  for (const one of [...chosen].sort((a, b) => a.index - b.index)) {
    const text = textOf(one.unit)
    out = before && continues(before, one) ? out + text : out ? `${trimEnd(out)}\n\n${text}` : text
    before = one
  }
  return `${trimEnd(out)}\n`
}

/** A title is plain text, so Markdown characters in it are escaped. */
export const titleLine = (title: string): string => `# ${escapeMarkdown(title.replace(/\s+/g, ' '))}`

/** A standalone document with a title and speaker labels. */
export function documentOf(title: string, chosen: readonly SelectedUnit[], speaker: (unit: Unit) => string): string {
  const sorted = [...chosen].sort((a, b) => a.index - b.index)
  const parts = [titleLine(title)]
  for (let at = 0; at < sorted.length;) {
    const first = sorted[at] as SelectedUnit
    let end = at
    while (sorted[end]?.unit.message === first.unit.message) end++
    parts.push(`**${speaker(first.unit)}**`, trimEnd(markdownOf(sorted.slice(at, end))))
    at = end
  }
  return `${parts.join('\n\n')}\n`
}

const trimEnd = (text: string): string => text.replace(/[\r\n]+$/, '')
const continues = (one: SelectedUnit, next: SelectedUnit): boolean =>
  one.unit.message === next.unit.message && one.unit.part === next.unit.part && numberOf(next.unit) === numberOf(one.unit) + 1

/** A unit's source. Units without text become a name or JSON. */
function textOf(unit: Unit): string {
  if (unit.kind === 'code' && unit.text === unit.code) return fenced(unit.text, unit.language)
  if (unit.kind === 'tool-call' || unit.kind === 'unknown') return fenced(JSON.stringify(unit.data, null, 2) ?? '', 'json')
  if (unit.kind === 'tool-result') return fenced(unit.text)
  if (unit.kind === 'artifact') return fenced(unit.text, unit.language)
  if (unit.text !== '') return withoutMarkers(unit.text)
  return unit.name ? `[${unit.name}]` : ''
}

/** Wraps text in a fence longer than any it contains. */
function fenced(text: string, language = ''): string {
  const longest = Math.max(2, ...[...text.matchAll(/`{3,}/g)].map(([run]) => run.length))
  const fence = '`'.repeat(longest + 1)
  return `${fence}${language}\n${text.replace(/\n$/, '')}\n${fence}\n`
}
