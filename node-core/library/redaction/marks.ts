/** Says where each find stands, so that a preview can mark it in the text. */
import type { Mark } from '../../contract/api/social/share-preview.ts'
import type { Range } from './detect/decode.ts'
import type { Span } from './detect/spans.ts'

const ownKinds = ['name', 'organization', 'health', 'money', 'secret', 'uncertain', 'custom', 'word'] as const
export const markKind = (kind: Span['kind']): Mark['kind'] => ownKinds.find((one) => one === kind) ?? 'contact'

/**
 * The marks of each field in `placed`, with positions within that field. Where finds overlap, a hidden one wins, and then the
 * shorter one, so that a name inside a sentence about health can be chosen on its own.
 */
export function marksInFields(placed: readonly Range[], marks: readonly Mark[]): Mark[][] {
  const rank = ({ hidden, kind }: Mark): number => (hidden ? 2 : kind === 'word' ? 0 : 1)
  const layers = marks.toSorted((a, b) => rank(a) - rank(b) || b.end - b.start - (a.end - a.start))
  const top = new Int32Array(placed.at(-1)?.end ?? 0).fill(-1)
  for (const [index, { start, end }] of layers.entries()) top.fill(index, start, end)
  return placed.map((field) => {
    const own: Mark[] = []
    for (let start = field.start, end = start + 1; start < field.end; start = end++) {
      const layer = top[start] ?? -1
      while (end < field.end && top[end] === layer) end++
      const mark = layer < 0 ? undefined : layers[layer]
      if (mark) own.push({ ...mark, start: start - field.start, end: end - field.start })
    }
    return own
  })
}
