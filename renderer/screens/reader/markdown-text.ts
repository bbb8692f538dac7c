/** Converts units to Markdown for the clipboard and for a file. */

import { withoutMarkers } from '../../../node-core/contract/library/inline-markers.ts'
import { withoutOuterFences } from '../../../node-core/text/markdown-fences.ts'
import { codeBlock, heading, paragraph, strong, type Written } from '../../../node-core/text/markdown-nodes.ts'
import { writeMarkdown } from '../../../node-core/view/markdown/write.ts'
import type { Unit } from '../../queries/library/units.ts'
import { numberOf } from './transcript/rows.ts'

export interface SelectedUnit {
  readonly unit: Unit
  /** Index in the path. */
  readonly index: number
}

/** The parser takes a text of up to this many characters at once, and a longer one unit by unit. */
export const PIECE = 20_000

/** Joins the units' sources in order. Adjacent units of one part are concatenated; others get a blank line between them. */
export function sourceOf(chosen: readonly SelectedUnit[]): string {
  let out = ''
  let before: SelectedUnit | undefined
  for (const one of [...chosen].sort((a, b) => a.index - b.index)) {
    const text = textOf(one.unit)
    out = before && continues(before, one) ? out + text : out ? `${trimEnd(out)}\n\n${text}` : text
    before = one
  }
  return `${trimEnd(out)}\n`
}

/** One piece if the text is short, so that nested code blocks stay whole. */
export function piecesOf(chosen: readonly SelectedUnit[]): string[] {
  const whole = sourceOf(chosen)
  if (whole.length <= PIECE) return [whole]
  return chosen.toSorted((a, b) => a.index - b.index).map(({ unit }) => withoutOuterFences({ ...unit, text: textOf(unit) }))
}

const writtenOf = (chosen: readonly SelectedUnit[]): Written => ({ type: 'written', pieces: piecesOf(chosen) })

export const markdownOf = (chosen: readonly SelectedUnit[]): string => writeMarkdown([writtenOf(chosen)])

/** A standalone document with a title and speaker labels. */
export function documentOf(title: string, chosen: readonly SelectedUnit[], speaker: (unit: Unit) => string): string {
  const messages = Map.groupBy(
    chosen.toSorted((a, b) => a.index - b.index),
    ({ unit }) => unit.message,
  )
  const blocks = [...messages.values()].flatMap((units) =>
    units[0] ? [paragraph(strong(speaker(units[0].unit))), writtenOf(units)] : [],
  )
  return writeMarkdown([heading(1, title), ...blocks])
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

const fenced = (text: string, language = ''): string => writeMarkdown([codeBlock(text, language)])
