/** Finds a passage that a reader selected or typed in the units of a post. Pure. */
import { stepOf, type ToolUnit } from './tools/steps.ts'

export const MAX_PASSAGE_LENGTH = 2000

type Quotable = ToolUnit & { readonly code?: string | undefined }
export interface Place {
  unit: number
  start: number
  length: number
}

/** The text of a unit that can be quoted: an edit's diff, a command, code without its fences, or the Markdown. */
export function quotableText(unit: Quotable): string {
  const step = unit.kind === 'tool-call' ? stepOf(unit) : undefined
  if (step?.kind === 'edit') return step.changes.flatMap(({ lines }) => lines).join('\n')
  return step?.kind === 'shell' ? step.command : (unit.code ?? unit.text)
}

/** What rendering removes or adds: spaces, Markdown's marks, formatting tags, link targets, list numbers and the signs of a diff. */
const markup = /<\/?[a-z]{1,6}>|\]\([^()\s]{0,2000}(?: "[^"\n]{0,1000}")?\)|^[ \t]{0,20}\d{1,9}[.)] |[\s*_`~#>|[\]\\+@⋯-]/gm

/** The text without `ignored`, and the place in `text` of each character that is left. */
function skeletonOf(text: string, ignored: RegExp): { skeleton: string; places: number[] } {
  const places: number[] = []
  let [skeleton, at] = ['', 0]
  const keepUpTo = (end: number): void => {
    skeleton += text.slice(at, end)
    while (at < end) places.push(at++)
  }
  for (const { 0: skipped, index } of text.matchAll(ignored)) {
    keepUpTo(index)
    at += skipped.length
  }
  keepUpTo(text.length)
  return { skeleton, places }
}

/** The first place of `passage`, as it is written or as it is rendered. */
export function rangeIn(text: string, passage: string, ignored = markup): [start: number, end: number] | undefined {
  const exact = text.indexOf(passage)
  if (exact >= 0) return [exact, exact + passage.length]
  const wanted = skeletonOf(passage, ignored).skeleton
  const { skeleton, places } = skeletonOf(text, ignored)
  const at = wanted ? skeleton.indexOf(wanted) : -1
  return at < 0 ? undefined : [places[at] ?? 0, (places[at + wanted.length - 1] ?? 0) + 1]
}

/** `passage` as `text` has it, with the marks of emphasis or code at its ends. Undefined if it is not there. */
export function asWritten(text: string, passage: string): string | undefined {
  let [start, end] = rangeIn(text, passage.trim()) ?? [0, 0]
  if (start === end) return undefined
  while (/[*_`]/.test(text.charAt(start - 1))) start--
  while (/[*_`]/.test(text.charAt(end))) end++
  return text.slice(start, end)
}

/** The first place of `passage`, within one unit. In a diff it grows to whole lines, so that their signs show. */
export function findPassage(units: readonly Quotable[], passage: string, preferred?: number): Place | undefined {
  for (const index of [...(preferred === undefined ? [] : [preferred]), ...units.keys()]) {
    const unit = units[index]
    const text = unit ? quotableText(unit) : ''
    const range = rangeIn(text, passage.trim())
    if (!unit || !range || range[0] === range[1]) continue
    const isDiff = unit.kind === 'tool-call' && stepOf(unit).kind === 'edit'
    const start = isDiff ? text.lastIndexOf('\n', range[0]) + 1 : range[0]
    const end = isDiff ? `${text}\n`.indexOf('\n', range[1]) : range[1]
    return { unit: index, start, length: Math.min(end - start, MAX_PASSAGE_LENGTH) }
  }
  return undefined
}
