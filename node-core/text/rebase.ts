/** Three-way merge of a user's edits onto changed text. */
import { differences, type Edit } from './diff.ts'

/** Applies the changes from `original` to `edited` onto `now`. On a conflict, returns `edited`. */
export function rebaseEdits(original: string, edited: string, now: string): string {
  const [own, others] = [differences(original, edited), differences(original, now)]
  if (own.some((one) => others.some((other) => overlaps(one, other)))) return edited
  return own.reduceRight((text, { from, to, insert }) => {
    const shift = others
      .filter((other) => other.to <= from)
      .reduce((sum, other) => sum + other.insert.length - other.to + other.from, 0)
    return text.slice(0, from + shift) + insert + text.slice(to + shift)
  }, now)
}

const overlaps = (one: Edit, other: Edit): boolean => one.from < other.to && other.from < one.to
