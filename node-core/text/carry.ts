/** Carrying a person's changes over to a text that changed meanwhile. Pure. */
import { differences, type Edit } from './diff.ts'

/**
 * What a person made of `original`, made of the text that stands in its place now. Where both changed the same words the
 * person's text stands as it is.
 */
export function carried(original: string, edited: string, now: string): string {
  const [own, others] = [differences(original, edited), differences(original, now)]
  if (own.some((one) => others.some((other) => meets(one, other)))) return edited
  return own.reduceRight((text, { from, to, insert }) => {
    const shift = others
      .filter((other) => other.to <= from)
      .reduce((sum, other) => sum + other.insert.length - other.to + other.from, 0)
    return text.slice(0, from + shift) + insert + text.slice(to + shift)
  }, now)
}

const meets = (one: Edit, other: Edit): boolean => one.from < other.to && other.from < one.to
